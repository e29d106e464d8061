/// What forbids the stop of a member, besides the majorities that the ring gives its slots.
struct StopRules {
    private let serving: [OverviewNode]
    private let members: [String]
    private let untold: [OverviewNode]
    private let brokenLinks: [(from: OverviewNode, to: [OverviewNode])]
    private let isAskerCutOff: Bool

    /// `lacking` has the ids of the nodes that should have given their figures, and have not.
    init(_ view: Overview, lacking: Set<String>) {
        // Also one that knows of its removal: the asker's ring may still count on it.
        serving = view.nodes.filter { $0.standing != nil && ($0.state == "serving" || $0.state == "drained") }
        members = view.ring?.members ?? []
        untold = serving.filter { lacking.contains($0.id) }
        brokenLinks = serving.map { [serving] in ($0, $0.unreached(among: serving)) }.filter { !$0.to.isEmpty }
        isAskerCutOff = view.cutOffAsker != nil
    }

    /// Takes a node with the verdict of the ring.
    func judge(_ node: inout OverviewNode) {
        if !node.safeToStop {
            if isAskerCutOff { node.stopReason += ". The node that answers is cut off: ask another, if one runs" }
        } else if node.standing != nil, members.contains(node.name), let reason = refusal(of: node) {
            (node.safeToStop, node.stopReason) = (false, reason)
        }
    }

    private func refusal(of node: OverviewNode) -> String? {
        let others: [OverviewNode] = serving.filter { $0.id != node.id }
        if node.state == "serving", others.allSatisfy({ $0.state == "drained" }), let first = others.map(\.name).min() {
            return "no other node takes clients. First run: roost node undrain \(first)"
        }
        // A damaged copy counts for no majority, and its repair needs the other owners.
        if let other = others.first(where: { $0.slotsQuarantined > 0 }) {
            return "\(other.name) repairs a damaged log, and may need its copies"
        }
        for link in brokenLinks where link.from.id != node.id {
            guard let far = link.to.first(where: { $0.id != node.id }) else { continue }
            return "\(link.from.name) cannot reach \(far.name), so they make no majority together"
        }
        return untold.first { $0.id != node.id }.map {
            "\($0.name) has not said whether it takes clients and reaches the others: ask again"
        }
    }
}
