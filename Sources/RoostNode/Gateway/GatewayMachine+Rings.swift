import OrderedCollections
import RoostConsensus
import RoostCore
import RoostRing
import RoostSession

/// How operations react to a new ring. Those on changed slots restart under the new version with new tokens, so that
/// answers from an older version never count towards the new majority.
extension GatewayMachine {
    mutating func adopt(_ ring: RingTable, now: Instant, into actions: inout [ShardAction]) {
        let old = self.ring
        self.ring = ring
        isAlone = ring.members.count == 1
        // Behind a load balancer, all nodes share one address.
        let addresses = ring.members.filter { $0.standing != .leaving }.map(\.clientAddress)
        clientAddresses = Array(OrderedSet(addresses))
        // First ring: send the expiry notices that the log replay found.
        guard let old else { return resendReceipts(where: { _ in true }, into: &actions) }
        func hasChanged(_ slot: Slot) -> Bool { old.version(of: slot) != ring.version(of: slot) }
        func hasLostMajority(_ slot: Slot) -> Bool { old.lossVersion(of: slot) != ring.lossVersion(of: slot) }
        forgetPlaces(where: hasLostMajority, ring, now: now, into: &actions)
        restart(\.replications, where: hasChanged, ring, now: now, into: &actions)
        restart(\.questions, where: hasChanged, ring, now: now, into: &actions)
        restart(\.fetches, where: hasChanged, ring, now: now, into: &actions)
        restart(\.mailboxOperations, where: hasChanged, ring, now: now, into: &actions)
        restartRegisters(where: hasChanged, ring, now: now, into: &actions)
        resubscribe(where: hasChanged, ring, now: now, into: &actions)
        resendReceipts(where: hasChanged, into: &actions)
        rehomeInterests(where: hasChanged, ring, now: now, into: &actions)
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
        guard ring.slotCount.slots.contains(where: hasLostMajority) else { return }
        for token in Array(replications.keys) {
            guard let operation = replications[token], hasLostMajority(operation.request.slot) else { continue }
            replications.removeValue(forKey: token)
            failed(
                operation.key, session: operation.session, now: now,
                "the recipient's nodes were lost: resend the message as a retry", into: &actions)
        }
        for token in sessions.keys.sorted() {
            guard let index = sessions.index(forKey: token) else { continue }
            sessions.values[index].machine.forgetPlaces { hasLostMajority(ring.slot(of: $0)) }
            guard let slot = sessions.values[index].subscription?.slot, hasLostMajority(slot) else { continue }
            sessions.values[index].machine.forgetBacklog()
            sessions.values[index].subscription?.isLive = false
            sessions.values[index].subscription?.backlog = [:]
        }
    }

    private mutating func restart<Operation: OwnerOperation>(
        _ operations: WritableKeyPath<GatewayMachine, DenseTable<GatewayToken, Operation>>,
        where hasChanged: (Slot) -> Bool, _ ring: RingTable, now: Instant, into actions: inout [ShardAction]
    ) {
        for token in Array(self[keyPath: operations].keys) {
            guard var operation = self[keyPath: operations][token], hasChanged(operation.request.slot) else { continue }
            self[keyPath: operations].removeValue(forKey: token)
            let fresh = newToken()
            operation.begin(again: fresh, under: ring, retryAt: now + GatewayMachine.retryInterval)
            self[keyPath: operations][fresh] = operation
            for owner in operation.owners { actions.append(.send(owner, .request(operation.request))) }
        }
    }

    private mutating func resubscribe(
        where hasChanged: (Slot) -> Bool, _ ring: RingTable, now: Instant, into actions: inout [ShardAction]
    ) {
        for token in sessions.keys.sorted() {
            guard let index = sessions.index(forKey: token), let subscribed = sessions.values[index].subscription,
                hasChanged(subscribed.slot)
            else { continue }
            sessions.values[index].subscription?.answered = 0
            sessions.values[index].subscription?.unconfirmed = 0
            let pusher = choosePusher(subscribed.slot, in: ring)
            sessions.values[index].subscription?.pusher = pusher
            sessions.values[index].subscription?.retryAt = now + GatewayMachine.retryInterval
            sessions.values[index].subscription?.deadline = now + GatewayMachine.operationDeadline
            unsubscribedSessions.append(token)
            for owner in ring.owners(of: subscribed.slot) { sendSubscribe(token, to: owner, into: &actions) }
        }
    }

    /// Handles an owner that uses another version of the slot. If this node's ring is newer, the owner will have it in
    /// a moment, so the retry comes soon. If it is older, the operation restarts when the newer ring arrives.
    mutating func stale(_ token: GatewayToken, epoch: Epoch, now: Instant) {
        guard let ring, epoch < ring.epoch else { return }
        let soon = now + GatewayMachine.staleRetryInterval
        if let time = replications[token]?.retryAt { replications[token]?.retryAt = min(time, soon) }
        if let time = questions[token]?.retryAt { questions[token]?.retryAt = min(time, soon) }
        if let time = mailboxOperations[token]?.retryAt {
            mailboxOperations[token]?.retryAt = min(time, soon)
        }
        if let time = sessions[token]?.subscription?.retryAt {
            sessions[token]?.subscription?.retryAt = min(time, soon)
        }
    }
}
