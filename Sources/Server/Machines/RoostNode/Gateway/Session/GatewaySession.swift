import RoostCore
import RoostFrames
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// A client's session and its subscription with the owners of its mailbox.
package struct GatewaySession: Sendable {
    var machine: SessionMachine
    /// The subscription to the user's mailbox.
    var subscription: Subscribed?
    var privacy = SessionPrivacy()
    /// Identifies the token that the session logged in with, see ``Account/tokenMark(of:)``.
    var tokenMark: UInt64 = 0
    var batches = SessionBatches()

    package init(machine: SessionMachine) { self.machine = machine }

    /// The slot of the user's mailbox, once subscribed. `mutating` avoids a copy of the session for every ack.
    var slot: Slot? { mutating get { subscription?.slot } }

    /// Whether the session takes a push now, or else keeps it until it is live. `mutating` for the same reason.
    mutating func takes(_ push: GatewayReply.Push, _ view: inout GatewayView, into actions: inout [ShardAction]) -> Bool
    {
        guard subscription?.isLive == true else {
            if subscription?.earlyPushes.count ?? 0 < machine.window { subscription?.earlyPushes.append(push) }
            return false
        }
        // A message that only a minority of the old home had can reach the new one after the subscription's backlog.
        guard subscription?.hasMoved == true, let slot, case let stored = machine.storedUpTo(push.key),
            stored >= push.number, let owners = view.ring?.owners(of: slot)
        else { return true }
        repairWatermark(push.key, sender: push.sender, upTo: stored, at: owners, view, into: &actions)
        return true
    }

    /// Tells owners that missed acks how far the device has stored a stream.
    func repairWatermark(
        _ key: StreamKey, sender: Address?, upTo: StreamNumber, at owners: some Sequence<NodeID>, _ view: GatewayView,
        into actions: inout [ShardAction]
    ) {
        guard let user = machine.user, let sender, let ring = view.ring else { return }
        let slot: Slot = subscription?.slot ?? view.slot(of: user, in: ring)
        let ack = ReplicaRequest.Acknowledge(
            user: user, by: .device(machine.device), key: key, sender: sender, upTo: upTo)
        for owner in owners { view.send(.acknowledge(ack), to: owner, of: slot, into: &actions) }
    }

    /// Forgets how far streams are in the slots that have lost a majority, and the backlog if it is in one of them.
    mutating func forgetPlaces(where isLost: (Slot) -> Bool, _ view: GatewayView, in ring: RingTable) {
        machine.forgetPlaces { isLost(view.slot(of: $0, in: ring)) }
        guard let slot, isLost(slot) else { return }
        machine.forgetBacklog()
        subscription?.isLive = false
        subscription?.backlog = []
        subscription?.earlyPushes = []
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
        var backlog: [BacklogStream] = []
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

        /// Counts an owner's answer, and merges its backlog. The longer one gives the order of the streams.
        mutating func count(_ entries: [BacklogStream], at place: Int, of owners: Owners) {
            answered |= 1 << UInt8(place)
            unconfirmed &= ~(1 << UInt8(place))
            isLive = isLive || owners.isQuorum(answered)
            let earlier: [BacklogStream] = exchange(&backlog, with: [])
            var places: [StreamKey: Int] = [:]
            for entry in entries.count > earlier.count ? entries + earlier : earlier + entries {
                guard let index = places[entry.key] else {
                    places[entry.key] = backlog.count
                    backlog.append(entry)
                    continue
                }
                let known: BacklogStream = backlog[index]
                backlog[index] = BacklogStream(
                    key: known.key, sender: known.sender, watermark: max(known.watermark, entry.watermark),
                    top: max(known.top, entry.top))
            }
        }

        /// Whether the owner at this index has accepted the session and, as far as we know, still remembers it.
        func isTaken(by place: Int) -> Bool { answered & ~unconfirmed & 1 << UInt8(place) != 0 }
    }
}

/// The sessions of a gateway.
package typealias Sessions = DenseTable<GatewayToken, GatewaySession>

/// Single fields of a session. The table's subscript would copy all of it.
extension Sessions {
    /// The session's user; `nil` before the login and after the end.
    func user(of token: GatewayToken) -> Address? { index(forKey: token).flatMap { values[$0].machine.user } }

    package func asker(_ token: GatewayToken) -> GatewayCall.Asker? {
        guard let index = index(forKey: token), let user = values[index].machine.user else { return nil }
        return GatewayCall.Asker(session: token, user: user, device: values[index].machine.device)
    }

    func sharesReads(_ token: GatewayToken) -> Bool {
        index(forKey: token).map { values[$0].privacy.settings.sharesReads } ?? false
    }
}

extension SessionMachine {
    /// Takes what a majority of the owners has answered to a fetch. `isOfAll` says that no owner was silent.
    mutating func fetched(
        _ answer: GatewayReply.Fetched, of key: StreamKey, from: StreamNumber, isOfAll: Bool, _ clock: GatewayClock,
        now: Instant, into actions: inout [SessionAction]
    ) {
        let shown = answer.messages.prefix { !clock.isWithheld($0.body, sentAt: $0.sentAt, now: now) }
        let frames = shown.compactMap { message in
            answer.sender.map {
                ServerFrame.Message(
                    from: $0, key: key, number: message.number, content: MessageContent(bytes: message.body),
                    lostFrom: message.lostFrom, sentAt: message.sentAt > 0 ? message.sentAt : clock.wallTime)
            }
        }
        fetched(key, frames, watermark: answer.watermark, now: now, into: &actions)
        if isOfAll && !answer.isDamaged && !answer.continues(at: from) || shown.isEmpty && !answer.messages.isEmpty {
            gapIsUnfillable(key, isFollowed: !shown.isEmpty, into: &actions)
        }
    }
}
