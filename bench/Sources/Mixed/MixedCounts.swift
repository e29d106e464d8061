/// The counters of one event loop of `mixed`.
struct MixedCounts: Codable, Sendable {
    /// Messages written to one person, to a small and to a large group.
    var toPeople = 0
    var toSmallGroups = 0
    var toLargeGroups = 0
    /// Messages with a `sent`.
    var sent = 0
    /// Messages that reached a person.
    var received = 0
    /// Of the messages to one person: those that a device of the reader has stored, and those that the reader has seen.
    var deliveredTicks = 0
    var readTicks = 0
    var typed = 0
    var typingSeen = 0
    var presenceSeen = 0
    var departures = 0
    var disconnects = 0
    /// Messages that arrived twice, out of order, or changed.
    var duplicates = 0
    var misordered = 0
    var damaged = 0
    /// Messages of an earlier run.
    var stale = 0
    /// Messages from people and groups outside of the workload.
    var fromStrangers = 0
    var refusals: [String: Int] = [:]

    var written: Int { toPeople + toSmallGroups + toLargeGroups }

    /// Without the ordinary traffic.
    var faults: MixedCounts {
        MixedCounts(
            duplicates: duplicates, misordered: misordered, damaged: damaged, stale: stale,
            fromStrangers: fromStrangers, refusals: refusals)
    }

    mutating func add(_ other: MixedCounts) {
        toPeople += other.toPeople
        toSmallGroups += other.toSmallGroups
        toLargeGroups += other.toLargeGroups
        sent += other.sent
        received += other.received
        deliveredTicks += other.deliveredTicks
        readTicks += other.readTicks
        typed += other.typed
        typingSeen += other.typingSeen
        presenceSeen += other.presenceSeen
        departures += other.departures
        disconnects += other.disconnects
        duplicates += other.duplicates
        misordered += other.misordered
        damaged += other.damaged
        stale += other.stale
        fromStrangers += other.fromStrangers
        refusals.merge(other.refusals, uniquingKeysWith: +)
    }
}
