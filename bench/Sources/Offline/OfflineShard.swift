import Histogram
import NIOCore

/// The writers and readers of one event loop, and their counters. Everything runs on that loop.
final class OfflineShard {
    let eventLoop: any EventLoop
    /// The length of each message.
    let bytes: Int
    /// Messages of each writer that may wait for `sent`.
    let window: Int
    var counts = OfflineCounts()
    /// The time from writing a message to its `sent`, in microseconds.
    var sentLatency = Histogram<UInt64>(highestTrackableValue: 600_000_000, numberOfSignificantValueDigits: .three)
    /// The time from a user's return to the last waiting message, in microseconds.
    var drainLatency = Histogram<UInt64>(
        highestTrackableValue: 3_600_000_000, numberOfSignificantValueDigits: .three)
    var writers: [OfflineWriter] = []
    var readers: [OfflineReader] = []

    init(eventLoop: any EventLoop, bytes: Int, window: Int) {
        self.eventLoop = eventLoop
        self.bytes = bytes
        self.window = window
    }

    func closeWriters() {
        for writer in writers { writer.close() }
        writers = []
    }

    func closeReaders() {
        for reader in readers { reader.close() }
    }
}

/// The counters of one event loop of `offline` since the start.
struct OfflineCounts: Codable, Sendable {
    var sent = 0
    var received = 0
    /// Users who have all messages.
    var finished = 0
    var welcomed = 0
    var drained = 0
    /// Pending messages of an earlier run.
    var stale = 0
    var duplicates = 0
    var misordered = 0
    var corrupted = 0
    var disconnects = 0
    var refusals: [String: Int] = [:]
    var closeReasons: [String: Int] = [:]

    mutating func add(_ other: OfflineCounts) {
        sent += other.sent
        received += other.received
        finished += other.finished
        welcomed += other.welcomed
        drained += other.drained
        stale += other.stale
        duplicates += other.duplicates
        misordered += other.misordered
        corrupted += other.corrupted
        disconnects += other.disconnects
        refusals.merge(other.refusals, uniquingKeysWith: +)
        closeReasons.merge(other.closeReasons, uniquingKeysWith: +)
    }
}
