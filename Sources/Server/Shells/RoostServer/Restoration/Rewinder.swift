import Logging
import RoostControl
import RoostCore
import RoostRing
import RoostTransport

/// Tells the ring that the log has lost unknown records. The damaged slots wait for that.
struct Rewinder: Sendable {
    let control: ControlShell
    /// The begin of the oldest damaged segment, if that is known.
    let since: WallTime?
    let logger: Logger

    /// Tries once. It changes nothing if the ring no longer has this restoration.
    func rewind(from old: Restoration?) {
        Task {
            let rewind = Rewind(at: WallClock.now, since: since)
            guard case .made = try await control.change(.rewind(rewind, from: old)) else { return }
            logger.warning("the log has lost unknown records: devices and groups go on as after a restore")
        }
    }
}
