import Dispatch

/// Runs an actor on a queue of its own. A sync of the database must not block one of the few threads of all tasks.
final class BlockingExecutor: SerialExecutor {
    private let queue = DispatchQueue(label: "roost.client")

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        queue.async { job.runSynchronously(on: self.asUnownedSerialExecutor()) }
    }

    func checkIsolated() { dispatchPrecondition(condition: .onQueue(queue)) }
}
