import Logging
import RoostControl
import RoostCore
import RoostRing
import Synchronization

/// Tells the ring of a single node that its log has lost unknown records. The damaged slots wait for that.
final class Rewinder: Sendable {
    /// The cleaner moves waiting messages into new segments. Few wait for longer than this.
    private static let waitingTime: TimeSpan = .days(30)

    private let control: ControlShell
    private let since: WallTime
    private let logger: Logger
    private let hasBegun: Atomic<Bool> = Atomic(false)

    /// `since` is the begin of the oldest damaged segment, if that is known.
    init(control: ControlShell, since: WallTime?, logger: Logger) {
        (self.control, self.logger) = (control, logger)
        self.since = (since ?? Clock.wallTime) - Self.waitingTime
    }

    /// Only the first call counts.
    func begin() {
        guard !hasBegun.exchange(true, ordering: .relaxed) else { return }
        logger.warning("the log has lost unknown records: devices and groups go on as after a restore")
        Task {
            let before: Restoration? = await control.record()?.restoration
            while let record = await control.record(), record.restoration == before {
                let rewound: Restoration = record.rewound(since: since, now: Clock.wallTime)
                if case .made = try? await control.change(.restore(from: before, to: rewound)) { return }
                try await Task.sleep(for: .seconds(1))
            }
        }
    }
}
