/// Rests in proportion to the time that the work has taken. A busy cluster answers later, and so gets longer rests.
struct Pacer {
    /// Timers are not exact enough for shorter rests, so these add up.
    private static let restMin = Duration.milliseconds(2)
    /// A long wait for a node that was away is no work.
    private static let workMax = Duration.milliseconds(500)

    private let percent: Int
    private var workBegan: ContinuousClock.Instant = .now

    init(percent: Int) {
        self.percent = percent
    }

    mutating func rest() async throws {
        let rest: Duration = min(workBegan.duration(to: .now), Pacer.workMax) * (100 - percent) / percent
        guard rest >= Pacer.restMin else { return }
        try await Task.sleep(for: rest)
        workBegan = .now
    }
}
