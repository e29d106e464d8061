import Logging
import RoostControl
import RoostCore
import RoostRing

/// Tells the ring of a single node that its log has lost unknown records. The damaged slots wait for that.
struct Rewinder: Sendable {
    /// The cleaner moves waiting messages into new segments. Few wait for longer than this.
    private static let waitingTime: TimeSpan = .days(30)

    private let control: ControlShell
    private let since: WallTime
    private let logger: Logger

    /// `since` is the begin of the oldest damaged segment, if that is known.
    init(control: ControlShell, since: WallTime?, logger: Logger) {
        (self.control, self.logger) = (control, logger)
        self.since = (since ?? Clock.wallTime) - Self.waitingTime
    }

    /// Tries once. It changes nothing if the ring no longer has this restoration.
    func rewind(from old: Restoration?) {
        Task {
            guard let record = await control.record(), record.restoration == old else { return }
            let new: Restoration = record.rewound(since: since, now: Clock.wallTime)
            guard case .made = try await control.change(.restore(from: old, to: new)) else { return }
            logger.warning("the log has lost unknown records: devices and groups go on as after a restore")
        }
    }
}
