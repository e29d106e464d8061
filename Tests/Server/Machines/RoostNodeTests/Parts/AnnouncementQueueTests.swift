import RoostCore
import RoostNode
import Testing

@Suite("The numbers that wait for an ack")
struct AnnouncementQueueTests {
    @Test func `the number of a group's message waits longer`() throws {
        let bob: Address = try #require(Address("bob"))
        let entry = AnnouncementQueue.Entry(user: bob, device: 1, key: StreamKey(device: 5, stream: 1), number: 1)
        var queue = AnnouncementQueue()
        for isOfGroup in [true, true, false] { _ = queue.add(entry, isOfGroup: isOfGroup) }
        let counts: [Int] = (1...9).map { _ in queue.tick().count }
        #expect(counts == [0, 1, 0, 0, 0, 0, 0, 2, 0])
    }
}
