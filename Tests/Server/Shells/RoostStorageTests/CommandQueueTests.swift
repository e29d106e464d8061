import Foundation
import RoostCore
import RoostStorage
import Testing

@Suite(Blocking()) struct CommandQueueTests {
    private typealias Urgency = CommandQueue<Int>.Urgency

    /// Pushes commands while the taker sleeps until a near or distant deadline. Returns whether each one woke it.
    private func wakes(_ urgencies: [Urgency], isDeadlineNear: Bool) throws -> [Bool] {
        // Without a delay, a taker that wakes does not sleep again.
        let queue = CommandQueue<Int>(deferralMax: .seconds(0), nearMax: .seconds(10_000), bytesMax: 0)
        let returned = DispatchSemaphore(value: 0)
        Thread.detachNewThread {
            var commands: [Int] = []
            _ = queue.take(into: &commands, until: MonotonicClock.now + .seconds(isDeadlineNear ? 9000 : 20_000))
            returned.signal()
        }
        try #require(eventually { queue.isThreadAsleep })
        let wakes = urgencies.map { urgency in
            queue.push(0, urgency)
            return !queue.isThreadAsleep
        }
        if wakes.last == false { queue.push(0, .urgent) }
        #expect(returned.wait(timeout: .now() + patience) == .success)
        return wakes
    }

    @Test func `a background command waits for a near deadline`() throws {
        #expect(try wakes([.background, .background], isDeadlineNear: true) == [false, false])
    }

    @Test func `no command waits for a distant deadline`() throws {
        for urgency in [Urgency.background, .deferred, .urgent] {
            #expect(try wakes([urgency], isDeadlineNear: false) == [true], "\(urgency)")
        }
    }

    @Test func `a deferred command behind a background one does not wait for a near deadline`() throws {
        #expect(try wakes([.background, .deferred], isDeadlineNear: true) == [false, true])
    }
}
