import RoostControl
import RoostCore

/// What a drain would do: the answer of `GET /admin/v1/drain/plan`.
public struct DrainPlan: Codable, Sendable {
    /// The node's name.
    public let node: String
    /// Its connected clients.
    public let clients: Int
    /// The seconds that load balancers get.
    public let noticeS: Int
    /// The seconds over which the clients then leave.
    public let overS: Int
    /// The nodes that can take them.
    public let takers: [String]
    /// The plan in sentences.
    public let lines: [String]
    /// Why the drain needs `force`; `nil` if it does not.
    public let obstacle: String?

    init(_ target: NodeStatus, pace: DrainPace, among statuses: [NodeStatus], drained: Set<NodeID>) {
        let others: [NodeStatus] = statuses.filter { $0.id != target.id && $0.standing != .none }
        let reasons: [String?] = others.map { DrainPlan.hindrance(of: $0, isDrained: drained.contains($0.id)) }
        node = target.name
        clients = target.sessions
        noticeS = pace.noticeS
        overS = pace.overS
        takers = zip(others, reasons).filter { $0.1 == nil }.map { $0.0.name }
        let cause: String = others.isEmpty ? "it is the only one" : reasons.compactMap { $0 }.joined(separator: ", ")
        obstacle = takers.isEmpty ? "no other node can take the clients of \(target.name): \(cause)" : nil
        let count: String = clients == 1 ? "1 client" : "\(clients) clients"
        let names: String = takers.joined(separator: ", ")
        lines = [
            "\(node) says at /readyz that it is not ready, and gives load balancers \(noticeS) s.",
            "Then it sends its \(count) away within \(overS) s. It keeps serving its slots.",
            takers.isEmpty
                ? "No other node takes clients: everybody is offline until the drain ends."
                : "Clients go to \(names). A browser whose address leads only to \(target.name) stays offline.",
        ]
    }

    /// Why a member takes no clients; `nil` if it does.
    private static func hindrance(of member: NodeStatus, isDrained: Bool) -> String? {
        switch member.state {
        case .unreachable: "\(member.name) does not answer"
        case .stopped, .draining: "\(member.name) is stopped"
        case .waiting, .cutOff: "\(member.name) is not ready"
        case .serving where isDrained: "\(member.name) is drained"
        case .serving where member.standing == .leaving: "\(member.name) is leaving"
        case .serving: nil
        }
    }
}
