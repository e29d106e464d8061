import DequeModule
import RoostCore
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// Tells owners when devices were last active: when a session begins, every minute, and when it ends.
package struct LastSeenReporter: Sendable {
    /// New sessions, which are not reported yet.
    private var fresh: Deque<GatewayToken> = []
    /// All other sessions and when to report them again. The interval is constant, so the first entry is always the
    /// next.
    private var later: Deque<(session: GatewayToken, at: Instant)> = []
    /// The wall clock when the monotonic clock was zero, milliseconds since 1970.
    private var wallOrigin: UInt64 = 0
    /// When to call `report` next.
    private(set) var nextDeadline = Instant.distantFuture

    package init() {}

    mutating func setClock(_ wallTime: WallTime, now: Instant) {
        wallOrigin = wallTime.milliseconds &- now.nanoseconds / 1_000_000
    }

    package mutating func add(_ session: GatewayToken) { fresh.append(session) }

    /// Starts on the sessions that are due.
    package mutating func begin(now: Instant) { nextDeadline = now }

    /// Reports the next portion of them.
    package mutating func report(
        _ sessions: Sessions, in ring: RingTable?, now: Instant, into actions: inout [ShardAction]
    ) {
        guard now >= nextDeadline else { return }
        var due = Array(fresh.prefix(LastSeen.portion))
        fresh.removeFirst(due.count)
        while due.count < LastSeen.portion, let next = later.first, next.at <= now {
            due.append(later.removeFirst().session)
        }
        nextDeadline = due.count == LastSeen.portion ? now + Sweep.pause : .distantFuture
        var open: [GatewaySession] = []
        for token in due {
            guard let session = sessions[token], session.machine.isAuthenticated else { continue }
            later.append((token, now + LastSeen.logInterval))
            open.append(session)
        }
        report(open, in: ring, into: &actions)
    }

    /// Reports at most `LastSeen.portion` sessions, which fit into one message for each slot.
    func report(_ sessions: [GatewaySession], in ring: RingTable?, into actions: inout [ShardAction]) {
        guard let ring else { return }
        var bySlot: [Slot: [PresenceMessage.Seen]] = [:]
        for session in sessions {
            guard let user = session.machine.user, let slot = session.subscription?.slot else { continue }
            let time = WallTime(clamping: wallOrigin &+ session.machine.lastReceivedAt.nanoseconds / 1_000_000)
            bySlot[slot, default: []].append(.init(user: user, at: time))
        }
        for (slot, seen) in bySlot.sorted(by: { $0.key < $1.key }) {
            let message = PresenceMessage.seen(slot: slot, version: ring.version(of: slot), seen)
            for owner in ring.owners(of: slot) { actions.append(.send(owner, .presence(message))) }
        }
    }
}
