/// A node to be added, as the cluster sees it.
public enum JoiningNode {
    /// The message for a name that none of the known nodes has.
    public static func missing(_ name: String, among nodes: [NodeReport]) -> String {
        let seeds = nodes.filter { $0.state == "serving" }.prefix(3).map(\.address).joined(separator: ",")
        let waiting = nodes.filter { $0.state == "waiting" }.map(\.name)
        let others = waiting.isEmpty ? "No node is waiting." : "Waiting now: \(waiting.joined(separator: ", "))."
        return """
            The cluster does not know a node called \(name). \(others)
            Start it with nodes of this cluster as its seeds: roost node --name \(name) --seeds \(seeds) …
            """
    }
}

extension RingVerb {
    /// The nodes that the change adds.
    public var joiningNodes: [String] {
        switch self {
        case .add(let nodes): nodes
        case .replace(_, let new): [new]
        case .remove, .forget, .acceptLoss, .pause, .resume, .limit, .islands, .abort: []
        }
    }
}
