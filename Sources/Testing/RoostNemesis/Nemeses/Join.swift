import RoostCore

/// Starts a node and adds it to the ring under load. In one variant another node is killed meanwhile.
struct Join: Nemesis {
    var killsAnother: Bool = false

    var name: String { killsAnother ? "join, and kill -9 of another" : "join of a node" }

    mutating func inject(_ context: NemesisContext) async throws -> String {
        let cluster = context.cluster
        let asked = cluster.nodes[0]
        let node = try await cluster.addNode()
        try await node.start()
        let command = asked.operation(["add", node.name, "--yes"])
        var detail = node.name
        let adding = Task { try await Command.run(command) }
        if killsAnother {
            try await context.last(0.2...2)
            let others = cluster.nodes.filter { $0 !== asked && $0 !== node }
            let other = others[context.random.below(others.count)]
            try await other.kill()
            detail += ", kill -9 of \(other.name)"
            try await context.last(1...4)
            try await other.launch()
            try await other.ready()
        }
        _ = try await adding.value
        node.isMember = true
        try await node.ready()
        try await context.workload.setNodes(cluster.addresses)
        return detail
    }
}
