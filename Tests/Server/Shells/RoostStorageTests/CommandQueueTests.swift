import Foundation
import RoostCore
import RoostStorage
import Testing

@Suite struct CommandQueueTests {
    /// Pushes commands while the taker sleeps. Returns whether it woke before its own deadline.
    private func wakes(_ urgencies: [CommandQueue<Int>.Urgency], before span: TimeSpan) -> Bool {
        let queue = CommandQueue<Int>(deferralMax: .milliseconds(1), bytesMax: 0)
        Thread.detachNewThread {
            for urgency in urgencies {
                usleep(10_000)
                queue.push(0, urgency)
            }
        }
        let deadline = MonotonicClock.now + span
        var commands: [Int] = []
        #expect(queue.take(into: &commands, until: deadline))
        return MonotonicClock.now < deadline
    }

    @Test func `a background command waits for a near deadline`() {
        #expect(!wakes([.background], before: .milliseconds(300)))
    }

    @Test func `no command waits for a distant deadline`() {
        for urgency in [CommandQueue<Int>.Urgency.background, .deferred, .urgent] {
            #expect(wakes([urgency], before: .seconds(30)))
        }
    }

    @Test func `a deferred command behind a background one does not wait for a near deadline`() {
        // A busy machine may stall one attempt for a second.
        #expect((0..<3).contains { _ in wakes([.background, .deferred], before: .seconds(1)) })
    }
}
