import RoostCore

/// Decides how long durable appends wait for others to share their sync.
///
/// A sync costs more CPU time than the rest of a message. On a fast disk it ends before the next message arrives, so
/// nothing would be shared without a pause between syncs. An append that finds the log idle never waits.
package struct SyncPacer {
    /// After this many syncs in a row for a single append, waiting only delays a writer that is alone.
    private static let lonelySyncsMax = 16
    /// How long nothing waits then.
    private static let rest = TimeSpan.milliseconds(500)

    private let interval: TimeSpan
    private var lonelySyncs = 0
    private var restEnd = Instant.zero
    /// The earliest start of the next group, unless it is large.
    package private(set) var nextGroup = Instant.zero

    package init(interval: TimeSpan) {
        self.interval = interval
    }

    /// Notes a group of durable appends that began at this time.
    package mutating func synced(appends: Int, begun: Instant) {
        guard begun >= restEnd else { return }
        lonelySyncs = appends > 1 ? 0 : lonelySyncs + 1
        if lonelySyncs < SyncPacer.lonelySyncsMax {
            nextGroup = begun + interval
        } else {
            (lonelySyncs, restEnd) = (0, begun + SyncPacer.rest)
        }
    }
}
