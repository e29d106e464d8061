import Foundation
import NIOHTTP1
import RoostConnection
import RoostNemesis
import RoostPrograms
import Testing

extension ClusterProcessTests {
    /// This program beside nodes that claim to be older or newer.
    @Suite(.serialized) struct Versions {
        private static let older = ["--pretend-versions", "5,6"]
        private static let newer = ["--pretend-versions", "10,11,unknown-feature"]
        private static let finalize = ["upgrade", "finalize", "--yes", "--json"]

        @Test func `neighbouring versions serve together, and the cluster's version keeps the others out`() async throws
        {
            try await TestCluster.prepare(2) { cluster in
                try await cluster[1].start(adding: Self.older)
                try await cluster[2].start()
                try await cluster.form()
                try await serves(cluster, linkVersion: 6)
                let early = try await cluster.roost(Self.finalize)
                #expect(early.code == 1 && early.printed.contains("new release on n1"), "\(early.printed)")

                _ = try await cluster[1].stop()
                try await cluster[1].start()
                try await canFinalize(cluster)

                // The last offer of a silent member does not count.
                try await cluster[2].kill()
                let silent = try await cluster[1].operators().request(
                    .POST, "/admin/v1/upgrade/finalize", json: Array(#"{"version":10}"#.utf8))
                try #require(String(decoding: silent.body, as: UTF8.self).contains("NODE_DEAD"))
                try await cluster[2].start()
                try await canFinalize(cluster)

                #expect(try await cluster.roost(["upgrade", "finalize"]).code == 1, "it needs a confirmation")
                for previous in [6, 10] {
                    let printed = try await cluster[1].operate(Self.finalize)
                    let outcome = try JSONDecoder().decode([String: Int].self, from: Data(printed.utf8))
                    #expect(outcome == ["previousVersion": previous, "clusterVersion": 10])
                }

                _ = try await cluster[1].stop()
                try await refuses(cluster, cluster[1], Self.older, saying: "too old")
                try Data().write(to: cluster[1].log)
                try await cluster[1].start(adding: Self.newer)
                try await serves(cluster, linkVersion: 10)
            }
        }

        @Test func `a stopped cluster can skip releases`() async throws {
            try await TestCluster.prepare(2) { cluster in
                for node in cluster.nodes { try await node.start() }
                try await cluster.form()
                let alice = try await cluster.register("alice")
                for node in cluster.nodes { _ = try await node.stop() }
                for node in cluster.nodes { try await node.start(adding: ["--pretend-versions", "11,12"]) }
                try await cluster.ready(cluster.nodes)
                let again = try await NodeResources(cluster[2].address).logIn("alice", password: "correct horse alice")
                #expect(again.user == alice.user)
                try await wait(for: "all members to support version 12") {
                    try await cluster.roost(["upgrade", "status"]).printed.contains("version 12. To finish")
                }
                #expect(try await cluster[1].operate(Self.finalize).contains(/"clusterVersion" : 12/))
            }
        }

        @Test func `a new node of an unsupported version cannot join`() async throws {
            try await TestCluster.prepare(2) { cluster in
                try await cluster[1].start()
                _ = try await cluster[1].operate(["init"])
                try await cluster[2].start(adding: ["--pretend-versions", "11,12"])
                for node in cluster.nodes {
                    try await wait(for: "a refusal") { try node.logText().contains("without a common version") }
                    let metrics = String(decoding: try await node.operators().get("/metrics"), as: UTF8.self)
                    #expect(metrics.contains(/roost_peer_version_refusals_total [1-9]/))
                    #expect(try !node.logText().contains("link up"))
                }
                let add = try await cluster.roost(["add", "n2", "--yes", "--detach"])
                #expect(add.code == 1 && add.printed.contains("does not support version 10"), "\(add.printed)")

                _ = try await cluster[2].stop()
                try await refuses(cluster, cluster[2], Self.older, saying: "too old")
                #expect(await cluster[1].isReady())
            }
        }

        @Test func `safe-to-stop asks only the node of the given directory`() async throws {
            try await TestCluster.prepare(2) { cluster in
                let answer = try await cluster.roost(["node", "safe-to-stop", "n1"])
                #expect(answer.code == 1 && answer.printed.contains(cluster[1].dataDirectory.path), "\(answer.printed)")
            }
        }

        /// A new account needs both nodes, so it proves that their links work.
        private func serves(_ cluster: TestCluster, linkVersion: Int) async throws {
            try await cluster.ready(cluster.nodes)
            try await cluster.empty()
            _ = try await cluster.register("user\(linkVersion)")
            try await wait(for: "n1 to log a link of version \(linkVersion)") {
                let links = try cluster[1].logText().split(separator: "\n").filter { $0.contains("link up") }
                return links.last?.contains("version=\(linkVersion)") == true
            }
        }

        private func canFinalize(_ cluster: TestCluster) async throws {
            try await wait(for: "all members to support version 10") {
                try await cluster.roost(["upgrade", "status"]).printed.contains("All members support version 10")
            }
        }

        private func refuses(_ cluster: TestCluster, _ node: ClusterNode, _ release: [String], saying text: String)
            async throws
        {
            let refusal = try await cluster.refusal(of: node, adding: release)
            try #require(
                refusal.code == 3 && refusal.printed.contains("Error: this program is \(text)"), "\(refusal.printed)")
        }
    }
}
