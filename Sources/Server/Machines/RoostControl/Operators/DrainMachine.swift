import RoostCore

/// The pace at which a drained node sends its clients to other nodes.
public struct DrainMachine: Sendable {
    /// A part of a drain.
    public enum Phase: String, Sendable {
        /// There is no drain.
        case open
        /// The node says that it is not ready, but serves everybody until load balancers have noticed that.
        case notice
        /// The node takes no new clients, and sends the others away.
        case closing
        /// No client is left.
        case drained
    }

    /// The current part.
    public private(set) var phase: Phase = .open
    /// The connected clients at the last count.
    public private(set) var clients: Int = 0
    /// The clients that this drain has sent away.
    public private(set) var dismissed: Int = 0
    /// The time up to which `due` is computed. It begins at the end of the notice.
    private var pacedUntil: Instant = .distantFuture
    private var end: Instant = .zero
    /// Clients whose turn has come, with the fraction of the next one.
    private var due: Double = 0

    /// Makes a machine without a drain.
    public init() {}

    /// Whether new clients must go elsewhere.
    public var refusesClients: Bool { phase == .closing || phase == .drained }

    /// Begins a drain, or gives it a new pace. A notice that has begun can only get shorter.
    public mutating func begin(notice: TimeSpan, over span: TimeSpan, clients: Int, now: Instant) {
        if phase == .open { phase = .notice }
        self.clients = clients
        pacedUntil = max(now, min(pacedUntil, now + notice))
        end = pacedUntil + span
        due = 0
    }

    /// Returns how many clients must go now. Those that are left share the time that is left.
    public mutating func tick(clients: Int, now: Instant) -> Int {
        guard phase != .open else { return 0 }
        self.clients = clients
        guard now >= pacedUntil else { return 0 }
        // Only a count from after the first refusal proves that nobody is left.
        phase = clients == 0 && refusesClients ? .drained : .closing
        defer { pacedUntil = now }
        guard now < end else { return clients }
        let share: Double = Double(now.since(pacedUntil).nanoseconds) / Double(end.since(pacedUntil).nanoseconds)
        due = min(Double(clients), due + (Double(clients) - due) * share)
        return Int(due)
    }

    /// Notes how many clients were sent away. The others of the last tick stay due.
    public mutating func noteDismissed(_ count: Int) {
        guard refusesClients else { return }
        dismissed += count
        due = max(0, due - Double(count))
    }

    /// The time until the drain is complete.
    public func timeLeft(now: Instant) -> TimeSpan {
        guard phase != .open else { return .seconds(0) }
        return max(now, clients == 0 ? pacedUntil : end).since(now)
    }
}
