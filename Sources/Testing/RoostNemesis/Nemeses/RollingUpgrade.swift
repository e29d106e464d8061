import Foundation
import RoostPrograms

/// Restarts one node after another as the next release, then as the old one, then as the next one again, and raises
/// the cluster's version for good. The next release is the same program, which claims one more version.
struct RollingUpgrade: Nemesis {
    private struct Status: Decodable {
        let clusterVersion: Int
        let canFinalizeTo: Int?
    }

    let name = "rolling upgrade"

    mutating func inject(_ context: NemesisContext) async throws -> String {
        let first = context.cluster.nodes[0]
        let old = first.pretendedVersions
        let version = try await status(at: first).clusterVersion
        let new = "\(version),\(version + 1)"
        for release in [new, old, new] {
            for node in context.cluster.nodes {
                try await restart(node, as: release, context)
                let areAllNew = context.cluster.nodes.allSatisfy { $0.pretendedVersions == new }
                let seen = try await status(at: first)
                if seen.clusterVersion != version || seen.canFinalizeTo != nil && !areAllNew {
                    context.violated("\(name): \(seen) after the restart of \(node.name)")
                }
            }
        }
        try await wait(for: "all nodes to offer the new version") {
            try await status(at: first).canFinalizeTo != nil
        }
        _ = try await first.operate(["upgrade", "finalize", "--yes"])
        for node in context.cluster.nodes {
            try await wait(for: "\(node.name) to adopt the new version") {
                try await status(at: node).clusterVersion == version + 1
            }
        }
        return "version \(version) to \(version + 1), after one way back"
    }

    /// Follows the steps that the operations page gives.
    private func restart(_ node: ClusterNode, as release: String?, _ context: NemesisContext) async throws {
        try await wait(for: "\(node.name) to be safe to stop") {
            try await Command.finish(node.operation(["node", "safe-to-stop", node.name])).code == 0
        }
        let code = try await node.stop()
        if code != 0 { context.violated("\(node.name) ended with \(code) after SIGTERM:\n\(try node.logTail())") }
        node.pretendedVersions = release
        try await node.launch()
        try await node.ready()
        try await context.last(0.3...0.6)
    }

    private func status(at node: ClusterNode) async throws -> Status {
        let text = try await node.operate(["upgrade", "status", "--json"])
        return try JSONDecoder().decode(Status.self, from: Data(text.utf8))
    }
}
