import NIOCore
import RoostCore

/// Jobs for several threads, the oldest first. The owner limits their number.
///
/// `@unchecked`: all members are protected by the monitor.
final class PoolQueue<Job: Sendable>: @unchecked Sendable {
    private let monitor = Monitor()
    private let threads: Int
    private let batchMax: Int
    private var jobs = CircularBuffer<Job>()
    private var isClosed = false

    init(threads: Int, batchMax: Int) {
        self.threads = threads
        self.batchMax = batchMax
    }

    /// Adds a job. Returns false when the queue is closed.
    func push(_ job: Job) -> Bool {
        monitor.lock()
        let (isOpen, wasEmpty) = (!isClosed, jobs.isEmpty)
        if isOpen { jobs.append(job) }
        monitor.unlock()
        // Each thread wakes the next one, which saves the event loops that call.
        if wasEmpty { monitor.signal() }
        return isOpen
    }

    /// Waits for jobs and takes one thread's share of them; `nil` when the queue is closed and empty.
    func take() -> [Job]? {
        monitor.lock()
        while jobs.isEmpty, !isClosed { monitor.wait(until: .distantFuture) }
        let share = min((jobs.count + threads - 1) / threads, batchMax)
        let taken: [Job] = (0..<share).map { _ in jobs.removeFirst() }
        let wakesNext = !jobs.isEmpty || isClosed
        monitor.unlock()
        if wakesNext { monitor.signal() }
        return taken.isEmpty ? nil : taken
    }

    /// Rejects new jobs. The threads still take the existing ones.
    func close() {
        monitor.lock()
        isClosed = true
        monitor.unlock()
        monitor.signal()
    }
}
