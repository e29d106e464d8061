import RoostCore
import RoostMessages
import RoostNode
import RoostPeerCodec
import RoostRing
import RoostServerCore
import RoostSimulator

/// Runs the records that contain or refer to others.
extension FuzzFixture {
    /// Runs the head of a bundle, followed by its body.
    func replayBundle(_ bytes: [UInt8], in ring: EpochRecord, now: Instant) throws -> Bool {
        guard let bundle = FuzzFixture.bundle(in: bytes) else { return false }
        let whole: Address = bundle.head.whole
        let record = ReplicaRecord.bundle(bundle.head).logRecord(
            slot: RingTable(ring).slot(of: whole), body: bundle.body)
        try start(from: [record], loading: whole, in: ring, now: now)
        return true
    }

    /// Runs a byte that chooses a group message, a kind, and the head of a record that may share its body.
    func replaySharing(_ input: [UInt8]) throws -> Bool {
        guard let sample = records.sample(of: [ReplicaRecord.Kind.fanOut.rawValue], choice: input[0]),
            case .record(_, let first, _, let ring, let now) = sample.event
        else { return false }
        let record = LogRecord(slot: first.slot, kind: input[1], head: Array(input.dropFirst(2)), body: [])
        try start(from: [first, record], loading: nil, in: ring, now: now)
        return true
    }

    /// Starts a shard without a cache. The cleaner comes before the evictions, and in a second run after them.
    private func start(from log: [LogRecord], loading whole: Address?, in ring: EpochRecord, now: Instant) throws {
        var shard = ShardMachine(node: ring.members[0].id, nodeName: "n", shard: 0, random: SeededRandom(seed: 1))
        shard.setCache(CachePolicy(accountsMax: 0, idleTime: .milliseconds(1)))
        var shell = FuzzShell(now: now)
        let stored: [StoredRecord] = log.map { StoredRecord($0, at: shell.append($0)) }
        for (one, location) in zip(log, stored.map(\.location)) {
            let bytes: Int = one.body.count
            try shard.preview(slot: one.slot, kind: one.kind, head: one.head, bodyBytes: bytes, at: location)
            try shard.replay(slot: one.slot, kind: one.kind, head: one.head, bodyBytes: bytes, at: location)
        }
        for isLate in [false, true] {
            var harness = MachineHarness(shard, now: now)
            harness.shell = shell
            harness.hasClaimedEntries = whole != nil
            harness.step { $0.replayed(readBundle: shell.body, into: &$2) }
            harness.step { $0.ringAdopted(RingTable(ring), now: $1, into: &$2) }
            if let whole { harness.step { _ = $0.load(whole, into: &$2) } }
            if isLate { harness.advanceTime() }
            harness.step { $0.clean(segment: stored[0].location.segment, stored, into: &$2) }
            harness.advanceTime()
        }
    }

    var sharingSeeds: [[UInt8]] {
        records.all.compactMap { choice, sample in
            guard case .record(_, let record, _, _, let now) = sample.event,
                case .fanOut(var head) = readBack(record, { try ReplicaRecord(kind: record.kind, head: record.head) }),
                let guest = Address("guest")
            else { return nil }
            head.recipients = [FanOut.Recipient(slot: record.slot, version: 0, member: guest, since: 1, floor: 0)]
            var shell = FuzzShell(now: now)
            let sharing = ReplicaRecord.sharing(head, body: shell.append(record)).logRecord(slot: record.slot)
            return [choice, sharing.kind] + sharing.head
        }
    }

    /// Pages with a bundle, each for a machine that waits for a page. The first frame only chooses that machine.
    var bundlePageSeeds: [FrameSequence] {
        let bundles: [CopyPage.Bundle] = records.all.map(\.sample.bytes)
            .filter { $0.first == ReplicaRecord.Kind.bundle.rawValue }
            .compactMap { FuzzFixture.bundle(in: Array($0.dropFirst())) }.filter(\.head.references.isEmpty)
        return frames.all.compactMap { choice, sample in
            guard case .message(.reply(let reply)) = FuzzFixture.decoded(sample.bytes), case .page = reply.kind,
                !bundles.isEmpty
            else { return nil }
            var page = CopyPage(items: [], next: nil)
            let first = GatewayReply(token: 0, kind: .page(page))
            page.bundles = [bundles[Int(choice) % bundles.count]]
            let replies: [GatewayReply] = [first, GatewayReply(token: reply.token, kind: .page(page))]
            return FrameSequence(moment: choice, replies.map { FuzzFixture.encoded(.message(.reply($0))) })
        }
    }

    private static func bundle(in bytes: [UInt8]) -> CopyPage.Bundle? {
        var reader = ByteReader(bytes)
        do throws(ByteReaderError) {
            return CopyPage.Bundle(head: try BundleHead(from: &reader), body: Array(bytes.suffix(reader.left)))
        } catch {
            return nil
        }
    }
}
