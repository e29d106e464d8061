import Glibc
import NIOPosix
import RoostAPI
import RoostCore
import RoostServerCore
import RoostTransport
import Synchronization

/// Threads that hash passwords, with one queue per client: a client with many requests delays nobody else.
final class HashingThreads: Sendable {
    /// The share of the processors that the threads get.
    enum Priority: Sendable {
        /// A tenth of a processor on a busy machine: someone waits for the answer.
        case low
        /// Only the time that nobody else needs. Even with the lowest priority of the normal class, a hash keeps a
        /// processor for milliseconds from an event loop that has something to do.
        ///
        /// Priorities do not reach other sessions and containers. So a thread also rests after a hash that competed
        /// for its processor while the number of `messages` rose. It rests longer while only guessers wait.
        case idle(messages: @Sendable () -> Int)
    }

    private struct Job: Sendable {
        let client: LimitKey
        /// Whether the client had caused no rest lately when the job arrived.
        let isNewcomer: Bool
        let hash: @Sendable () -> [UInt8]?
        let isExcused: @Sendable ([UInt8]) -> Bool
        let waiter: CheckedContinuation<Result<[UInt8], PasswordServiceError>, Never>
        let deadline: Instant
    }

    private struct State {
        var running = 0
        var isStopped = false
        /// The clients whose hashes caused the latest rests.
        var guessers: [LimitKey] = []
        private var waiting: FairQueue<LimitKey, Job>
        private var waitingNewcomers = 0

        init(waitingMax: Int) {
            waiting = FairQueue(countMax: waitingMax)
        }

        var waitingCount: Int { waiting.count }

        /// Whether more requests wait than one person makes, and all are from guessers.
        var isFlooded: Bool { waiting.count >= HashingThreads.floodLength && waitingNewcomers == 0 }

        /// Returns the job that was removed to make room.
        mutating func add(_ job: Job) -> Job? {
            if job.isNewcomer { waitingNewcomers += 1 }
            return removed(waiting.add(job, of: job.client))
        }

        mutating func next() -> Job? { removed(waiting.next()) }

        mutating func setProven(_ client: LimitKey, _ isProven: Bool) { waiting.setProven(client, isProven) }

        private mutating func removed(_ job: Job?) -> Job? {
            if job?.isNewcomer == true { waitingNewcomers -= 1 }
            return job
        }
    }

    private let pool: NIOThreadPool
    private let count: Int
    private let priority: Priority
    private let surroundings: HashingSurroundings
    private let overload: PasswordServiceError
    private let state: Mutex<State>

    private static let lowNiceness: Int32 = 10
    /// After this long, the client has probably given up.
    private static let waitMax = TimeSpan.seconds(20)
    /// An idle thread rests this many times as long as its hash waited for a processor.
    private static let restFactor: UInt64 = 40
    private static let restMax = TimeSpan.seconds(8)
    /// A rest is up to this many times as long during a flood.
    private static let floodRestFactor: UInt64 = 4
    private static let floodLength = 3
    private static let guessersMax = 256
    /// `SCHED_IDLE` in `sched.h`.
    private static let idleClass: Int32 = 5

    init(_ count: Int, _ priority: Priority, waitingMax: Int, _ surroundings: HashingSurroundings) {
        pool = NIOThreadPool(numberOfThreads: count)
        pool.start()
        self.count = count
        self.priority = priority
        self.surroundings = surroundings
        overload = .overloaded(limit: count + waitingMax)
        state = Mutex(State(waitingMax: waitingMax))
    }

    /// The number of requests that wait for a thread.
    var waitingCount: Int { state.withLock { $0.waitingCount } }

    /// Stops the threads and refuses waiting requests.
    func stop() async throws {
        state.withLock { $0.isStopped = true }
        while let job = state.withLock({ $0.next() }) { job.waiter.resume(returning: .failure(overload)) }
        try await pool.shutdownGracefully()
    }

    /// Runs `hash` on one of the threads. It returns `nil` if it fails. No rest follows a result that `isExcused`.
    func run(
        for client: LimitKey, isExcused: @escaping @Sendable ([UInt8]) -> Bool,
        _ hash: @escaping @Sendable () -> [UInt8]?
    ) async throws(PasswordServiceError) -> [UInt8] {
        let isNewcomer = state.withLock { !$0.guessers.contains(client) }
        let deadline = surroundings.now() + HashingThreads.waitMax
        let result = await withCheckedContinuation { waiter in
            submit(
                Job(
                    client: client, isNewcomer: isNewcomer, hash: hash, isExcused: isExcused, waiter: waiter,
                    deadline: deadline))
        }
        return try result.get()
    }

    private func submit(_ job: Job) {
        let (isDue, refused) = state.withLock { state -> (Bool, Job?) in
            guard !state.isStopped else { return (false, job) }
            guard state.running == count else {
                state.running += 1
                return (true, nil)
            }
            // A device has shown its token or pass. That does not count at the idle threads, where guessers get.
            switch (priority, job.client) {
            case (.low, .device), (.low, .pass): state.setProven(job.client, true)
            default: break
            }
            return (false, state.add(job))
        }
        refused?.waiter.resume(returning: .failure(overload))
        if isDue { start(job) }
    }

    /// Hashes on a thread, then continues with waiting requests.
    private func start(_ job: Job) {
        pool.submit { [self] poolState in
            var next: Job? = job
            lowerPriority()
            while let job = next {
                var result = Result<[UInt8], PasswordServiceError>.failure(overload)
                var pause: TimeSpan?
                if poolState == .active, surroundings.now() < job.deadline {
                    pause = restLength { result = job.hash().map { .success($0) } ?? .failure(.failed) }
                }
                if case .success(let hash) = result { state.withLock { $0.setProven(job.client, job.isExcused(hash)) } }
                if let pause, case .success(let hash) = result, !job.isExcused(hash) {
                    noteGuesser(job.client)
                    job.waiter.resume(returning: result)
                    rest(for: pause)
                    next = nextJob()
                } else {
                    // Before the caller continues: its next request must find this thread free.
                    next = nextJob()
                    job.waiter.resume(returning: result)
                }
            }
        }
    }

    private func noteGuesser(_ client: LimitKey) {
        state.withLock { $0.guessers = $0.guessers.suffix(HashingThreads.guessersMax - 1) + [client] }
    }

    private func rest(for pause: TimeSpan) {
        let start = surroundings.now()
        while let factor = state.withLock({ $0.isStopped ? nil : $0.isFlooded ? HashingThreads.floodRestFactor : 1 }),
            surroundings.now() < start + pause * factor
        {
            surroundings.sleep(.milliseconds(50))
        }
    }

    /// Takes a waiting job, or frees the thread.
    private func nextJob() -> Job? {
        state.withLock { state in
            let waiting = state.next()
            if waiting == nil { state.running -= 1 }
            return waiting
        }
    }

    /// Runs `hash` and returns how long the thread rests afterwards; `nil` if it does not.
    private func restLength(after hash: () -> Void) -> TimeSpan? {
        guard case .idle(let messages) = priority else {
            hash()
            return nil
        }
        let before = (time: surroundings.now(), processor: surroundings.processorTime(), messages: messages())
        hash()
        guard messages() != before.messages else { return nil }
        let processorTime = surroundings.processorTime().since(before.processor)
        let waited = min(surroundings.now().since(before.time + processorTime), processorTime)
        return min(waited * HashingThreads.restFactor, HashingThreads.restMax)
    }

    /// Linux applies both calls to the calling thread only.
    private func lowerPriority() {
        switch priority {
        case .low:
            setpriority(Int32(PRIO_PROCESS.rawValue), 0, HashingThreads.lowNiceness)
        case .idle:
            var parameters = sched_param()
            sched_setscheduler(0, HashingThreads.idleClass, &parameters)
        }
    }
}
