/// Why a node refused to change the ring, and what to do next.
extension RingVerb {
    /// The text of the node's error, and which command to run next. Suggested commands end with `suffix`.
    public func refusal(code: String, text: String, suffix: String) -> String {
        let what = text.hasSuffix(".") ? text : text + "."
        return advice(after: code, suffix: suffix).map { "\(what)\n\($0)" } ?? what
    }

    private func advice(after code: String, suffix: String) -> String? {
        switch code {
        case "NO_RING": "This node is still waiting. Ask a member of the cluster: --node NAME"
        case "NO_SUCH_NODE": "To list all nodes: roost status\(suffix)"
        case "ALREADY_MEMBER": "To see whether its data has arrived: roost rebalance\(suffix)"
        case "ALREADY_LEAVING":
            "To see the progress: roost rebalance\(suffix). To keep the node: roost add \(subject)\(suffix)"
        case "NAME_TAKEN":
            "Start the new node with another --name. If that member has lost its disk: roost replace \(newcomer) \(newcomer)\(suffix)"
        case "NODE_DEAD":
            joiningNodes.isEmpty
                ? "Start it again. If its disk is gone for good: roost forget \(subject)\(suffix)"
                : "Start it, then run this command again."
        case "NODE_ALIVE": "To move its data away and remove it: roost remove \(subject)\(suffix)"
        case "OTHER_CLUSTER", "WAS_REMOVED": "Start it with an empty data directory, then run this command again."
        case "WOULD_BE_EMPTY":
            "Add another node first: roost add NODE\(suffix). To keep the leaving nodes: roost rebalance abort\(suffix)"
        case "NOTHING_LOST":
            "Every slot still has a majority. To remove the node without loss: roost forget \(subject)\(suffix)"
        case "NOTHING_TO_ABORT": "To stop a division into islands: roost rebalance islands 1\(suffix)"
        case "TOO_MANY_CHANGES": "Run this command again in a few seconds."
        case "UNAVAILABLE":
            "Run this command again when roost status\(suffix) shows that the voters serve."
        case "OUTCOME_UNKNOWN":
            "The change may or may not have been decided. To check: roost status\(suffix). A majority of the voters must be up."
        default: nil
        }
    }

    private var newcomer: String { joiningNodes.count == 1 ? joiningNodes[0] : "NAME" }

    private var subject: String {
        switch self {
        case .add(let nodes) where nodes.count == 1: nodes[0]
        case .remove(let node), .forget(let node), .replace(let node, _): node
        case .acceptLoss(let nodes): nodes.first ?? "NODE"
        case .add, .pause, .resume, .limit, .islands, .abort: "NODE"
        }
    }
}
