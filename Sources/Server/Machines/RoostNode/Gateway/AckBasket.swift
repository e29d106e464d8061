import DequeModule
import RoostCore
import RoostMessages
import RoostServerCore

/// Gathers what the clients of a gateway have stored and read, so that it reaches the owners together.
///
/// Nobody waits for these reports, but one by one they cause more packets and log records than the messages do. A later
/// report on a stream replaces an earlier one. If the gateway dies meanwhile, the messages are delivered again.
struct AckBasket: Sendable {
    /// The shortest time between two departures. After a longer silence a report leaves at once.
    static let interval = TimeSpan.milliseconds(40)
    /// How long the ack of a group's message waits. Members see only counts of these, once a second.
    static let groupDelay = TimeSpan.milliseconds(500)
    /// The prompt reports of this many sessions leave without waiting: more would save little.
    static let promptSessionsMax = 16
    /// The delayed reports of this many sessions leave in one step, so that no step takes long.
    static let delayedSessionsMax = 64
    /// A session with reports on this many streams sends them at once.
    static let streamsMax = 16

    /// A device's progress in one stream.
    struct Report: Sendable {
        let key: StreamKey
        let sender: Address
        /// The number up to which the device has stored the stream; 0 if there is no news.
        var storedUpTo: StreamNumber = 0
        /// The number up to which the person has seen it; 0 if there is no news.
        var readUpTo: StreamNumber = 0
        /// Whether it leaves with the next departure, and not after ``groupDelay``.
        var isPrompt = true
    }

    /// The reports of one session.
    private struct Held: Sendable {
        var reports: [Report] = []
        /// The part of the session's window that they free, or more.
        var freed = DeliveryLoad()
        var isInPrompt = false
        var isInDelayed = false
    }

    private var held = DenseTable<GatewayToken, Held>()
    /// Sessions with prompt reports.
    private var prompt: [GatewayToken] = []
    /// Sessions with acks of group messages, oldest first.
    private var delayed: Deque<(session: GatewayToken, due: Instant)> = []
    private var nextDeparture = Instant.zero

    /// When to call `takeDue` next.
    var nextDeadline: Instant {
        guard prompt.isEmpty else { return nextDeparture }
        return delayed.first.map { max($0.due, nextDeparture) } ?? .distantFuture
    }

    /// Adds a report. Returns whether the session has room for another one.
    mutating func add(_ report: Report, of session: GatewayToken, now: Instant) -> Bool {
        let index = held.index(forKey: session) ?? held.append(Held(), forKey: session)
        if let place = held.values[index].reports.firstIndex(where: {
            $0.key == report.key && $0.sender == report.sender
        }) {
            let known = held.values[index].reports[place]
            held.values[index].reports[place].storedUpTo = max(known.storedUpTo, report.storedUpTo)
            held.values[index].reports[place].readUpTo = max(known.readUpTo, report.readUpTo)
            held.values[index].reports[place].isPrompt = known.isPrompt || report.isPrompt
        } else {
            held.values[index].reports.append(report)
        }
        if report.isPrompt, !exchange(&held.values[index].isInPrompt, with: true) {
            prompt.append(session)
            if prompt.count >= AckBasket.promptSessionsMax { nextDeparture = now }
        } else if !report.isPrompt, !exchange(&held.values[index].isInDelayed, with: true) {
            delayed.append((session, now + AckBasket.groupDelay))
        }
        return held.values[index].reports.count < AckBasket.streamsMax
    }

    /// Notes that acks have lowered a session's load. Returns whether the owner that pushes still sees at least half of
    /// the window free. Otherwise the reports must not wait: a backlog would drain by one window for each departure.
    mutating func note(_ before: DeliveryLoad, _ after: DeliveryLoad, of session: GatewayToken, window: Int) -> Bool {
        guard let index = held.index(forKey: session) else { return true }
        let freed = held.values[index].freed
        held.values[index].freed.add(messages: before.messages - after.messages, bytes: before.bytes - after.bytes)
        return 2 * (before.messages + freed.messages) < window
            && 2 * (before.bytes + freed.bytes) < Limits.windowBytesMax
    }

    /// Removes and returns all reports of a session.
    mutating func take(of session: GatewayToken) -> [Report] {
        guard let index = held.index(forKey: session) else { return [] }
        held.values[index].freed = DeliveryLoad()
        return exchange(&held.values[index].reports, with: [])
    }

    /// Removes and returns the reports that are due.
    mutating func takeDue(now: Instant) -> [(session: GatewayToken, report: Report)] {
        guard now >= nextDeadline else { return [] }
        var due: [(session: GatewayToken, report: Report)] = []
        for session in exchange(&prompt, with: []) { take(of: session, isDelayed: false, into: &due) }
        nextDeparture = now + AckBasket.interval
        for _ in 0..<AckBasket.delayedSessionsMax {
            guard let first = delayed.first, first.due <= now else { return due }
            take(of: delayed.removeFirst().session, isDelayed: true, into: &due)
        }
        nextDeparture = now + Sweep.pause
        return due
    }

    private mutating func take(
        of session: GatewayToken, isDelayed: Bool, into due: inout [(session: GatewayToken, report: Report)]
    ) {
        guard let index = held.index(forKey: session) else { return }
        held.values[index].reports.removeAll { report in
            if isDelayed || report.isPrompt { due.append((session, report)) }
            return isDelayed || report.isPrompt
        }
        if held.values[index].reports.isEmpty { held.values[index].freed = DeliveryLoad() }
        if isDelayed { held.values[index].isInDelayed = false } else { held.values[index].isInPrompt = false }
        if !held.values[index].isInDelayed, !held.values[index].isInPrompt { held.removeValue(forKey: session) }
    }
}
