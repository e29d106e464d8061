import RoostCore
import RoostServerCore

/// Divides the work of an event loop among its clients, so that busy ones do not delay everybody else.
///
/// A client within the guaranteed rate is *ordinary* and never waits. One that wants more is *busy*: busy clients take
/// turns at the spare capacity. A client earns nothing of its guaranteed rate while it waits. So a flood costs the
/// spare capacity and no more, however many clients take part. The clients that became busy last also use the
/// `BurstReserve`.
///
/// Work is counted in units, after it is done. One unit is about one small frame.
public struct WorkShares: Sendable {
    /// A connection's place in the queue.
    public struct Ticket: Hashable, Sendable {
        fileprivate let number: UInt64
        fileprivate let client: UInt64
        /// The work that the connection has not paid for.
        fileprivate let work: UInt64
    }

    private struct BusyClient {
        /// The guaranteed rate. It is empty after each wait.
        var bucket = TokenBucket()
        var tickets = RecencyList<Ticket>()
        /// The time in which the client waited, less the time in which it did not, as of `activeAt`.
        var waited = TimeSpan(nanoseconds: 0)
        /// When the client last used spare capacity, or began or ended a wait.
        var activeAt: Instant

        mutating func advance(to now: Instant) {
            let (passed, before) = (now.since(activeAt).nanoseconds, waited.nanoseconds)
            let after = tickets.count > 0 ? before + passed : before - min(before, passed)
            waited = min(TimeSpan(nanoseconds: after), WorkShares.burstDuration * 2)
            activeAt = now
        }
    }

    private let guaranteed: Rate
    private var ordinary: RateTable
    private var busy: [UInt64: BusyClient] = [:]
    /// Some ordinary clients that have lately done as much as send a message, and when.
    private var people: [UInt64: Instant] = [:]
    /// Waiting clients that became busy lately, such as a person who forwards a hundred pictures.
    private var bursts = RecencyList<UInt64>()
    /// All other waiting clients.
    private var floods = RecencyList<UInt64>()
    private var spare = SpareCapacity()
    private var reserve: BurstReserve
    private var ticketsGiven: UInt64 = 0
    private var turnsGiven: UInt64 = 0
    private var sweptAt = Instant.zero

    /// The longest time between two calls of ``tick(lateness:processorTime:now:)``.
    public static let tickInterval = TimeSpan.milliseconds(10)
    /// A client that has waited for this long is a flood. One that needed nothing for this long is ordinary again.
    private static let burstDuration = TimeSpan.seconds(10)
    /// While bursts wait, floods get one turn in this many.
    private static let floodTurn: UInt64 = 4
    private static let peopleMax = 256
    private static let personDuration = TimeSpan.seconds(60)

    /// Creates the shares of a loop in which each client may always work at the rate `guaranteed`.
    public init(guaranteed: Rate) {
        self.guaranteed = guaranteed
        ordinary = RateTable(guaranteed, rowCountLog2: Limits.workRowsLog2)
        reserve = BurstReserve(guaranteed: guaranteed)
    }

    /// Whether a client is busy. Only then the shares need ticks.
    public var needsTicks: Bool { !busy.isEmpty }

    /// The time until the next tick.
    public var nextTick: TimeSpan { spare.isSliced && spare.isInUse ? .milliseconds(1) : WorkShares.tickInterval }

    /// The work that a connection may cause before it must be counted.
    public var turn: Int { needsTicks ? spare.turn : SpareCapacity.turnBounds.lowerBound }

    /// Counts work that a client has caused on one of its connections. Returns a ticket if the connection must wait.
    /// Only work that `showsPerson` makes the loop keep capacity free.
    public mutating func charge(_ client: UInt64, _ work: UInt64, showsPerson: Bool = true, now: Instant) -> Ticket? {
        if busy[client] == nil {
            guard ordinary.charge(client, work, now: now) != nil else {
                spare.countOrdinary(work, now: now)
                if showsPerson, work >= Limits.sendWork { notePerson(client, now: now) }
                return nil
            }
            people[client] = nil
            if busy.isEmpty { spare.restart(now: now) }
            busy[client] = BusyClient(bucket: emptyBucket(now: now), activeAt: now)
            reserve.admit(client)
        }
        guard let index = busy.index(forKey: client) else { return nil }
        let isWaiting = busy.values[index].tickets.count > 0
        if !isWaiting, busy.values[index].bucket.take(guaranteed, work, now: now) == nil { return nil }
        busy.values[index].advance(to: now)
        if spare.take(work) || !isWaiting && reserve.take(work, for: client, now: now) { return nil }
        ticketsGiven += 1
        let ticket = Ticket(number: ticketsGiven, client: client, work: work)
        busy.values[index].tickets.use(ticket)
        if !isWaiting { queueLast(client) }
        return ticket
    }

    /// Returns work to a client's guaranteed rate.
    mutating func refund(_ client: UInt64, _ work: UInt64) {
        let index: Dictionary<UInt64, BusyClient>.Index? = busy.index(forKey: client)
        for _ in 0..<work {
            if let index { busy.values[index].bucket.giveBack(guaranteed) } else { ordinary.giveBack(client) }
        }
    }

    /// Adds the spare capacity since the last tick. Call ``nextTurn(now:)`` afterwards until it returns `nil`.
    ///
    /// - Parameters:
    ///   - lateness: how long after its time the timer of this tick fired.
    ///   - processorTime: the processor time that the loop has used since the last tick.
    ///   - now: the current time.
    public mutating func tick(lateness: TimeSpan, processorTime: TimeSpan, now: Instant) {
        forgetInactive(now: now)
        spare.tick(
            lateness: lateness, processorTime: processorTime, waitingClients: bursts.count + floods.count,
            people: people.count, now: now)
    }

    /// Removes and returns the ticket of the connection that may go on; `nil` if none may.
    public mutating func nextTurn(now: Instant) -> Ticket? {
        guard let ticket = nextFromSpare() ?? nextFromReserve(now: now) else { return nil }
        withdraw(ticket, now: now)
        queueLast(ticket.client)
        return ticket
    }

    private mutating func nextFromSpare() -> Ticket? {
        let preferred = turnsGiven.isMultiple(of: WorkShares.floodTurn) ? floods.first : bursts.first
        guard let client = preferred ?? bursts.first ?? floods.first, let ticket = busy[client]?.tickets.first,
            spare.take(ticket.work)
        else { return nil }
        turnsGiven += 1
        return ticket
    }

    private mutating func nextFromReserve(now: Instant) -> Ticket? {
        for client in reserve.latestFirst {
            guard let ticket = busy[client]?.tickets.first else { continue }
            return reserve.take(ticket.work, for: client, now: now) ? ticket : nil
        }
        return nil
    }

    /// Removes a ticket before its turn, because the connection has closed or has waited for too long.
    public mutating func withdraw(_ ticket: Ticket, now: Instant) {
        guard let index = busy.index(forKey: ticket.client) else { return }
        busy.values[index].advance(to: now)
        busy.values[index].tickets.remove(ticket)
        busy.values[index].bucket = emptyBucket(now: now)
        if busy.values[index].tickets.count == 0 { queueLast(ticket.client) }
    }

    private mutating func notePerson(_ client: UInt64, now: Instant) {
        forgetInactive(now: now)
        if people.count < WorkShares.peopleMax || people[client] != nil { people[client] = now }
    }

    private mutating func forgetInactive(now: Instant) {
        guard now >= sweptAt + .seconds(1) else { return }
        sweptAt = now
        busy = busy.filter { $0.value.tickets.count > 0 || now < $0.value.activeAt + WorkShares.burstDuration }
        people = people.filter { now < $0.value + WorkShares.personDuration }
    }

    /// Moves a client to the end of its queue, or out of it if none of its connections waits.
    private mutating func queueLast(_ client: UInt64) {
        bursts.remove(client)
        floods.remove(client)
        guard let state = busy[client], state.tickets.count > 0 else { return }
        if state.waited < WorkShares.burstDuration { bursts.use(client) } else { floods.use(client) }
    }

    private func emptyBucket(now: Instant) -> TokenBucket {
        var bucket = TokenBucket()
        _ = bucket.charge(guaranteed.burst, guaranteed, now: now)
        return bucket
    }
}
