import RoostCore
import RoostFrames
import RoostSession
import Testing

/// A user with thousands of pending streams connects. This blocks the event loop, so its time must only grow linearly.
@Suite struct LongBacklogTests {
    /// The time to add this many streams with one message each: the shortest of several tries.
    private func learning(_ count: Int) -> Duration {
        let streams = (1...UInt64(count)).map { pending(StreamKey(device: DeviceID($0), stream: 1), top: 1) }
        return (0..<3).map { _ in
            var session = Conversation.subscribing()
            return ContinuousClock().measure { _ = session.backlog(streams) }
        }.min() ?? .zero
    }

    @Test func `eight times as many streams take less than sixty times as long`() {
        let (few, many) = (learning(2000), learning(16_000))
        #expect(many < few * 24, "\(few) for 2,000 streams, \(many) for 16,000")
    }
}
