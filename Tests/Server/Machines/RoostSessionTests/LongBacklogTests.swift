import Foundation
import RoostCore
import RoostFrames
import RoostSession
import Testing

/// A user with thousands of pending streams connects. This blocks the event loop, so its time must only grow linearly.
@Suite struct LongBacklogTests {
    /// The nanoseconds for which this thread has had a processor.
    private var processorTime: Int {
        var time = timespec()
        clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
        return time.tv_sec * 1_000_000_000 + time.tv_nsec
    }

    /// The processor time to add 16,000 streams with one message each, divided among this many sessions.
    private func learning(sessions: UInt64) -> Int {
        let streams = (1...16_000 / sessions).map { pending(StreamKey(device: DeviceID($0), stream: 1), top: 1) }
        // All sessions stay alive, so that any number of them needs the same amount of new memory.
        var all = (0..<sessions).map { _ in Conversation.subscribing() }
        let start = processorTime
        for index in all.indices { _ = all[index].backlog(streams) }
        return processorTime - start
    }

    @Test func `one long backlog costs about as much as many short ones`() {
        let (short, long) = (learning(sessions: 32), learning(sessions: 1))
        // With quadratic time, the factor would be 32.
        #expect(long < short * 3)
    }
}
