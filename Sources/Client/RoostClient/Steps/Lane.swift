import RoostCore

/// Runs one kind of background work at a time while the client is connected, and repeats it after a failure.
final class Lane {
    private static let pauseMax: TimeSpan = .seconds(600)

    /// Whether it waits while transfers are paused.
    private let movesFiles: Bool
    private var task: Task<Void, Never>?
    private var isDue: Bool = false

    init(movesFiles: Bool = true) { self.movesFiles = movesFiles }

    private func mayRun(_ client: isolated RoostClient) -> Bool {
        isDue && client.files.isActive && !(movesFiles && client.files.isPaused)
    }

    /// If `work` is running, it runs once more.
    func wake(_ client: isolated RoostClient, _ work: @escaping @Sendable (isolated RoostClient) async throws -> Void) {
        isDue = true
        guard task == nil, mayRun(client) else { return }
        task = Task {
            var pause: TimeSpan = .seconds(2)
            while self.mayRun(client), !Task.isCancelled {
                self.isDue = false
                do {
                    try await work(client)
                } catch {
                    if let failure = error as? RoostClient.Failure, case .storage = failure { client.report(failure) }
                    self.isDue = true
                    _ = await RoostClient.sleep(pause)
                    pause = min(pause * 2, Lane.pauseMax)
                }
            }
            self.task = nil
            if self.isDue { self.wake(client, work) }
        }
    }

    func stop() { task?.cancel() }
}
