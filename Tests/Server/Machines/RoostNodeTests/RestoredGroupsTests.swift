import RoostCore
import RoostNode
import Testing

struct RestoredGroupsTests {
    let groups = (1...UInt64(100)).map { Address(group: GroupID($0)) }
    var queue = RestoredGroups()

    init() {
        for (index, group) in groups.enumerated() { queue.add(group, isOwn: index < 50) }
    }

    @Test mutating func ownGroupsFillTheRoomThatRoundsLeave() {
        let turns = queue.takeTurns(besideRounds: 3) { _ in true }
        #expect(turns.count == RestoredGroups.roundsMax - 3)
        #expect(Set(turns).isSubset(of: groups.prefix(50)))
    }

    @Test mutating func aBusyShardStillMakesProgress() {
        var turns = 0
        for _ in 0..<3 * RestoredGroups.callsMax { turns += queue.takeTurns(besideRounds: 500) { _ in true }.count }
        #expect(turns == 3)
    }

    @Test mutating func groupsThatOthersHaveDoneTakeNoTurn() {
        let left = groups[60]
        let turns = queue.takeTurns(besideRounds: 0) { $0 == left }
        #expect(turns == [left])
        #expect(queue.isEmpty)
    }
}
