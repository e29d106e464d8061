import RoostCore
import RoostRing
import RoostTestSize
import Testing

/// A record may come from any peer: it is refused, or it meets every rule, and nothing traps.
@Suite struct EpochRecordHostileTests {
    static func record() throws -> EpochRecord {
        try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: EpochRecordTests.three, slotCount: thousand)
    }

    static func refusal(_ bytes: [UInt8]) -> RingError? {
        do throws(RingError) {
            _ = try EpochRecord(decoding: bytes)
            return nil
        } catch {
            return error
        }
    }

    static func refusal(_ change: (inout RecordSpelling) -> Void) throws -> RingError? {
        var spelling = RecordSpelling(try record())
        change(&spelling)
        return refusal(spelling.bytes)
    }

    @Test func `every truncated record is refused`() throws {
        let bytes = try Self.record().encode()
        for length in bytes.indices {
            guard case .malformed(.truncated) = Self.refusal(Array(bytes[..<length])) else {
                Issue.record("\(length) of \(bytes.count) bytes were not refused as truncated")
                return
            }
        }
        #expect(Self.refusal(bytes + [0]) == .malformed(.trailingBytes(1)))
    }

    /// Flips every bit of the head, and of some entries, because all slots are alike.
    @Test func `every flipped bit is refused or gives another valid record`() throws {
        let record = try Self.record()
        var bytes = record.encode()
        let lineBytes = 6
        let step = TestSize.isLong ? 8 : 64
        let headBytes = bytes.count - thousand.value * lineBytes
        for position in bytes.indices {
            guard position < headBytes || (position - headBytes) / lineBytes % step == step - 1 else { continue }
            for bit in 0..<8 {
                bytes[position] ^= 1 << bit
                defer { bytes[position] ^= 1 << bit }
                guard Self.refusal(bytes) == nil else { continue }
                let read = try EpochRecord(decoding: bytes)
                let table = RingTable(read)
                // A flipped bit changes the meaning, so the result is neither the same record nor its successor.
                if read == record || read.hash == record.hash || read.encode() != bytes || read.follows(record)
                    || table.epoch != read.number
                {
                    Issue.record("bit \(bit) of byte \(position) is not seen")
                    return
                }
            }
        }
    }

    @Test(arguments: UInt64(1)...50) func `random bytes are refused`(seed: UInt64) {
        var random = SeededRandom(seed: seed)
        var bytes = (0..<random.below(10_000)).map { _ in UInt8(truncatingIfNeeded: random.next()) }
        #expect(Self.refusal(bytes) != nil)
        if !bytes.isEmpty { bytes[0] = EpochRecord.supportedVersions.upperBound }
        #expect(Self.refusal(bytes) != nil)
    }

    @Test func `a record that is too long is not read`() {
        let limit = EpochRecord.bytesMax
        let bytes = [UInt8](repeating: 1, count: limit + 1)
        #expect(Self.refusal(bytes) == .malformed(.tooLong(limit + 1, limit: limit)))
    }

    @Test func `an invalid head is refused`() throws {
        #expect(try Self.refusal { $0.version = 3 } == .malformed(.invalidValue(field: "epoch record version")))
        #expect(try Self.refusal { $0.number = 0 } == .invalid("epoch 0"))
        #expect(try Self.refusal { $0.previousHash[5] = 1 } == .invalid("epoch 1 has a previous record"))
    }

    @Test func `an invalid number of rescues is refused`() throws {
        #expect(try Self.refusal { $0.rescueMark = 1 } == .invalid("invalid rescue count 0 in epoch 1"))
        #expect(try Self.refusal { $0.rescues = 1 } == .invalid("invalid rescue count 1 in epoch 1"))
    }

    @Test func `numbers out of range are refused`() throws {
        let tooLarge = RingError.malformed(.numberTooLarge(.max, limit: Limits.counterMax))
        #expect(try Self.refusal { $0.number = Epoch(unchecked: .max) } == tooLarge)
        #expect(try Self.refusal { $0.slots[7].version = SlotVersion(unchecked: .max) } == tooLarge)
        #expect(try Self.refusal { $0.rescues = .max } == tooLarge)
        #expect(try Self.refusal { $0.losses = [(3, SlotVersion(unchecked: .max))] } == tooLarge)
        let limit = Limits.copyBytesPerSecondMax
        #expect(try Self.refusal { $0.handoff.bytesPerSecondMax = limit } == nil)
        #expect(try Self.refusal { $0.handoff.bytesPerSecondMax = limit + 1 } != nil)
        #expect(throws: RingChangeError.self) { try Self.record().changed(.limit(bytesPerSecond: limit + 1)) }
    }

    @Test func `a ring whose counters are used up has no successor that nobody can read`() throws {
        let first = try Self.record()
        var last = RecordSpelling(first)
        last.number = .highest
        last.previousHash = first.hash
        last.ancestors = Array(repeating: first.shortHash, count: EpochRecord.ancestorsMax)
        #expect(throws: RingChangeError.self) { try EpochRecord(decoding: last.bytes).changed(.pause) }

        var moving = RecordSpelling(try first.changed(.add(member(4))))
        for slot in moving.slots.indices { moving.slots[slot].version = .highest }
        #expect(try EpochRecord(decoding: moving.bytes).advanced(hasMerged: { _, _ in true }) == nil)
    }

    @Test func `invalid losses are refused`() throws {
        #expect(
            try Self.refusal { $0.losses = [(3, 2)] } == .invalid("slot 3 has lost its majority at a future version"))
        let needless = RingError.malformed(.invalidValue(field: "number with superfluous bytes"))
        #expect(try Self.refusal { $0.losses = [(3, 0)] } == needless)
        #expect(try Self.refusal { $0.losses = [(3, 1), (2, 1)] } == needless)
        #expect(try Self.refusal { $0.losses = [(3, 1), (3, 1)] } == needless)
        #expect(try Self.refusal { $0.losses = [(thousand.value, 1)] } != nil)
        #expect(try Self.refusal { $0.losses = [(2, 1), (3, 1)] } == nil)
    }

    @Test func `ancestors that do not match the epoch are refused`() throws {
        #expect(try Self.refusal { $0.ancestors = [1] } == .invalid("1 ancestors of epoch 1"))
        #expect(try Self.refusal { $0.number = 2 } == .invalid("0 ancestors of epoch 2"))
        let twoPasts = try Self.refusal {
            $0.number = 2
            $0.ancestors = [1]
        }
        #expect(twoPasts == .invalid("the previous hash and the ancestors of epoch 2 disagree"))
    }

    @Test func `next owners that differ in more than one member are refused`() throws {
        let tooFar = RingError.invalid("more than one owner of slot 3 changes at once")
        #expect(try Self.refusal { $0.slots[3].next = $0.slots[3].owners } == tooFar)
        #expect(try Self.refusal { $0.slots[3].next = [$0.slots[3].owners[0]] } == tooFar)
    }

    @Test func `invalid and unsorted members are refused`() throws {
        #expect(try Self.refusal { $0.members = [] } == .noMembers)
        #expect(try Self.refusal { $0.members.swapAt(0, 1) } == .invalid("members are not sorted by id"))
        let id = EpochRecordTests.three[0].id.description
        #expect(try Self.refusal { $0.members[1] = $0.members[0] } == .duplicateMember(id))
        let shouting = Member(id: NodeID(high: 1, low: 7), name: "N1", zone: "", address: "h:1", clientAddress: "h:1")
        #expect(try Self.refusal { $0.members[0] = shouting } == .malformed(.invalidValue(field: "user name")))
        let homeless = Member(id: NodeID(high: 1, low: 7), name: "n1", zone: "", address: "h", clientAddress: "h:1")
        #expect(try Self.refusal { $0.members[0] = homeless } == .invalidMember("n1", field: "address"))
        #expect(try Self.refusal { $0.members = members(1001) } == .malformed(.tooLong(1001, limit: 1000)))
    }

    @Test func `invalid voters are refused`() throws {
        #expect(try Self.refusal { $0.voters = [] } == .invalid("0 voters for 3 eligible members"))
        #expect(try Self.refusal { $0.voters.removeLast() } == .invalid("2 voters for 3 eligible members"))
        let reason = RingError.invalid("voters are not distinct members, sorted by id")
        #expect(try Self.refusal { $0.voters[1] = $0.voters[0] } == reason)
        #expect(try Self.refusal { $0.voters.swapAt(0, 2) } == reason)
        #expect(try Self.refusal { $0.voters[2] = member(9).id } == reason)
        #expect(try Self.refusal { $0.voters = members(6).map(\.id) } == .malformed(.tooLong(6, limit: 5)))
    }

    @Test func `invalid owners are refused`() throws {
        #expect(try Self.refusal { $0.slots[7].version = 0 } == .invalid("slot 7 has version 0"))
        #expect(try Self.refusal { $0.slots[7].owners = [] } == .invalid("slot 7 has no owners"))
        let reason = RingError.invalid("owners of slot 7 are not distinct members")
        #expect(try Self.refusal { $0.slots[7].owners = [0, 1, 0] } == reason)
        #expect(try Self.refusal { $0.slots[7].owners = [0, 1, 3] } == reason)
        #expect(try Self.refusal { $0.slots[7].next = [2, 2] } == reason)
        #expect(try Self.refusal { $0.slots[7].next = [3] } == reason)
        #expect(try Self.refusal { $0.slots[7].owners = [0, 1, 2, 3] } == .malformed(.tooLong(4, limit: 3)))
        #expect(try Self.refusal { $0.slots[7].owners = [0, 1, 1001] } == .malformed(.tooLong(1001, limit: 1000)))
    }

    @Test(arguments: [0, 4, 1023, 1025, 131_072]) func `an invalid slot count is refused`(count: Int) throws {
        let refusal = try Self.refusal { $0.slotCount = count }
        let isTooMany = count > SlotCount.most.value
        #expect(
            refusal
                == .malformed(
                    isTooMany ? .tooLong(count, limit: SlotCount.most.value) : .invalidValue(field: "slot count")))
    }

    @Test func `a record with fewer entries than slots is refused`() throws {
        #expect(try Self.refusal { $0.slots.removeLast() } == .malformed(.truncated(needed: 1, left: 0)))
    }

    @Test func `a number with superfluous bytes is refused`() throws {
        let record = try Self.record()
        var bytes = record.encode()
        // The epoch, 1, follows the version and the cluster; 0x81 0x00 decodes to 1 as well.
        #expect(bytes[17] == 1)
        bytes.replaceSubrange(17...17, with: [0x81, 0x00])
        #expect(Self.refusal(bytes) == .malformed(.invalidValue(field: "number with superfluous bytes")))
    }
}
