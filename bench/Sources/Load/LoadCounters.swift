import RoostFrames

/// The counters of one event loop since the start.
struct LoadCounters: Sendable {
    /// Messages that senders have written, without retries.
    var written = 0
    /// Messages whose `delivered` receipt has reached the sender.
    var confirmed = 0
    /// `receipt` frames that senders got; one may confirm many messages.
    var receipts = 0
    /// `sent` frames that senders got.
    var sents = 0
    /// Messages that receivers got for the first time.
    var delivered = 0
    /// Pending messages of an earlier run.
    var stale = 0
    /// Messages that were delivered again.
    var duplicates = 0
    /// Messages that arrived before one with a lower number.
    var misordered = 0
    /// Messages that arrived with a changed body.
    var corrupted = 0
    /// Connections that ended before the run.
    var disconnects = 0
    /// Messages with `sent` or `delivered` that had not reached their receiver at the end.
    var lost = 0
    /// Messages without a receipt at the end.
    var unanswered = 0
    /// Messages that were due at the end and not written, because too many were in flight.
    var overdue = 0
    /// Refusals by code.
    var errors: [ErrorCode: Int] = [:]
    /// The reasons why connections ended.
    var closeReasons: [String: Int] = [:]

    mutating func add(_ other: LoadCounters) {
        written += other.written
        confirmed += other.confirmed
        receipts += other.receipts
        sents += other.sents
        delivered += other.delivered
        stale += other.stale
        duplicates += other.duplicates
        misordered += other.misordered
        corrupted += other.corrupted
        disconnects += other.disconnects
        lost += other.lost
        unanswered += other.unanswered
        overdue += other.overdue
        errors.merge(other.errors, uniquingKeysWith: +)
        closeReasons.merge(other.closeReasons, uniquingKeysWith: +)
    }
}
