import RoostCore
import RoostNode
import Testing

@Suite("The events that wait for idle accounts")
struct LoadQueueTests {
    @Test func `an event about one account overtakes one about several`() throws {
        let bob: Address = try #require(Address("bob"))
        let wholes: [Whole] = try ["alice", "bob"].map { Whole(of: try #require(Address($0)), in: Slot(0)) }
        var queue = LoadQueue()
        queue.hold(.clean(segment: 1, []), about: wholes, idle: wholes)
        #expect(!queue.hasEarlier(about: bob))
        queue.hold(.inspect(bob), about: [wholes[1]], idle: [wholes[1]])
        #expect(queue.hasEarlier(about: bob))
        let first: Whole? = queue.takeWanted()
        #expect(first == wholes[1])
        queue.finish(wholes[1])
        let ready: [HeldEvent] = (0..<2).compactMap { _ in queue.takeReady()?.event }
        #expect(ready.count == 1)
        #expect(!queue.hasEarlier(about: bob))
    }
}
