import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// How operations react to a new ring. Those on changed slots restart under the new version with new tokens, so that
/// answers from an older version never count towards the new majority.
extension GatewayMachine {
    mutating func adopt(_ ring: RingTable, now: Instant, into actions: inout [ShardAction]) {
        let old = self.ring
        self.ring = ring
        watchers.adopt(ring)
        adoptRegions(of: ring, after: old)
        isAlone = ring.members.count == 1
        // Behind a load balancer, all nodes share one address.
        let addresses = ring.members.filter { $0.standing != .leaving }.map(\.clientAddress)
        clientAddresses = Array(OrderedSet(addresses))
        guard let old else {
            stepCalls(now: now, into: &actions) { calls, output in calls.adopt(ring, now: now, into: &output) }
            // The log replay may have found expired messages.
            return resendReceipts(where: { _ in true }, now: now, into: &actions)
        }
        func hasChanged(_ slot: Slot) -> Bool { !old.contains(slot) || old.version(of: slot) != ring.version(of: slot) }
        func hasLostMajority(_ slot: Slot) -> Bool {
            old.contains(slot) && old.lossVersion(of: slot) != ring.lossVersion(of: slot)
        }
        renewWelcomes(after: old, in: ring, now: now, into: &actions)
        forgetPlaces(where: hasLostMajority, ring, now: now, into: &actions)
        stepCalls(now: now, into: &actions) { calls, output in calls.adopt(ring, now: now, into: &output) }
        restartRegisters(where: hasChanged, ring, now: now, into: &actions)
        resubscribe(where: hasChanged, ring, now: now, into: &actions)
        resendReceipts(where: hasChanged, now: now, into: &actions)
    }

    /// Has the clients of a region that has rewound connect again, because only `welcome` tells of the lost time.
    private mutating func renewWelcomes(
        after old: RingTable, in ring: RingTable, now: Instant, into actions: inout [ShardAction]
    ) {
        let known: [Restoration?] = [old.restoration] + old.regionSlots.map(\.restoration)
        let all: [Restoration?] = [ring.restoration] + ring.regionSlots.map(\.restoration)
        let news: [Restoration?] = all.filter { $0?.isRewind == true && !known.contains($0) }
        guard !news.isEmpty else { return }
        // These take the place of those that are being dismissed.
        let tokens: [GatewayToken] = sessions.keys.filter { token in
            !dismissals.isEmpty || sessions.user(of: token).map { news.contains(restoration(of: $0)) } == true
        }
        dismiss(tokens, saying: ("the cluster has lost data: connect again", 2000), now: now, into: &actions)
    }

    /// The node addresses for a client's `welcome`. Each session's list starts at a different address, to spread the
    /// load.
    func nodesToTell(_ session: GatewayToken) -> [String] {
        guard !clientAddresses.isEmpty else { return [] }
        let start = Int(session.rawValue % UInt64(clientAddresses.count))
        return Array((clientAddresses[start...] + clientAddresses[..<start]).prefix(Limits.nodesListedMax))
    }

    /// Resets streams after the loss of a majority of their owners was accepted. Sessions may know positions that no
    /// surviving owner knows. A message above them would wait behind a gap that is never filled. So every stream is
    /// opened again, and every backlog is requested again.
    private mutating func forgetPlaces(
        where hasLostMajority: (Slot) -> Bool, _ ring: RingTable, now: Instant, into actions: inout [ShardAction]
    ) {
        guard ring.allSlots.contains(where: hasLostMajority) else { return }
        let lost = calls.ids { call in
            if case .batch(let batch) = call {
                hasLostMajority(slot(of: batch.request.recipient, in: ring))
            } else {
                false
            }
        }
        for id in lost {
            guard case .batch(let batch) = calls.cancel(id) else { continue }
            let text = "the recipient's nodes were lost: resend the message as a retry"
            failed(batch.key, session: batch.session, now: now, text, into: &actions)
        }
        for index in sessions.values.indices {
            var machine = sessions.values[index].machine
            machine.forgetPlaces { hasLostMajority(self.slot(of: $0, in: ring)) }
            sessions.values[index].machine = machine
            guard let slot = sessions.values[index].subscription?.slot, hasLostMajority(slot) else { continue }
            sessions.values[index].machine.forgetBacklog()
            sessions.values[index].subscription?.isLive = false
            sessions.values[index].subscription?.backlog = [:]
            sessions.values[index].subscription?.earlyPushes = []
        }
    }

    private mutating func resubscribe(
        where hasChanged: (Slot) -> Bool, _ ring: RingTable, now: Instant, into actions: inout [ShardAction]
    ) {
        let routes = routes(in: ring)
        renewSubscriptions(now: now, into: &actions) { subscribed in
            if hasChanged(subscribed.slot) { subscribed.restart(routes, now: now) }
        }
    }

    /// Handles an owner that refused a subscription or a receipt because it uses another version of the slot.
    mutating func stale(_ token: GatewayToken, by owner: NodeID, epoch: Epoch, now: Instant) {
        receiptRefused(token, by: owner)
        guard let ring, let subscribed = sessions[token]?.subscription else { return }
        // Answers name no version, so a late one to the previous subscription may have been counted for this one.
        if let place = ring.owners(of: subscribed.slot).firstIndex(of: owner), subscribed.isTaken(by: place) {
            unconfirm(token, at: place)
        }
        guard let soon = retryTime(afterStale: epoch, now: now) else { return }
        sessions[token]?.subscription?.retryAt = min(subscribed.retryAt, soon)
    }
}
