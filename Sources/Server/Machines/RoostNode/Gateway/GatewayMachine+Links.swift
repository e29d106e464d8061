import RoostCore
import RoostRegions
import RoostRing
import RoostServerCore

/// How a gateway reacts to links that break and return.
///
/// An event only marks the sessions, in place, so that their state always fits the ring. Their subscriptions leave in
/// portions. Events that follow each other closely cause one subscription for each session and owner.
extension GatewayMachine {
    /// Handles a restored link: earlier messages to the node may be lost, and it may have forgotten the sessions.
    mutating func nodeReachable(_ owner: NodeID, now: Instant, into actions: inout [ShardAction]) {
        unreachable.remove(owner)
        homes.searches.endPauses()
        resubscribe(at: owner, now: now, into: &actions)
        resendReceipts(to: owner, now: now, into: &actions)
        retellIdentities(to: owner, into: &actions)
        stepCalls(now: now, into: &actions) { calls, output in
            calls.reachable(owner, hasLostRequests: true, now: now, into: &output)
        }
    }

    /// Handles a broken link: another owner pushes instead.
    mutating func nodeUnreachable(_ owner: NodeID, now: Instant, into actions: inout [ShardAction]) {
        unreachable.insert(owner)
        guard let ring else { return }
        let routes = routes(in: ring)
        renewSubscriptions(now: now, into: &actions) { subscribed in
            guard ring.owners(of: subscribed.slot)[subscribed.pusher] == owner else { return }
            let pusher = routes.preferredPlace(of: subscribed.slot)
            guard pusher != subscribed.pusher else { return }
            subscribed.pusher = pusher
            subscribed.unsent |= 1 << UInt8(pusher)
        }
    }

    /// Subscribes all sessions with this owner again, as if it had never heard of them.
    mutating func resubscribe(at owner: NodeID, now: Instant, into actions: inout [ShardAction]) {
        guard let ring else { return }
        renewSubscriptions(now: now, into: &actions) { subscribed in
            guard let place = ring.owners(of: subscribed.slot).firstIndex(of: owner) else { return }
            subscribed.unsent |= 1 << UInt8(place)
        }
    }

    /// Lets `mark` add to the `unsent` owners of each subscription, and begins to send.
    mutating func renewSubscriptions(
        now: Instant, into actions: inout [ShardAction], mark: (inout GatewaySession.Subscribed) -> Void
    ) {
        for (index, token) in sessions.keys.enumerated() {
            guard var subscribed = sessions.values[index].subscription.take() else { continue }
            let isQueued = subscribed.unsent != 0
            mark(&subscribed)
            if !isQueued, subscribed.unsent != 0 { renewals.append(token, now: now) }
            sessions.values[index].subscription = subscribed
        }
        sendRenewals(now: now, into: &actions)
    }

    /// Sends the next portion of the marked subscriptions, if it is due.
    mutating func sendRenewals(now: Instant, into actions: inout [ShardAction]) {
        for token in renewals.take(now: now) {
            guard let index = sessions.index(forKey: token), let unsent = sessions.values[index].subscription?.unsent
            else { continue }
            sessions.values[index].subscription?.unsent = 0
            for place in 0..<unsent.bitWidth where unsent & 1 << UInt8(place) != 0 {
                subscribeAgain(token, at: place, now: now, into: &actions)
            }
        }
    }
}
