import Foundation
import RoostDevice
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// The event loops of a node share its links.
    @Suite(.serialized) struct SharedLinks {
        @Test func `six loops use two links to a peer, and all of them go on after its restart`() async throws {
            func plan(_ plan: inout ClusterPlan) { plan.settings = ["--loops", "6"] }
            try await TestCluster.run(3, plan: plan) { cluster in
                var clients: [TestClient] = []
                for number in 0..<6 { clients.append(try await cluster.user("user-\(number)")) }
                for client in clients { try await client.connect(to: cluster[1]) }
                // Each of the two peers has a third connection for files.
                try await wait(for: "six connections to the peer port") { try connections(to: cluster[1]) == 6 }
                try await cluster[2].kill()
                try await cluster[2].start()
                try await cluster.ready([cluster[2]])
                // Now each majority needs the new links.
                try await cluster[3].kill()
                let texts = (0..<20).map { "\($0)" }
                for (number, client) in clients.enumerated() {
                    for text in texts { await client.say(text, to: clients[(number + 1) % clients.count]) }
                }
                for client in clients { try await client.all(.delivered) }
                for client in clients { try #require(await client.received == texts) }
            }
        }

        /// The established connections that a node has accepted on its peer port.
        private func connections(to node: ClusterNode) throws -> Int {
            let table = try FileHandle(forReadingAtPath: "/proc/net/tcp")?.readToEnd() ?? Data()
            return String(decoding: table, as: UTF8.self).split(separator: "\n").count { line in
                let fields = line.split(separator: " ")
                return fields[3] == "01" && Int(fields[1].suffix(4), radix: 16) == node.peerPort
            }
        }
    }
}
