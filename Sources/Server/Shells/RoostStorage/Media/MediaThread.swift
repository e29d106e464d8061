import RoostCore

/// A thread of a ``MediaStore``, which passes its worker to one job after the other. It drops the errors of jobs:
/// failures of the disk are logged where they happen.
final class MediaThread<Worker>: Sendable {
    private struct Job: Sendable {
        let work: @Sendable (Worker) -> Void
        /// The room that the job takes in its queue.
        let bytes: Int
    }

    /// Bytes that may wait for one thread. Beyond this, jobs are refused.
    private static var waitingBytesMax: Int { 16 * 1024 * 1024 }
    /// The cost of a job without bytes, so that their number is limited too.
    private static var jobBytes: Int { 1024 }

    private let queue: CommandQueue<Job>
    private let thread: SystemThread

    init(_ makeWorker: @escaping @Sendable () -> Worker) throws(StorageError) {
        let queue = CommandQueue<Job>(deferralMax: .seconds(0), bytesMax: Self.waitingBytesMax)
        self.queue = queue
        thread = try SystemThread {
            let worker: Worker = makeWorker()
            var jobs: [Job] = []
            while queue.take(into: &jobs, until: .distantFuture) {
                for job in jobs {
                    job.work(worker)
                    queue.release(bytes: job.bytes)
                }
                jobs.removeAll(keepingCapacity: true)
            }
        }
    }

    /// Returns false if the queue is full or closed. Otherwise `reply` gets the result, or `nil` after a failure.
    @discardableResult
    func push<Value>(
        bytes: Int = 0, _ work: @escaping @Sendable (Worker) throws -> Value,
        reply: @escaping @Sendable (Value?) -> Void = { _ in }
    ) -> Bool {
        @Sendable func run(_ worker: Worker) {
            do {
                reply(try work(worker))
            } catch {
                reply(nil)
            }
        }
        let job = Job(work: run, bytes: bytes + Self.jobBytes)
        return queue.push(job, .urgent, bytes: job.bytes)
    }

    /// Returns `nil` after a failure, or if the queue is full.
    func result<Value: Sendable>(bytes: Int = 0, of work: @escaping @Sendable (Worker) throws -> Value?) async -> Value?
    {
        await withCheckedContinuation { waiter in
            let isTaken: Bool = push(bytes: bytes, work) { waiter.resume(returning: $0 ?? nil) }
            if !isTaken { waiter.resume(returning: nil) }
        }
    }

    /// Waits while the queue is full. Returns `nil` after a failure, or once the task is cancelled.
    func resultWhenFree<Value: Sendable>(of work: @escaping @Sendable (Worker) throws -> Value?) async -> Value? {
        while !Task.isCancelled {
            switch await result(of: { worker in Result<Value?, any Error> { try work(worker) } }) {
            case .success(let value)?: return value
            case .failure?: return nil
            case nil: _ = await Task.rest(for: .milliseconds(100))
            }
        }
        return nil
    }

    /// Refuses new jobs. The returned thread ends after the waiting ones.
    func close() -> SystemThread {
        queue.close()
        return thread
    }
}
