extension Task<Never, Never> {
    /// Sleeps. Returns false if the task is cancelled.
    package static func rest(for time: Duration) async -> Bool {
        do {
            if time > .zero { try await sleep(for: time) }
            return !isCancelled
        } catch {
            return false
        }
    }
}
