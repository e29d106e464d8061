/// SIGTERM: the node stops in an orderly way and is started again.
struct StopNode: Nemesis {
    private var victim: ClusterNode?

    let name = "graceful stop of a node"

    mutating func inject(_ context: NemesisContext) async throws -> String {
        let node = context.randomNode()
        victim = node
        let code = try await node.stop()
        if code != 0 {
            context.violated(
                "\(node.name) ended with \(code) after SIGTERM; the end of its log:\n\(try node.logTail())")
        }
        try await context.last(1...4)
        return node.name
    }

    mutating func heal(_ context: NemesisContext) async throws {
        guard let victim else { return }
        try await victim.launch()
        try await victim.ready()
    }
}
