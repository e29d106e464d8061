import NIOCore
import NIOPosix
import RoostCore
import RoostTransport

/// The processor time that `body` takes on the calling thread. Other threads and processes do not add to it.
func processorTime(of body: () throws -> Void) rethrows -> TimeSpan {
    let start = ThreadClock.now
    try body()
    return ThreadClock.now.since(start)
}

/// One thread for all the work of a server: its event loop, which also runs its tasks.
final class ServerThread: TaskExecutor {
    let loop: any EventLoop

    private init(_ loop: any EventLoop) {
        self.loop = loop
    }

    /// Runs `body` with a new thread, then ends the thread.
    static func run(
        pauses: LoopPauses.Hook = LoopPauses.Hook(), _ body: (ServerThread) async throws -> Void
    ) async throws {
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1, metricsDelegate: pauses)
        do {
            try await body(ServerThread(group.next()))
        } catch {
            try await group.shutdownGracefully()
            throw error
        }
        try await group.shutdownGracefully()
    }

    func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        loop.execute { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
    }

    /// The processor time that the thread uses while `body` runs.
    func processorTime(during body: () async throws -> Void) async throws -> TimeSpan {
        let start = try await loop.submit { ThreadClock.now }.get()
        try await body()
        return try await loop.submit { ThreadClock.now }.get().since(start)
    }
}
