import RoostCore
import RoostMessages
import RoostRing

/// Tells all gateways of a new identity, so that they answer `STALE_KEYS` on streams that are in use.
///
/// The node that makes the change tells them before it answers. The person's owners tell them too, because that node
/// may die, or may not reach a gateway that the owners reach.
package struct IdentityNotices: Sendable {
    /// A new identity that some gateways have not confirmed.
    private struct Notice: Sendable {
        let token: GatewayToken
        let user: Address
        /// The nodes that have not confirmed, each with its shards that have.
        var waiting: [NodeID: Set<Int>]
        /// The answer to the change, which waits for the reachable nodes.
        var answer: ShardAction?
        let deadline: Instant
    }

    /// How long the answer to a change waits for a silent node.
    private static let deadline = TimeSpan.seconds(2)
    /// How many notices wait for nodes that are out of reach. Beyond that the oldest is dropped.
    private static let noticesMax = 1024

    /// Oldest first.
    private var notices: [Notice] = []
    /// Whether a notice holds back an answer.
    package private(set) var holdsAnswers: Bool = false

    package init() {}

    /// Tells all nodes, and gives the answer once they know.
    package mutating func tell(
        of user: Address, answer: ShardAction?, _ view: inout GatewayView, now: Instant,
        into actions: inout [ShardAction]
    ) {
        let all: [NodeID] = view.ring.map { $0.members.map(\.id) + $0.foreignNodes } ?? []
        let (nodes, token) = (all.filter { view.offers(.identities, $0) }, view.newToken())
        for node in nodes { actions.append(.send(node, .identity(.begun(user, token)))) }
        if notices.count >= Self.noticesMax, let old = notices.removeFirst().answer { actions.append(old) }
        let waiting: [NodeID: Set<Int>] = Dictionary(nodes.map { ($0, []) }) { first, _ in first }
        notices.append(
            Notice(token: token, user: user, waiting: waiting, answer: answer, deadline: now + Self.deadline))
        finish(view, now: now, into: &actions)
    }

    /// Counts the confirmation of one of a node's shards.
    package mutating func heard(
        _ token: GatewayToken, by node: NodeID, shard: Int, of count: Int, _ view: GatewayView, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let index = notices.firstIndex(where: { $0.token == token }),
            let shards = notices[index].waiting[node]?.union([shard])
        else { return }
        notices[index].waiting[node] = shards.count < count ? shards : nil
        finish(view, now: now, into: &actions)
    }

    /// Repeats the notices that a node may have missed while its link was down.
    package mutating func retell(_ node: NodeID, _ view: GatewayView, into actions: inout [ShardAction]) {
        for (index, notice) in notices.enumerated() where notice.waiting[node] != nil {
            if view.offers(.identities, node) {
                actions.append(.send(node, .identity(.begun(notice.user, notice.token))))
            } else {
                notices[index].waiting[node] = nil
            }
        }
    }

    /// Gives the answers that need not wait any longer, and forgets the notices that all nodes have.
    package mutating func finish(_ view: GatewayView, now: Instant, into actions: inout [ShardAction]) {
        for index in notices.indices {
            guard let answer = notices[index].answer,
                now >= notices[index].deadline || view.unreachable.isSuperset(of: notices[index].waiting.keys)
            else { continue }
            actions.append(answer)
            notices[index].answer = nil
        }
        notices.removeAll { $0.waiting.isEmpty }
        holdsAnswers = notices.contains { $0.answer != nil }
    }
}
