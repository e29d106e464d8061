import RoostCore
import RoostNode
import Testing

@Suite("The positions of a restored group's members")
struct MemberPositionsTests {
    @Test func `a position covers no number that an earlier stream has left open`() throws {
        let bob = try #require(Address("bob"))
        var member = Group.Member(address: bob, isAdmin: false, since: 200_000_100)
        member.firstNumber = 51_200_025_600
        var positions = MemberPositions()
        positions.note(ReceiptProgress(deliveredUpTo: 51_200_025_605, readUpTo: 0), of: bob, on: 200_000_100)
        positions.note(ReceiptProgress(deliveredUpTo: 300, readUpTo: 0), of: bob, on: 1)
        positions.note(ReceiptProgress(deliveredUpTo: 51_200_000_002, readUpTo: 0), of: bob, on: 200_000_000)
        let runs = positions.unconfirmed(by: member).runs
        #expect(runs.map(\.from) == [301, 51_200_000_003])
        #expect(runs.map(\.upTo) == [51_199_999_999, 51_200_025_599])
    }
}
