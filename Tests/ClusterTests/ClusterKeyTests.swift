import Foundation
import RoostConnection
import RoostFrames
import RoostNemesis
import RoostPrograms
import Testing

extension ClusterProcessTests {
    /// `Tests/security` attacks the same ports with other programs.
    @Suite(.serialized) struct ClusterKeys {
        /// Runs `roost key` on the cluster's file, and waits until the nodes have followed. Returns the ids in it.
        @discardableResult private func key(
            _ verb: String, _ id: String..., of cluster: TestCluster
        ) async throws -> [String] {
            let outcome = try await runRoost(["key", verb, "--json", cluster.keyFile.path] + id)
            try #require(outcome.code == 0, "\(outcome.printed)")
            let printed = Data(outcome.printed.utf8)
            let ids = try #require(JSONDecoder().decode([String: [String]].self, from: printed)["keys"])
            try await wait(for: "keys \(ids)") { try await cluster.status().allSatisfy { $0.clusterKeys == ids } }
            return ids
        }

        @Test func `the cluster key is replaced while people talk`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[2])
                await alice.startCounting(to: bob)

                let ids = try await key("add", of: cluster)
                try await key("use", ids[1], of: cluster)
                try await wait(for: "the status to show the new key as active") {
                    try await cluster[1].operate(["status"]).contains("\(ids[1]): active on n1, n2 and n3.")
                }
                #expect(try await key("remove", ids[0], of: cluster) == [ids[1]])
                for node in cluster.nodes {
                    try await wait(for: "both links of \(node.name) to connect again") {
                        try node.logText().ranges(of: "link up").count >= 4
                    }
                }
                // This process has never had the old key.
                try await cluster[3].kill()
                try await cluster[3].start()
                try await cluster.ready(cluster.nodes)

                try await alice.sends(more: 1)
                let texts = await alice.stopCounting()
                try await bob.hear(texts.count)
                #expect(await bob.received == texts)
            }
        }
    }
}
