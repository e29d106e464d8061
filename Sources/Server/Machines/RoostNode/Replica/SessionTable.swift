import RoostCore
import RoostMessages
import RoostServerCore

/// Identifies a gateway's session among all nodes.
package struct SessionName: Hashable, Comparable, Sendable {
    let node: NodeID
    package let session: GatewayToken

    package static func < (left: SessionName, right: SessionName) -> Bool {
        (left.node, left.session) < (right.node, right.session)
    }
}

/// The mailbox that each gateway session is subscribed to.
package struct SessionTable: Sendable {
    private var users = DenseTable<SessionName, Address>()
    /// Sessions of nodes that have restarted.
    private var ended = PortionQueue<SessionName>(portion: 512)
    /// A portion fits into one message.
    private var auditSweep = Sweep(portion: Limits.presenceBatchMax)

    package init() {}

    package var count: Int { users.count }

    var nextDeadline: Instant { min(ended.nextDeadline, auditSweep.nextDeadline) }

    mutating func add(_ name: SessionName, of user: Address) { users[name] = user }

    @discardableResult
    mutating func remove(_ name: SessionName) -> Address? { users.removeValue(forKey: name) }

    func users(on node: NodeID) -> [Address] { users.elements.compactMap { $0.node == node ? $1 : nil }.sorted() }

    package mutating func end(on node: NodeID, now: Instant) {
        for name in users.keys where name.node == node { ended.append(name, now: now) }
    }

    /// The next portion of the sessions that have ended with their node.
    package mutating func takeEnded(now: Instant) -> [SessionName] { Array(ended.take(now: now)) }

    mutating func beginAudit(now: Instant) { auditSweep.begin(now: now) }

    /// Asks the gateways whether the next portion of their sessions still exists, because the message that ended one
    /// may have been lost or refused.
    mutating func audit(_ accounts: AccountTable, now: Instant, into actions: inout [ShardAction]) {
        var calls: [SessionName: [PresenceMessage.AuditedSession]] = [:]
        for name in auditSweep.take(from: users.keys, now: now) {
            guard let user = users[name], let index = accounts.index(of: user) else { continue }
            let slot = accounts[index].slot
            let shard = SessionName(node: name.node, session: .shard(name.session.shard))
            calls[shard, default: []].append(.init(slot: slot, session: name.session))
        }
        for shard in calls.keys.sorted() {
            let sessions = (calls[shard] ?? []).sorted { $0.session < $1.session }
            actions.append(.send(shard.node, .presence(.sessionAudit(shard.session, sessions))))
        }
    }
}
