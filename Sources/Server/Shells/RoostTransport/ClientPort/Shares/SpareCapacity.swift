import RoostCore

/// The work that an event loop does for all busy clients together, see ``WorkShares``.
///
/// Nobody has to configure its size. It grows while clients wait and the loop has room, and it halves when the loop has
/// none. Beside many people, the loop has room while it is half idle, because latency rises long before a loop is
/// full. Otherwise it also has room while its timers are on time: the work then comes in slices of a few milliseconds,
/// which can fill the loop without keeping anybody waiting.
struct SpareCapacity: Sendable {
    /// Measurements since the rate last changed.
    private struct Period {
        let start: Instant
        var ticks: UInt64 = 0
        /// In nanoseconds.
        var lateness: UInt64 = 0
        /// In nanoseconds.
        var processorTime: UInt64 = 0
        var waitingClientsMax = 0
        var isUsed = false
    }

    /// Whether the work comes in slices.
    private(set) var isSliced = false
    /// Whether anybody has asked for work in this period or the one before.
    var isInUse: Bool { period.isUsed || wasUsed }
    private var wasUsed = false
    private var perSecond = SpareCapacity.perSecondAtFirst
    /// The work that is left until the next tick, in thousandths of a unit. Large work makes it negative.
    private var credit: Int64 = 0
    private var tickedAt = Instant.zero
    private var period = Period(start: .zero)
    /// The work of ordinary clients: per second lately, and in total since `ordinaryCountedAt`.
    private var ordinaryPerSecond: UInt64 = 0
    private var ordinaryWork: UInt64 = 0
    private var ordinaryCountedAt = Instant.zero

    /// About 1,000 messages a second.
    private static let perSecondAtFirst: UInt64 = 30_000
    /// From 8 to 200,000 messages a second.
    private static let perSecondBounds: ClosedRange<UInt64> = 250...6_000_000
    /// Beside people, a loop has room while it works for at most this part of the time. Late timers count as work.
    /// A few bots stop short of the load at which `LoopLoad` starts pauses.
    private static let loadPercentMax: (few: UInt64, flood: UInt64) = (50, 25)
    /// More waiting clients are a flood.
    private static let fewClients: UInt64 = 8
    /// Beside people, busy clients always get one unit for this many ordinary ones.
    private static let ordinaryPerSpare: UInt64 = 16
    /// From this many people on, they are many.
    private static let manyPeople = 4
    /// Without many people, the loop has room while its timers are at most this late on average.
    private static let latenessMax = TimeSpan.milliseconds(4)
    /// Without many people, each waiting client always gets two messages a second.
    private static let perWaitingClient: UInt64 = 64
    private static let periodLength = TimeSpan.milliseconds(50)
    /// Capacity that was not used for this many milliseconds is lost.
    private static let creditMilliseconds: UInt64 = 20
    /// A slice has the capacity of this many milliseconds, or that of four messages.
    private static let sliceMilliseconds: UInt64 = 2
    private static let sliceMin: Int64 = 128_000
    /// From one message to 64.
    static let turnBounds = 32...2048

    /// The work that a connection may cause before it is counted. A turn for each message would double its cost,
    /// because the messages of one read share their requests, records and answers.
    var turn: Int {
        let bounds = SpareCapacity.turnBounds
        return isSliced ? min(max(Int(perSecond / 1000), bounds.lowerBound), bounds.upperBound) : bounds.lowerBound
    }

    /// Starts afresh, after a time without busy clients and so without measurements.
    mutating func restart(now: Instant) {
        (perSecond, isSliced) = (SpareCapacity.perSecondAtFirst, false)
        credit = creditMax
        tickedAt = now
        period = Period(start: now)
    }

    mutating func countOrdinary(_ work: UInt64, now: Instant) {
        let milliseconds = now.since(ordinaryCountedAt).nanoseconds / 1_000_000
        if milliseconds >= 1000 {
            ordinaryPerSecond = ordinaryWork * 1000 / milliseconds
            (ordinaryWork, ordinaryCountedAt) = (0, now)
        }
        ordinaryWork += work
    }

    /// Pays for work, unless nothing is left.
    mutating func take(_ work: UInt64) -> Bool {
        period.isUsed = true
        guard credit > 0 else { return false }
        // Nobody waits for more than a second behind one piece of work.
        credit -= Int64(min(work, perSecond) * 1000)
        return true
    }

    mutating func tick(lateness: TimeSpan, processorTime: TimeSpan, waitingClients: Int, people: Int, now: Instant) {
        period.ticks += 1
        period.lateness += lateness.nanoseconds
        period.processorTime += processorTime.nanoseconds
        period.waitingClientsMax = max(period.waitingClientsMax, waitingClients)
        isSliced = people < SpareCapacity.manyPeople
        if now >= period.start + SpareCapacity.periodLength { adapt(now: now) }
        let earned = Int64(min(now.since(tickedAt), .seconds(1)).nanoseconds * perSecond / 1_000_000)
        let slice = max(Int64(perSecond * SpareCapacity.sliceMilliseconds), SpareCapacity.sliceMin)
        credit = min(credit + earned, isSliced ? slice : max(earned, creditMax))
        tickedAt = now
    }

    private var creditMax: Int64 { Int64(perSecond * SpareCapacity.creditMilliseconds) }

    private mutating func adapt(now: Instant) {
        countOrdinary(0, now: now)
        let waiting = UInt64(period.waitingClientsMax)
        if !isSliced {
            let (few, flood): (UInt64, UInt64) = SpareCapacity.loadPercentMax
            let loadMax = now.since(period.start).nanoseconds / 100 * (waiting > SpareCapacity.fewClients ? flood : few)
            if period.processorTime + period.lateness > loadMax {
                perSecond /= 2
            } else if waiting > 0 {
                perSecond += perSecond / 16
            }
            perSecond = max(perSecond, ordinaryPerSecond / SpareCapacity.ordinaryPerSpare)
        } else {
            // Shorter slices do not help a timer that is late because the loop has waited for a processor.
            if min(period.lateness, period.processorTime) / period.ticks > SpareCapacity.latenessMax.nanoseconds {
                perSecond /= 2
            } else if waiting > 0 {
                perSecond += perSecond / 4
            }
            perSecond = max(perSecond, waiting * SpareCapacity.perWaitingClient)
        }
        let bounds = SpareCapacity.perSecondBounds
        perSecond = min(max(perSecond, bounds.lowerBound), bounds.upperBound)
        wasUsed = period.isUsed
        period = Period(start: now)
    }
}
