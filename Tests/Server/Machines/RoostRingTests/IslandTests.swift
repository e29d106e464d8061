import Foundation
import RoostCore
import RoostRing
import Testing

@Suite struct IslandTests {
    private static let clusterID = UniqueID(high: 3, low: 3)

    private func ring(_ members: [Member], islands: Int, slots: SlotCount = thousand) throws -> EpochRecord {
        let first = try EpochRecord.first(clusterID: Self.clusterID, members: members, slotCount: slots)
        return try finish(first.changed(.islands(islands))).last
    }

    /// Ends all moves, each with this chance in an epoch. Counts the copies that are made.
    private func finish(_ first: EpochRecord, percent: Int = 100, keepsZones: Bool = true) throws -> (
        last: EpochRecord, moved: Int
    ) {
        var (record, moved, random) = (first, 0, SeededRandom(seed: 1))
        let zones = Set(table(of: first).map { Set($0.map(\.zone)).count })
        for _ in 0..<5000 where !record.isAtRest {
            let done = record.slots.map { _ in random.below(100) < percent }
            guard let next = record.advanced(hasMerged: { slot, _ in done[Int(slot.index)] }) else { continue }
            moved += moves(from: ids(of: record), to: ids(of: next))
            if zones == [3], keepsZones { #expect(table(of: next).allSatisfy { Set($0.map(\.zone)).count == 3 }) }
            record = next
        }
        try #require(record.isAtRest)
        #expect(offences(of: ids(of: record), record.members, slotCount: record.slotCount).isEmpty)
        #expect(try EpochRecord(decoding: record.encode()) == record && record.movesLeft == 0)
        let groups = record.islands.groups
        #expect(table(of: record).allSatisfy { owners in groups.contains { owners.allSatisfy($0.contains) } })
        return (record, moved)
    }

    private func table(of record: EpochRecord) -> [[Member]] {
        record.slots.map { $0.owners.map { record.members[Int($0)] } }
    }

    private func ids(of record: EpochRecord) -> [[NodeID]] { table(of: record).map { $0.map(\.id) } }

    private func sizes(_ record: EpochRecord) -> [Int] { record.islands.groups.map(\.count).sorted() }

    @Test(arguments: [1, 3])
    func `45 members in five islands have eight partners at most, and equal shares`(zones: Int) throws {
        let record = try ring(members(45, zones: zones), islands: 5)
        let (owners, shares) = (ids(of: record), loads(of: ids(of: record), record.members))
        let partners = record.members.map { member in Set(owners.filter { $0.contains(member.id) }.joined()).count - 1 }
        #expect(partners.max() == (zones == 1 ? 8 : 6))
        #expect(Set(shares) == [68, 69])
    }

    @Test(arguments: [1, 2, 3, 4])
    func `six joins or leaves move less than twice their shares, and keep the loads even`(zones: Int) throws {
        var record = try ring(members(24, zones: zones), islands: 3)
        let joins: [RingChange] = (25...30).map { .add(member($0, zone: "z\($0 % zones)")) }
        for changes in [joins, (25...30).reversed().map { .remove(member($0).id) }] {
            var (moved, shares) = (0, 0)
            for change in changes {
                let (next, count) = try finish(record.changed(change), percent: 70)
                (moved, shares) = (moved + count, shares + 3072 / max(record.members.count, next.members.count))
                record = next
            }
            #expect(moved * 10 <= shares * 18)
            #expect(loads(of: ids(of: record), record.members).max() ?? 0 <= 3072 / record.members.count + 2)
        }
    }

    @Test func `a successor takes the island of the member that it replaces, also under its name`() throws {
        let record = try ring(members(9), islands: 3)
        for old in record.members.prefix(4) {
            let new = Member(id: member(20).id, name: old.name, zone: "a", address: "a:1", clientAddress: "a:2")
            let (last, moved) = try finish(record.changed(.replace(old.id, with: new)))
            #expect(moved == loads(of: ids(of: record), [old])[0] && sizes(last) == [3, 3, 3])
        }
    }

    @Test func `an island that is too small counts as part of another, until a member joins it`() throws {
        let small = try finish(ring(members(9), islands: 3).changed(.remove(member(1).id))).last
        #expect(sizes(small) == [3, 5])
        #expect(try sizes(finish(small.changed(.add(member(10)))).last) == [3, 3, 3])
    }

    @Test func `a new zone joins the islands that lack it`() throws {
        let record = try ring(members(8, zones: 2), islands: 2)
        #expect(try sizes(finish(record.changed(.add(member(9, zone: "new")))).last) == [9])
    }

    @Test func `one more island takes only the members that it needs`() throws {
        let record = try ring(members(36, zones: 3), islands: 3)
        let next = try record.changed(.islands(4))
        #expect(zip(record.members, next.members).count { $0.island != $1.island } == 9)
        let joined = try record.changed(.islands(1))
        #expect(joined.movesLeft <= 36 && joined.members.allSatisfy { $0.island == 0 })
    }

    @Test(arguments: 0..<30 as Range<UInt64>)
    func `changes in the middle of other moves come to rest`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let zones = 1 + random.below(4)
        var record = try ring(members(12, zones: zones), islands: 2, slots: .of([8, 64][random.below(2)]))
        for number in 13..<25 {
            let new = member(number, zone: "z\(random.below(zones))", weight: UInt32(1 + random.below(3)))
            let some = record.members[random.below(record.members.count)].id
            let changes: [RingChange] = [
                .add(new), .remove(some), .replace(some, with: new), .islands(1 + random.below(4)), .abort,
            ]
            if case .success(let next) = Result(catching: { try record.changed(changes[random.below(5)]) }) {
                record = next
            }
            for _ in 0..<random.below(20) { record = record.advanced(hasMerged: { _, _ in true }) ?? record }
        }
        _ = try finish(record, keepsZones: false)
    }

    @Test(arguments: [1, 3])
    func `a leaving member's copies are made again before other slots move`(zones: Int) throws {
        var record = try ring(members(27, zones: zones), islands: 3).changed(.remove(member(1).id))
        let share = loads(of: ids(of: record), [member(1)])[0]
        let batch = HandoffSettings.slotsMax(of: thousand)
        for _ in 0...(share + batch - 1) / batch { record = record.advanced(hasMerged: { _, _ in true }) ?? record }
        #expect(!record.members.contains { $0.id == member(1).id })
    }

    @Test func `an island whose majority is lost goes on, and the record keeps regions and the rewind`() throws {
        var record = try ring(members(9), islands: 3)
        record = try record.changed(.regions([Region(record, name: "europe")]))
        let lost = record.islands.groups[0].prefix(2).map(\.id)
        let last = try finish(record.changed(.acceptLoss(lost, at: 1_700_000_000_000))).last
        #expect(sizes(last) == [3, 4] && last.restoration != nil && last.regions == record.regions)
    }

    @Test func `impossible islands are refused`() throws {
        let uneven = members(8, zones: 2) + [member(9, zone: "z2"), member(10, zone: "z2")]
        let record = try EpochRecord.first(clusterID: Self.clusterID, members: uneven, slotCount: thousand)
        for count in [3, 4, 0, -1, Int.max] {
            #expect(throws: RingChangeError.tooManyIslands(most: 2)) { try record.changed(.islands(count)) }
        }
        #expect(throws: RingChangeError.nothingToChange) { try record.changed(.islands(1)) }
        #expect(throws: RingChangeError.nothingToChange) { try record.changed(.islands(2)).changed(.islands(2)) }
        let old = try EpochRecord.first(clusterID: Self.clusterID, members: uneven, clusterVersion: 9)
        #expect(throws: RingChangeError.needsVersion(10)) { try old.changed(.islands(2)) }
    }

    @Test func `the first format is read`() throws {
        let tests = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let sample = Array(try Data(contentsOf: tests.appending(path: "released/records/ring-islands")))
        let record = try EpochRecord(decoding: sample)
        #expect(sizes(record) == [3, 3] && record.movesLeft == 0 && record.restoration == nil)
    }
}
