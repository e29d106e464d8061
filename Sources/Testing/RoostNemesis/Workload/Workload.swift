import NIOCore
import NIOPosix
import RoostConnection

/// The workload's interface for a run. The workload itself lives on a separate event loop.
struct Workload: Sendable {
    private let group: MultiThreadedEventLoopGroup
    private let state: NIOLoopBound<WorkloadState>

    /// Creates the workload without connecting. The clients connect by themselves once it has been started.
    init(_ options: WorkloadOptions, nodes: [NodeAddress], users: [Credentials], seed: UInt64) async throws {
        group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let loop = group.next()
        state = try await loop.submit {
            NIOLoopBound(
                WorkloadState(eventLoop: loop, options: options, nodes: nodes, users: users, seed: seed),
                eventLoop: loop)
        }.get()
    }

    func start() async throws {
        try await onLoop { workload in
            workload.eventLoop.scheduleRepeatedTask(
                initialDelay: .zero, delay: .milliseconds(WorkloadState.tickMilliseconds)
            ) { _ in state.value.tick() }
            workload.setComposing(true)
        }
    }

    /// Stops composing new messages; retries and deliveries continue.
    func stopComposing() async throws { try await onLoop { $0.setComposing(false) } }

    func beginPeriod() async throws { try await onLoop { $0.beginPeriod() } }

    func reading() async throws -> WorkloadReading { try await onLoop { $0.reading() } }

    func totals() async throws -> WorkloadTotals { try await onLoop { $0.totals } }

    func finalTotals() async throws -> WorkloadTotals { try await onLoop { $0.finalTotals() } }

    func isDrained() async throws -> Bool { try await onLoop { $0.isDrained } }

    /// A nap counts as online, because some client always takes one.
    func onlineCount() async throws -> Int { try await onLoop { $0.clients.count { $0.isOnline || $0.isNapping } } }

    /// The node that a user is connected to.
    func node(of index: Int) async throws -> NodeAddress? { try await onLoop { $0.clients[index].node } }

    func setNodes(_ nodes: [NodeAddress]) async throws { try await onLoop { $0.nodes = nodes } }

    /// Sets the length of new messages; `nil` restores the length of the options.
    func setBytes(_ count: Int?) async throws { try await onLoop { $0.bytes = count ?? $0.options.bytes } }

    /// Sets the messages a second of all clients together; `nil` restores the rate of the options.
    func setRate(_ rate: Int?) async throws { try await onLoop { $0.rate = rate ?? $0.options.rate } }

    func hold(_ users: [Int]) async throws {
        try await onLoop { workload in for user in users { workload.clients[user].hold() } }
    }

    func release(_ users: [Int]) async throws {
        try await onLoop { workload in for user in users { workload.clients[user].release(workload.now) } }
    }

    /// Every client returns to its first node.
    func returnToFirstNode() async throws {
        try await onLoop { workload in for client in workload.clients { client.returnToFirstNode(workload.now) } }
    }

    func cut(_ users: [Int]) async throws {
        try await onLoop { workload in for user in users { workload.clients[user].cut() } }
    }

    func end() async throws {
        try await group.shutdownGracefully()
    }

    private func onLoop<Value: Sendable>(
        _ body: @escaping @Sendable (WorkloadState) -> Value
    ) async throws -> Value {
        try await state.eventLoop.submit { body(state.value) }.get()
    }
}
