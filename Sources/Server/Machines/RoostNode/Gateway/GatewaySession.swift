import RoostCore
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// A client's session and its subscription with the owners of its mailbox.
struct GatewaySession: Sendable {
    var machine: SessionMachine
    /// The subscription to the user's mailbox.
    var subscription: Subscribed?
    var privacy = SessionPrivacy()
    /// Identifies the token that the session logged in with, see ``Account/tokenMark(of:)``.
    var tokenMark: UInt64 = 0
    /// Whether the account has other devices, which get a copy of each message sent here.
    var hasOtherDevices = false
    /// How far each stream has been copied to the other devices, for the streams that the session has asked about.
    var copiedUpTo: [OutboundKey: StreamNumber] = [:]
    /// How many mailboxes still have to store a stream's current batch, if it goes to more than one.
    var mailboxesLeft: [OutboundKey: Int] = [:]
    /// For each group with an open stream, the version of the member list that contained the user.
    var listVersions: [Address: GroupVersion] = [:]

    /// The slot of the user's mailbox, once subscribed. `mutating` avoids a copy of the session for every ack.
    var slot: Slot? { mutating get { subscription?.slot } }

    /// Whether the session has its backlog. `mutating` avoids a copy of the session for every message.
    var isLive: Bool { mutating get { subscription?.isLive == true } }

    /// `mutating` for the same reason.
    var hasMoved: Bool { mutating get { subscription?.hasMoved == true } }

    mutating func keepEarly(_ push: GatewayReply.Push) {
        if subscription?.earlyPushes.count ?? 0 < machine.window { subscription?.earlyPushes.append(push) }
    }

    /// The state of a session's subscription.
    struct Subscribed: Sendable {
        var slot: Slot
        /// Orders the sessions of one device: the highest number wins.
        var sessionNumber: SessionNumber
        /// The index of the owner that pushes whole messages.
        var pusher: Int
        /// Owners that have answered, one bit each. Reset with each new version of the slot.
        var answered: UInt8 = 0
        /// Owners that have answered but may have forgotten the session since, one bit each.
        var unconfirmed: UInt8 = 0
        /// Owners that get the subscription again when the session has its turn, one bit each.
        var unsent: UInt8 = 0
        /// Whether a majority of owners has answered. From then on the session has its backlog and keeps it.
        var isLive = false
        /// Whether the user has moved to another region during the session. The fence may have dropped acks.
        var hasMoved: Bool = false
        /// The merged backlogs from the owners, until the session is live.
        var backlog: [StreamKey: SessionMachine.BacklogStream] = [:]
        /// Pushes from before the session was live, at most a window. This node's own log is often faster than the
        /// answers of other owners.
        var earlyPushes: [GatewayReply.Push] = []
        /// When to ask owners again that have not answered.
        var retryAt: Instant
        /// When to give up if no majority has answered.
        var deadline: Instant

        /// Forgets all answers, because the slot has other owners.
        mutating func restart(_ routes: Routes, now: Instant) {
            (answered, unconfirmed) = (0, 0)
            unsent = ~(UInt8.max << routes.ring.owners(of: slot).count)
            pusher = routes.preferredPlace(of: slot)
            retryAt = now + GatewayMachine.retryInterval
            deadline = now + GatewayMachine.operationDeadline
        }

        /// Whether the owner at this index has accepted the session and, as far as we know, still remembers it.
        func isTaken(by place: Int) -> Bool { answered & ~unconfirmed & 1 << UInt8(place) != 0 }
    }
}

/// The sessions of a gateway.
typealias Sessions = DenseTable<GatewayToken, GatewaySession>

/// Single fields of a session. The table's subscript would copy all of it.
extension Sessions {
    /// The session's user; `nil` before the login and after the end.
    func user(of token: GatewayToken) -> Address? { index(forKey: token).flatMap { values[$0].machine.user } }

    func asker(_ token: GatewayToken) -> GatewayCall.Asker? {
        guard let index = index(forKey: token), let user = values[index].machine.user else { return nil }
        return GatewayCall.Asker(session: token, user: user, device: values[index].machine.device)
    }

    func sharesReads(_ token: GatewayToken) -> Bool {
        index(forKey: token).map { values[$0].privacy.settings.sharesReads } ?? false
    }
}
