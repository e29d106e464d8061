import RoostCore

/// Removes a node from the ring under load. The node must stop by itself when it has no data left.
struct Leave: Nemesis {
    let name = "leave of a node"

    private static let pauseSeconds = 10.0

    mutating func inject(_ context: NemesisContext) async throws -> String {
        let cluster = context.cluster
        // Nodes with a small disk stay, because the nemesis of full disks needs them.
        let movable = cluster.nodes.dropFirst(Facilities.smallDisks.count)
        let node = movable[movable.startIndex + context.random.below(movable.count)]
        try await remove(node, context)
        let code = try await node.ended()
        if code != 0 { context.violated("\(node.name) ended with \(code) after it was removed") }
        cluster.removeNode(node)
        try await context.workload.setNodes(cluster.addresses)
        return node.name
    }

    /// A complete cluster has no reason to refuse. If it does, the report says so, and the request is repeated once.
    private func remove(_ node: ClusterNode, _ context: NemesisContext) async throws {
        do {
            _ = try await context.cluster.nodes[0].operate(["remove", node.name, "--yes"])
        } catch {
            context.violated("\(error)")
            try await context.stopRequest.sleep(seconds: Leave.pauseSeconds)
            _ = try await context.cluster.nodes[0].operate(["remove", node.name, "--yes"])
        }
    }
}
