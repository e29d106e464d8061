import RoostCore
import RoostNode
import Testing

@Suite("The mailboxes with expiring messages")
struct ExpiryQueueTests {
    @Test func `a mailbox is due once, at its earliest expiry`() throws {
        let bob: Address = try #require(Address("bob"))
        var queue = ExpiryQueue()
        for second: UInt32 in [30, 10, 20] { queue.note(MessageExpiry(seconds: second), in: bob) }
        let times: [WallTime] = [5_000, 15_000, 60_000]
        let due: [Address?] = times.map { queue.next(wallTime: $0) }
        #expect(due == [nil, bob, nil])
    }
}
