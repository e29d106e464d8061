import RoostCore
import RoostRing
import Testing

@Suite struct RingChangeTests {
    /// Runs the handoff to its end while every node answers at once, and checks every record on the way.
    private func finishHandoff(_ first: EpochRecord) throws -> (last: EpochRecord, epochs: Int, moved: Int) {
        var record = first
        var moved = 0
        for epochs in 0..<2000 {
            guard let next = record.advanced(hasMerged: { _, _ in true }) else { return (record, epochs, moved) }
            try check(next, after: record)
            moved += zip(next.slots, record.slots).count {
                !$0.next.isEmpty && $1.next.isEmpty || $0.version == $1.version.advanced(by: 2)
            }
            record = next
        }
        Issue.record("the handoff has not ended after 2000 epochs")
        return (record, 2000, moved)
    }

    /// Checks every rule of a record, and of its step from the previous one.
    private func check(_ next: EpochRecord, after record: EpochRecord) throws {
        #expect(try EpochRecord(decoding: next.encode()) == next)
        #expect(next.follows(record) && next.descends(from: record))
        #expect(next.slots.count { !$0.next.isEmpty } <= HandoffSettings.slotsMax(of: thousand))
        let hasSameMembers = next.members.map(\.name) == record.members.map(\.name)
        for (new, old) in zip(next.slots, record.slots) where !hasSameMembers || new != old {
            let names = { (places: [UInt16], record: EpochRecord) in places.map { record.members[Int($0)].name } }
            let isSame =
                names(new.owners, next) == names(old.owners, record) && names(new.next, next) == names(old.next, record)
            #expect(isSame == (new.version == old.version), "an entry's version rises exactly when it changes")
            if names(new.owners, next) != names(old.owners, record) {
                #expect(names(new.owners, next) == names(old.next, record), "new owners come only from the next ones")
            }
        }
    }

    @Test(arguments: [1, 2, 3, 4, 9]) func `a join moves the new member's share and nothing else`(count: Int) throws {
        let first = try EpochRecord.first(
            clusterID: EpochRecordTests.cluster, members: members(count), slotCount: thousand)
        let joined = try first.changed(.add(member(count + 1)))
        try check(joined, after: first)
        let ideal = thousand.value * min(3, count + 1) / (count + 1)
        #expect(abs(Int(joined.handoff.planned) - ideal) <= 1)
        let (last, _, moved) = try finishHandoff(joined)
        #expect(abs(moved - ideal) <= 1, "\(moved) moves, \(ideal) are ideal")
        #expect(last.isAtRest && last.members.count == count + 1 && last.movesLeft == 0)
        let table = RingTable(last)
        let loads = last.members.map { table.slots(of: $0.id).count }
        #expect((loads.max() ?? 0) - (loads.min() ?? 0) <= 1)
    }

    @Test func `from one member to three, few slots have two owners at a time`() throws {
        var record = try EpochRecord.first(
            clusterID: EpochRecordTests.cluster, members: members(1), slotCount: thousand
        )
        .changed(.addAll([member(2), member(3)], keeping: []))
        while let next = record.advanced(hasMerged: { _, _ in true }) {
            try check(next, after: record)
            #expect(next.slots.count { $0.owners.count == 2 } <= HandoffSettings.slotsMax(of: thousand))
            record = next
        }
        #expect(record.isAtRest && record.slots.allSatisfy { $0.owners.count == 3 })
    }

    @Test func `a leaving member can be kept until it is gone`() throws {
        let first = try EpochRecord.first(
            clusterID: EpochRecordTests.cluster, members: members(4), slotCount: thousand)
        let leaving = try first.changed(.remove(member(2).id))
        #expect(leaving.members.count == 4, "the record that makes a member leave removes no member")
        let kept = try leaving.changed(.keep(member(2).id))
        #expect(kept.members.allSatisfy { $0.standing != .leaving } && kept.movesLeft == 0)
        #expect(throws: RingChangeError.alreadyMember("n1")) { try leaving.changed(.keep(member(1).id)) }
        let gone = try finishHandoff(leaving).0
        #expect(throws: RingChangeError.notAMember(member(2).id)) { try gone.changed(.keep(member(2).id)) }
    }

    @Test func `joining and leaving members vote only if there are no others`() throws {
        let first = try EpochRecord.first(
            clusterID: EpochRecordTests.cluster, members: members(2), slotCount: thousand)
        let joining = try first.changed(.add(member(3)))
        #expect(joining.voters == first.voters, "two members, one voter")
        #expect(try finishHandoff(joining).0.voters.count == 3)
        let replacing = try joining.changed(.remove(member(1).id))
        #expect(replacing.voters == [member(2).id])
        let onlyNew = try replacing.changed(.remove(member(2).id))
        #expect(onlyNew.voters == [member(3).id], "no other member is left")
    }

    @Test(arguments: [2, 3, 4, 5, 9])
    func `a removed member is gone after the handoff, and only its slots have moved`(count: Int) throws {
        let first = try EpochRecord.first(
            clusterID: EpochRecordTests.cluster, members: members(count), slotCount: thousand)
        let gone = member(1)
        let (last, _, moved) = try finishHandoff(try first.changed(.remove(gone.id)))
        #expect(last.isAtRest && !last.members.contains { $0.id == gone.id } && last.members.count == count - 1)
        #expect(moved == RingTable(first).slots(of: gone.id).count, "only the leaving member's slots move")
    }

    @Test func `a replacement gets exactly the slots of the replaced member`() throws {
        let first = try EpochRecord.first(
            clusterID: EpochRecordTests.cluster, members: members(5, zones: 5), slotCount: thousand)
        let (last, _, moved) = try finishHandoff(
            try first.changed(.replace(member(2).id, with: member(9, zone: "z2"))))
        #expect(moved == RingTable(first).slots(of: member(2).id).count)
        #expect(RingTable(last).slots(of: member(9).id) == RingTable(first).slots(of: member(2).id))
    }

    @Test func `eight members can join at once`() throws {
        var record = try EpochRecord.first(
            clusterID: EpochRecordTests.cluster, members: members(3), slotCount: thousand)
        for number in 4...11 { record = try record.changed(.add(member(number))) }
        let (last, _, _) = try finishHandoff(record)
        #expect(last.members.count == 11 && last.members.allSatisfy { $0.standing == .member })
    }

    @Test func `a join can be aborted halfway`() throws {
        let first = try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(4), slotCount: thousand)
        var record = try first.changed(.add(member(5)))
        for _ in 0..<6 { record = try #require(record.advanced(hasMerged: { _, _ in true })) }
        #expect(!RingTable(record).slots(of: member(5).id).isEmpty)
        let aborted = try record.changed(.abort)
        try check(aborted, after: record)
        let (last, _, _) = try finishHandoff(aborted)
        #expect(last.members.map(\.id) == first.members.map(\.id) && last.isAtRest)
    }

    @Test func `a leave can be aborted halfway`() throws {
        let first = try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(4), slotCount: thousand)
        var record = try first.changed(.remove(member(2).id))
        for _ in 0..<4 { record = try #require(record.advanced(hasMerged: { _, _ in true })) }
        let (last, _, _) = try finishHandoff(try record.changed(.abort))
        #expect(last.members.map(\.id) == first.members.map(\.id))
    }

    /// No slot changes owners before the new one and a majority have reported that they have all data.
    @Test func `a slot changes owners only after the new one and a majority have all data`() throws {
        let first = try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(3), slotCount: thousand)
        let joiningNode = member(4).id
        let moving = try #require(try first.changed(.add(member(4))).advanced(hasMerged: { _, _ in false }))
        #expect(moving.slots.count { !$0.next.isEmpty } == HandoffSettings.slotsMax(of: thousand))
        #expect(moving.advanced(hasMerged: { _, _ in false }) == nil)
        #expect(moving.advanced(hasMerged: { _, node in node != joiningNode }) == nil)
        #expect(moving.advanced(hasMerged: { _, node in node == joiningNode }) == nil)
        let slot = try #require(moving.slots.firstIndex { !$0.next.isEmpty })
        let kept = try #require(RingTable(moving).owners(of: Slot(slot)).next.first { $0 != joiningNode })
        let arrived = try #require(
            moving.advanced(hasMerged: { $0 == Slot(slot) && [joiningNode, kept].contains($1) }))
        #expect(arrived.slots[slot].next.isEmpty && arrived.slots[slot].version == moving.slots[slot].version.next)
    }

    @Test func `a paused handoff finishes its moving slots and starts no others`() throws {
        let first = try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(3), slotCount: thousand)
        let moving = try #require(try first.changed(.add(member(4))).advanced(hasMerged: { _, _ in false }))
        let paused = try moving.changed(.pause)
        let arrived = try #require(paused.advanced(hasMerged: { _, _ in true }))
        #expect(arrived.slots.allSatisfy { $0.next.isEmpty })
        #expect(arrived.advanced(hasMerged: { _, _ in true }) == nil)
        #expect(throws: RingChangeError.nothingToChange) { try arrived.changed(.pause) }
        let (last, _, _) = try finishHandoff(try arrived.changed(.resume))
        #expect(last.isAtRest && last.members.count == 4)
    }

    /// Two of a slot's three disks are lost: the slot continues with the third. Only slots without a majority are
    /// affected.
    @Test func `an accepted loss changes only slots without a majority`() throws {
        let first = try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(5), slotCount: thousand)
        let lost = [member(1).id, member(2).id]
        let record = try first.changed(.acceptLoss(lost, at: 1))
        let (before, after) = (RingTable(first), RingTable(record))
        for index in 0..<thousand.value {
            let owners = before.owners(of: Slot(index)).current
            let left = owners.filter { !lost.contains($0) }
            #expect(after.owners(of: Slot(index)).current == (left.count < 2 ? left : owners))
            let version = after.version(of: Slot(index))
            #expect(after.lossVersion(of: Slot(index)) == (left.count < 2 ? version : 0))
        }
        let (last, _, _) = try finishHandoff(record)
        #expect(last.members.count == 3 && last.isAtRest)
        #expect(last.slots.map(\.lossVersion) == record.slots.map(\.lossVersion), "later records keep it")
        #expect(try EpochRecord(decoding: last.encode()) == last)
        #expect(throws: RingChangeError.nothingLost) { try first.changed(.acceptLoss([member(1).id], at: 1)) }
    }

    @Test func `an accepted loss rewinds in the same record, and fences every slot`() throws {
        let first = try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(5), slotCount: thousand)
        let record = try first.changed(.acceptLoss([member(1).id, member(2).id], at: 1_700_000_000_123))
        #expect(RingTable(record).rewind?.restoredAt == 1_700_000_001_123 && record.origin == first.clusterID)
        #expect(record.slots.allSatisfy { $0.version == 2 })
    }

    @Test(arguments: [1, 1_700_000_000_123] as [WallTime])
    func `a rewind passes the known times, whatever the clock says`(now: WallTime) throws {
        let since: WallTime = 1_600_000_000_456
        let first = try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(1), slotCount: thousand)
            .changed(.rewind(Rewind(at: now, since: since), from: nil))
        let second = try first.changed(.rewind(Rewind(at: 1), from: first.restoration))
        let (one, two) = try (#require(RingTable(first).rewind), #require(RingTable(second).rewind))
        #expect(
            one.backupAt < since - .days(30) && since < one.restoredAt
                && one.restoredAt.seconds < two.restoredAt.seconds)
        #expect(throws: RingChangeError.restoredMeanwhile) { try first.changed(.rewind(Rewind(at: now), from: nil)) }
    }

    @Test func `a loss of most voters needs a rescue`() throws {
        let first = try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(7), slotCount: thousand)
        let voters = first.voters
        #expect(voters.count == 5)
        #expect(!first.needsRescue(without: Array(voters[..<2])) && first.needsRescue(without: Array(voters[..<3])))
        #expect(first.rescuers(without: Array(voters[..<3])) == Array(voters[3...]))
        let last = try #require(first.members.map(\.id).last { !voters.contains($0) })
        let lowest = try #require(first.members.map(\.id).first { !voters.contains($0) })
        #expect(last != lowest && first.rescuers(without: voters) == [lowest])
        #expect(first.rescuers(without: first.members.map(\.id)) == [])

        let usual = try first.changed(.acceptLoss(Array(voters[..<2]), at: 1))
        #expect(usual.rescue == .none)
        let rescued = try first.changed(.acceptLoss(Array(voters[..<3]), at: 1))
        #expect(rescued.rescue.count == 1 && rescued.rescue > usual.rescue)
        #expect(try EpochRecord(decoding: rescued.encode()) == rescued)
        #expect(try rescued.changed(.pause).rescue == rescued.rescue, "later records keep it")
        let otherwise = try first.changed(.acceptLoss(Array(voters[2...]), at: 1))
        #expect(otherwise.rescue.count == 1 && otherwise.rescue != rescued.rescue, "two rescues are never equal")
    }

    @Test func `records of different chains are detected as forked`() throws {
        let first = try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(3), slotCount: thousand)
        let one = try first.changed(.pause)
        let other = try first.changed(.limit(bytesPerSecond: 1))
        for (left, right) in [(one, other), (other, try one.changed(.resume)), (try one.changed(.resume), other)] {
            #expect(left.isForked(from: right) && right.isForked(from: left))
        }
        for (left, right) in [(one, one), (one, first), (first, try one.changed(.resume))] {
            #expect(!left.isForked(from: right) && !right.isForked(from: left))
        }
        let stranger = try EpochRecord.first(
            clusterID: UniqueID(high: 3, low: 4), members: members(3), slotCount: thousand)
        #expect(!first.isForked(from: stranger))
    }

    @Test func `impossible changes are refused`() throws {
        let first = try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(2), slotCount: thousand)
        #expect(throws: RingChangeError.alreadyMember("n1")) { try first.changed(.add(member(1))) }
        let double = Member(id: member(7).id, name: "n1", zone: "", address: "x:1", clientAddress: "x:2")
        #expect(throws: RingChangeError.nameTaken("n1")) { try first.changed(.add(double)) }
        #expect(throws: RingChangeError.notAMember(member(7).id)) { try first.changed(.remove(member(7).id)) }
        let leaving = try first.changed(.remove(member(1).id))
        #expect(throws: RingChangeError.alreadyLeaving("n1")) { try leaving.changed(.remove(member(1).id)) }
        #expect(throws: RingChangeError.wouldBeEmpty) { try leaving.changed(.remove(member(2).id)) }
        #expect(throws: RingChangeError.nothingToAbort) { try first.changed(.abort) }
        let bad = Member(id: member(7).id, name: "n7", zone: "", address: "nowhere", clientAddress: "x:2")
        #expect(throws: RingChangeError.invalid(.invalidMember("n7", field: "address"))) {
            try first.changed(.add(bad))
        }
    }

    @Test func `if the replacement is lost, the leaving members stay`() throws {
        let first = try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(2), slotCount: thousand)
        let leaving = try first.changed(.replace(member(1).id, with: member(3))).changed(.remove(member(2).id))
        #expect(leaving.voters == [member(3).id])
        #expect(leaving.needsRescue(without: [member(3).id]))
        #expect(leaving.rescuers(without: [member(3).id]) == [member(1).id])
        let saved = try leaving.changed(.acceptLoss([member(3).id], at: 1))
        #expect(saved.voters.count == 1 && saved.voters != leaving.voters)
        #expect(saved.members.filter { $0.standing == .member }.map(\.id) == [member(1).id, member(2).id])
        #expect(saved.slots.allSatisfy { $0.next.isEmpty && $0.lossVersion == 0 }, "the member had no data to lose")
        #expect(saved.follows(leaving))
        #expect(throws: RingChangeError.wouldBeEmpty) {
            try leaving.changed(.acceptLoss([member(1).id, member(2).id, member(3).id], at: 1))
        }
    }

    @Test func `a record knows its latest ancestors`() throws {
        let first = try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(3), slotCount: thousand)
        let other = try EpochRecord.first(clusterID: EpochRecordTests.cluster, members: members(4), slotCount: thousand)
        var record = first
        for round in 0..<70 {
            record = try record.changed(round % 2 == 0 ? .pause : .resume)
            #expect(record.descends(from: first))
            #expect(
                record.descends(from: other) == (other.number.distance(to: record.number) > EpochRecord.ancestorsMax))
            #expect(try EpochRecord(decoding: record.encode()) == record)
        }
        #expect(!first.descends(from: record) && !record.descends(from: record))
    }
}
