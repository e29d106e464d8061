import RoostCore
import RoostFrames
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// Keeps the sessions of a gateway subscribed with all owners of their mailboxes.
///
/// A change of a link or of the ring only marks the sessions, in place, so that their state always fits the ring. Their
/// subscriptions leave in portions. Events that follow each other closely cause one for each session and owner.
package struct Subscriptions: Sendable {
    /// What a live session learns from an owner's answer, with the pushes that came before it was live.
    package typealias News = (backlog: [BacklogStream], wasLive: Bool, pushes: [GatewayReply.Push])

    /// Sessions whose subscription is not confirmed by all owners.
    private var unconfirmed = DenseTable<GatewayToken, Void>()
    private var sweep = Sweep(portion: 256)
    /// Sessions that must subscribe again after a change of a link or of the ring.
    private var renewals = PortionQueue<GatewayToken>(portion: 128)

    package init() {}

    /// When to call `takeDue` and `sendRenewals` next.
    var nextDeadline: Instant { min(sweep.nextDeadline, renewals.nextDeadline) }

    /// Whether there is something to tick for.
    package var isBusy: Bool { !unconfirmed.isEmpty }

    package mutating func begin(
        _ token: GatewayToken, of user: Address, _ sessions: inout Sessions, _ view: GatewayView, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let ring = view.ring, case let slot = view.slot(of: user, in: ring) else { return }
        sessions[token]?.subscription = GatewaySession.Subscribed(
            slot: slot, sessionNumber: SessionNumber(startedAt: view.clock.wallTime),
            pusher: view.routes(in: ring).preferredPlace(of: slot), retryAt: now + GatewayMachine.retryInterval,
            deadline: now + GatewayMachine.operationDeadline)
        unconfirmed[token] = ()
        send(token, sessions, view, &actions) { _ in true }
    }

    /// Ends the subscription of a session that is over.
    mutating func end(
        _ token: GatewayToken, _ session: GatewaySession, _ view: GatewayView, into actions: inout [ShardAction]
    ) {
        unconfirmed.removeValue(forKey: token)
        guard let user = session.machine.user, let slot = session.subscription?.slot else { return }
        let kind: ReplicaRequest.Kind = .unsubscribe(user: user, device: session.machine.device, session: token)
        view.sendToOwners(of: slot, kind, into: &actions)
    }

    /// Sends a subscription to the owners at some places.
    private func send(
        _ token: GatewayToken, _ sessions: Sessions, _ view: GatewayView, _ actions: inout [ShardAction],
        where isAsked: (Int) -> Bool
    ) {
        guard let session = sessions[token], let subscribed = session.subscription, let user = session.machine.user,
            let owners = view.ring?.owners(of: subscribed.slot)
        else { return }
        let resume = session.machine.resumePoints.map {
            ReplicaRequest.Subscribe.Point(key: $0.key, released: $0.released)
        }
        for (place, owner) in owners.enumerated() where isAsked(place) {
            let subscribe = ReplicaRequest.Subscribe(
                session: token, sessionNumber: subscribed.sessionNumber, user: user, device: session.machine.device,
                mode: place == subscribed.pusher ? .full : .numbers, window: UInt32(session.machine.window),
                resume: resume, sharesReads: session.privacy.settings.sharesReads, wallTime: view.clock.wallTime,
                tokenMark: session.tokenMark)
            view.send(.subscribe(subscribe), to: owner, of: subscribed.slot, into: &actions)
        }
    }

    // MARK: Answers

    /// A session's subscription, its owners, and the place of one of them.
    private func find(
        _ token: GatewayToken, at owner: NodeID, _ sessions: Sessions, _ view: GatewayView
    ) -> (GatewaySession.Subscribed, Owners, Int)? {
        guard let index = sessions.index(forKey: token), let subscribed = sessions.values[index].subscription,
            let owners = view.ring?.owners(of: subscribed.slot)
        else { return nil }
        return owners.firstIndex(of: owner).map { (subscribed, owners, $0) }
    }

    /// Counts an owner's answer; `nil` while the session is not live.
    package mutating func confirmed(
        _ token: GatewayToken, by owner: NodeID, _ backlog: [BacklogStream], _ sessions: inout Sessions,
        _ view: GatewayView
    ) -> News? {
        guard case (var subscribed, let owners, let place)? = find(token, at: owner, sessions, view) else { return nil }
        defer { sessions[token]?.subscription = subscribed }
        let wasLive: Bool = subscribed.isLive
        subscribed.count(backlog, at: place, of: owners)
        if (0..<owners.count).allSatisfy(subscribed.isTaken) { unconfirmed.removeValue(forKey: token) }
        guard subscribed.isLive else { return nil }
        let merged = exchange(&subscribed.backlog, with: []).sorted { $0.key.device < $1.key.device }
        return (merged, wasLive, exchange(&subscribed.earlyPushes, with: []))
    }

    /// Handles an owner's report of another session of the same device. If the owner had accepted this session before,
    /// a newer one has replaced it. Otherwise the other session is probably older, perhaps of a dead gateway. A session
    /// that has just begun then outbids it, because the latest connection is the one in use.
    /// - Returns: the error that ends the session, if it must end.
    package mutating func superseded(
        _ token: GatewayToken, by owner: NodeID, sessionNumber: SessionNumber, _ sessions: inout Sessions,
        _ view: GatewayView, now: Instant, into actions: inout [ShardAction]
    ) -> ErrorFrame? {
        guard let (subscribed, _, place) = find(token, at: owner, sessions, view),
            sessionNumber >= subscribed.sessionNumber, case let bit = UInt8(1) << UInt8(place)
        else { return nil }
        if subscribed.answered & subscribed.unconfirmed & bit != 0 {
            return .init(.sessionReplaced, "this device opened another connection")
        }
        // The other session may have ended long ago, with a clock that was ahead and a subscription that was delayed.
        // Its end then follows on the same link, so the owner is asked once more. An owner that has not been asked
        // under the new ring yet knows the session from before too.
        if subscribed.isTaken(by: place) || subscribed.isLive && subscribed.unsent & bit != 0 {
            sessions[token]?.subscription?.answered |= bit
            subscribeAgain(token, at: bit, &sessions, view, now, &actions)
            return nil
        }
        // By now the client may have left unnoticed and opened the other session. If it has not, it connects again.
        guard now + GatewayMachine.operationDeadline < subscribed.deadline + GatewayMachine.retryInterval else {
            return .init(.unavailable, "this device may have another connection: connect again")
        }
        sessions[token]?.subscription?.sessionNumber = sessionNumber.next
        send(token, sessions, view, &actions) { _ in true }
        return nil
    }

    /// Handles an owner that uses another version of the slot, or is repairing it.
    mutating func stale(
        _ token: GatewayToken, by owner: NodeID, epoch: Epoch, _ sessions: inout Sessions, _ view: GatewayView,
        now: Instant
    ) {
        // Answers name no version, so a late one to the previous subscription may have been counted for this one.
        if let (subscribed, _, place) = find(token, at: owner, sessions, view), subscribed.isTaken(by: place) {
            unconfirm(token, at: 1 << UInt8(place), &sessions)
        }
        guard let due = sessions[token]?.subscription?.retryAt, let soon = view.retryTime(afterStale: epoch, now: now)
        else { return }
        sessions[token]?.subscription?.retryAt = min(due, soon)
    }

    /// Handles an `elsewhere`. Returns whether it is from an owner of a session's subscription.
    mutating func refused(
        _ token: GatewayToken, by owner: NodeID, _ sessions: inout Sessions, _ view: GatewayView, now: Instant
    ) -> Bool {
        guard let (_, _, place) = find(token, at: owner, sessions, view) else { return false }
        unconfirm(token, at: 1 << UInt8(place), &sessions)
        sessions[token]?.subscription?.retryAt = now + GatewayMachine.retryInterval
        return true
    }

    /// Follows the user to the slot of another region.
    mutating func move(_ token: GatewayToken, to slot: Slot, _ sessions: inout Sessions, _ routes: Routes, now: Instant)
    {
        guard var subscribed = sessions[token]?.subscription, subscribed.slot != slot else { return }
        if subscribed.unsent == 0 { renewals.append(token, now: now) }
        (subscribed.slot, subscribed.hasMoved) = (slot, subscribed.isLive)
        subscribed.restart(routes, now: now)
        sessions[token]?.subscription = subscribed
    }

    // MARK: Retrying

    mutating func tick(now: Instant) { sweep.begin(now: now) }

    /// The sessions to pass to `retry` now.
    mutating func takeDue(now: Instant) -> [GatewayToken] { sweep.take(from: unconfirmed.keys, now: now) }

    /// Asks the silent owners again, if it is time. Returns the error that ends the session after its deadline.
    package mutating func retry(
        _ token: GatewayToken, _ sessions: inout Sessions, _ view: GatewayView, now: Instant,
        into actions: inout [ShardAction]
    ) -> ErrorFrame? {
        guard let index = sessions.index(forKey: token), let subscribed = sessions.values[index].subscription else {
            unconfirmed.removeValue(forKey: token)
            return nil
        }
        guard now >= subscribed.retryAt, subscribed.unsent == 0 else { return nil }
        guard subscribed.isLive || now < subscribed.deadline else {
            return .init(.unavailable, "this node cannot reach your mailbox: connect to another node")
        }
        // An owner that stays away is asked again when its link returns, and occasionally before that.
        let pause = subscribed.isLive ? GatewayMachine.operationDeadline : GatewayMachine.retryInterval
        sessions.values[index].subscription?.retryAt = now + pause
        send(token, sessions, view, &actions) { !subscribed.isTaken(by: $0) }
        return nil
    }

    /// Subscribes a session again at owners that may have forgotten it, and retries until they take it.
    private mutating func subscribeAgain(
        _ token: GatewayToken, at places: UInt8, _ sessions: inout Sessions, _ view: GatewayView, _ now: Instant,
        _ actions: inout [ShardAction]
    ) {
        guard let index = sessions.index(forKey: token), let due = sessions.values[index].subscription?.retryAt
        else { return }
        unconfirm(token, at: places, &sessions)
        let soon = now + GatewayMachine.retryInterval
        sessions.values[index].subscription?.retryAt = due > now ? min(due, soon) : soon
        send(token, sessions, view, &actions) { places & 1 << UInt8($0) != 0 }
    }

    /// Notes that owners may have forgotten the session. The next retry asks them again.
    private mutating func unconfirm(_ token: GatewayToken, at places: UInt8, _ sessions: inout Sessions) {
        sessions[token]?.subscription?.unconfirmed |= places
        unconfirmed[token] = ()
    }

    // MARK: Links and rings

    /// Why sessions subscribe again.
    enum Change {
        /// The owner may never have heard of the sessions.
        case forgotten(by: NodeID)
        /// Another owner must push instead.
        case unreachable(NodeID)
        case ring(after: RingTable)
    }

    /// Marks the subscriptions that a change concerns, and begins to send them.
    mutating func renew(
        _ change: Change, _ sessions: inout Sessions, _ view: GatewayView, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let ring = view.ring, case let routes = view.routes(in: ring) else { return }
        for (index, token) in sessions.keys.enumerated() {
            guard var subscribed = sessions.values[index].subscription.take() else { continue }
            let (isQueued, slot) = (subscribed.unsent != 0, subscribed.slot)
            switch change {
            case .forgotten(let owner):
                if let place = ring.owners(of: slot).firstIndex(of: owner) { subscribed.unsent |= 1 << UInt8(place) }
            case .unreachable(let owner):
                guard ring.owners(of: slot)[subscribed.pusher] == owner else { break }
                let pusher: Int = routes.preferredPlace(of: slot)
                if exchange(&subscribed.pusher, with: pusher) != pusher { subscribed.unsent |= 1 << UInt8(pusher) }
            case .ring(let old):
                if ring.hasChanged(slot, since: old) { subscribed.restart(routes, now: now) }
            }
            if !isQueued, subscribed.unsent != 0 { renewals.append(token, now: now) }
            sessions.values[index].subscription = subscribed
        }
        sendRenewals(&sessions, view, now: now, into: &actions)
    }

    /// Sends the next portion of the marked subscriptions, if it is due.
    mutating func sendRenewals(
        _ sessions: inout Sessions, _ view: GatewayView, now: Instant, into actions: inout [ShardAction]
    ) {
        for token in renewals.take(now: now) {
            guard let index = sessions.index(forKey: token), let unsent = sessions.values[index].subscription?.unsent,
                unsent != 0
            else { continue }
            sessions.values[index].subscription?.unsent = 0
            subscribeAgain(token, at: unsent, &sessions, view, now, &actions)
        }
    }
}
