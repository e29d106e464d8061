import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing
import RoostSession

/// Tells all gateways of a new identity, so that they answer `STALE_KEYS` on streams that are in use.
///
/// The node that makes the change tells them before it answers. The person's owners tell them too, because that node
/// may die, or may not reach a gateway that the owners reach.
extension GatewayMachine {
    /// A new identity that some gateways have not confirmed.
    struct IdentityNotice: Sendable {
        let token: GatewayToken
        let user: Address
        /// The nodes that have not confirmed, each with its shards that have.
        var waiting: [NodeID: Set<Int>]
        /// The answer to the change, which waits for the reachable nodes.
        var answer: ShardAction?
        let deadline: Instant
    }

    /// How long the answer to a change waits for a silent node.
    private static let identityDeadline = TimeSpan.seconds(2)
    /// How many notices wait for nodes that are out of reach. Beyond that the oldest is dropped.
    private static let identityNoticesMax = 1024

    /// Answers the shell's request for a new identity, once all gateways know of it.
    mutating func identityChanged(
        of user: Address, _ answer: RegisterAnswer, token: UInt64, now: Instant, into actions: inout [ShardAction]
    ) {
        let action = ShardAction.registerAnswer(token: token, answer)
        switch answer {
        case .value, .outcomeUnknown: tellIdentity(of: user, answer: action, now: now, into: &actions)
        case .refused, .unavailable: actions.append(action)
        }
    }

    mutating func tellIdentity(of user: Address, answer: ShardAction?, now: Instant, into actions: inout [ShardAction])
    {
        let nodes = (ring.map { $0.members.map(\.id) + $0.foreignNodes } ?? []).filter { offers(.identities, $0) }
        let token = newToken()
        for node in nodes { actions.append(.send(node, .identity(.begun(user, token)))) }
        if identityNotices.count >= GatewayMachine.identityNoticesMax, let old = identityNotices.removeFirst().answer {
            actions.append(old)
        }
        identityNotices.append(
            IdentityNotice(
                token: token, user: user, waiting: Dictionary(nodes.map { ($0, []) }) { first, _ in first },
                answer: answer, deadline: now + GatewayMachine.identityDeadline))
        finishIdentityNotices(now: now, into: &actions)
    }

    mutating func identityBegun(of user: Address) { identities.note(user) }

    /// Counts the confirmation of one of a node's shards.
    mutating func identityHeard(
        _ token: GatewayToken, by node: NodeID, shard: Int, of count: Int, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let index = identityNotices.firstIndex(where: { $0.token == token }),
            let shards = identityNotices[index].waiting[node]?.union([shard])
        else { return }
        identityNotices[index].waiting[node] = shards.count < count ? shards : nil
        finishIdentityNotices(now: now, into: &actions)
    }

    /// Repeats the notices that a node may have missed while its link was down.
    mutating func retellIdentities(to node: NodeID, into actions: inout [ShardAction]) {
        for index in identityNotices.indices where identityNotices[index].waiting[node] != nil {
            guard offers(.identities, node) else {
                identityNotices[index].waiting[node] = nil
                continue
            }
            actions.append(.send(node, .identity(.begun(identityNotices[index].user, identityNotices[index].token))))
        }
    }

    /// Gives the answers that need not wait any longer, and forgets the notices that all nodes have.
    mutating func finishIdentityNotices(now: Instant, into actions: inout [ShardAction]) {
        identityAnswers = 0
        for index in identityNotices.indices {
            let notice = identityNotices[index]
            guard let answer = notice.answer else { continue }
            guard now >= notice.deadline || notice.waiting.keys.allSatisfy({ unreachable.contains($0) }) else {
                identityAnswers += 1
                continue
            }
            actions.append(answer)
            identityNotices[index].answer = nil
        }
        identityNotices.removeAll { $0.waiting.isEmpty }
    }
}
