import RoostConsensus
import RoostControl
import RoostCore
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostSimulator

/// Runs inputs that are stored, on disk or in registers.
extension FuzzFixture {
    /// Runs a byte that chooses the moment, the kind of a log record, and the record's head.
    func replay(_ input: [UInt8]) throws -> Bool {
        if input.dropFirst().first == ReplicaRecord.Kind.sharing.rawValue { return try replaySharing(input) }
        guard let choice = input.first,
            let sample = records.sample(of: Array(input.dropFirst().prefix(1)), choice: choice),
            case .record(var shard, let record, let location, let ring, let now) = sample.event
        else { return false }
        let head = Array(input.dropFirst(2))
        if record.kind == ReplicaRecord.Kind.bundle.rawValue { return try replayBundle(head, in: ring, now: now) }
        for _ in 0..<2 {
            try shard.replay(
                slot: record.slot, kind: record.kind, head: head, bodyBytes: record.body.count, at: location)
        }
        let table = RingTable(ring)
        var harness = MachineHarness(shard, now: now)
        harness.step { shard, _, actions in shard.replayed(into: &actions) }
        harness.step { $0.ringAdopted(table, now: $1, into: &$2) }
        let stored = LogRecord(slot: record.slot, kind: record.kind, head: head, body: record.body)
        harness.step { shard, _, actions in
            shard.clean(segment: location.segment, [StoredRecord(stored, at: location)], into: &actions)
        }
        harness.advanceTime()
        return true
    }

    /// Runs a ring record, which a waiting node adopts.
    func adopt(_ input: [UInt8]) throws -> Bool {
        let record: EpochRecord = try EpochRecord(decoding: input)
        let table = RingTable(record)
        for slot in record.slotCount.slots.prefix(64) { _ = table.owners(of: slot).isQuorum(0b101) }
        let target = record.target
        _ = record.advanced(toward: target, hasMerged: { _, _ in true })
        _ = record.advanced(toward: target, hasMerged: { slot, _ in slot.index.isMultiple(of: 2) })
        let first = record.members[0].id
        let changes: [RingChange] = [
            .pause, .resume, .abort, .remove(first), .keep(first), .limit(bytesPerSecond: 7), .islands(2),
            .acceptLoss([first], at: 1),
            .acceptLoss(record.members.dropFirst().map(\.id), at: 1),
        ]
        for change in changes {
            do throws(RingChangeError) {
                let next = try record.changed(change)
                precondition(next.follows(record) && next.descends(from: record), "\(change) gives no valid successor")
                _ = next.movesLeft
            } catch {
                continue
            }
        }
        for (choice, sample) in frames.all where choice == 0 {
            guard case .peerFrame(_, let control, let peer, _, let now) = sample.event else { continue }
            var harness = MachineHarness(control, now: now)
            harness.step { $0.received(.ring(input), from: peer, now: $1, into: &$2) }
            harness.advanceTime()
            break
        }
        return true
    }

    /// Runs a byte for the kind of an address, and the value of a register there.
    func change(_ input: [UInt8]) -> Bool {
        guard let kind = input.first.flatMap(RegisterKind.init(rawValue:)) else { return false }
        let value = Array(input.dropFirst())
        guard kind.canRead(value) else { return false }
        for change in kind.changes {
            guard case .write(let written) = change.apply(to: value) else { continue }
            precondition(written.count <= StoredChange.valueBytesMax, "\(change) writes \(written.count) bytes")
            precondition(kind.canRead(written), "\(change) writes an undecodable value")
            for next in kind.changes { _ = next.apply(to: written) }
        }
        return true
    }
}
