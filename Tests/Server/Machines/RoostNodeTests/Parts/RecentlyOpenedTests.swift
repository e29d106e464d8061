import RoostCore
import RoostNode
import Testing

@Suite("The users who have stopped hiding")
struct RecentlyOpenedTests {
    @Test func `a user is forgotten after two intervals`() throws {
        let bob: Address = try #require(Address("bob"))
        var opened = RecentlyOpened()
        opened.insert(bob)
        for second: UInt64 in 0...30 {
            opened.timerFired(now: .zero + .seconds(second))
            opened.schedule(now: .zero + .seconds(second))
            #expect(opened.contains(bob) == (second < 30))
        }
    }
}
