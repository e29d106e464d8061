/// Long work that goes on if its caller leaves. A repeated request waits for it, and does not begin it a second time.
actor SharedWork {
    private var running: Task<Void, any Error>?

    func join(_ work: @escaping @Sendable () async throws -> Void) async throws {
        if let running { return try await running.value }
        let task: Task<Void, any Error> = Task.detached(operation: work)
        running = task
        defer { running = nil }
        try await task.value
    }
}
