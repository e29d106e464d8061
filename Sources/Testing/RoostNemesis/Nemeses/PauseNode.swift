import Foundation

/// SIGSTOP, and SIGCONT after a while: a node that exists but does nothing, and then continues as if no time had
/// passed.
struct PauseNode: Nemesis {
    private var victim: ClusterNode?

    let name = "pause of a node"

    mutating func inject(_ context: NemesisContext) async throws -> String {
        let node = context.randomNode()
        victim = node
        node.signal(SIGSTOP)
        try await context.last(1...15)
        return node.name
    }

    mutating func heal(_ context: NemesisContext) async throws {
        victim?.signal(SIGCONT)
    }
}
