import RoostDevice
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// The pauses that make ordinary rates cheap. A node with pauses and one without get the same messages at the same
    /// time, so the machine's speed affects both alike.
    @Suite(.serialized) struct Pauses {
        @Test func `messages to several people share syncs`() async throws {
            // The event loop does not pause for so few clients.
            try await expectSaving(of: "writes", people: 2) { try $0.diskWrites() }
        }

        @Test func `frames of many clients share wake-ups`() async throws {
            try await expectSaving(of: "wake-ups", people: 32) { try $0.wakeUps() }
        }

        /// Sends messages until the pauses have saved a quarter of some work. All work since the first message counts.
        private func expectSaving(of name: String, people: Int, _ work: (ClusterNode) throws -> Int) async throws {
            try await withNode(pollMilliseconds: 10, people: people) { pausing, first in
                try await withNode(pollMilliseconds: 0, people: people) { plain, second in
                    let before = (with: try work(pausing), without: try work(plain))
                    var (with, without) = (0, 0)
                    try await wait(for: "a saving: \(with) \(name) with pauses, \(without) without") {
                        for number in 0..<128 {
                            for clients in [first, second] {
                                await clients[number % people].say("hello", to: clients[(number + 1) % people])
                            }
                            try await Task.sleep(for: .milliseconds(2))
                        }
                        for client in first + second { try await client.all(.sent) }
                        (with, without) = (try work(pausing) - before.with, try work(plain) - before.without)
                        // In a small count, chance could make the difference.
                        return without >= 1000 && with * 4 < without * 3
                    }
                    print("\(with) \(name) with pauses, \(without) without")
                    #expect(with > 0, "no thread of the node was counted")
                }
            }
        }

        private func withNode(
            pollMilliseconds: Int, people: Int, _ body: (ClusterNode, [TestClient]) async throws -> Void
        ) async throws {
            func plan(_ plan: inout ClusterPlan) {
                plan.settings = ["--poll-interval-ms", "\(pollMilliseconds)", "--loops", "1"]
                // On a slow disk, messages share syncs without any pause.
                if Need.isRoot { plan.smallDisks = [512] }
            }
            try await TestCluster.run(1, plan: plan) { cluster in
                var clients: [TestClient] = []
                for number in 0..<people { clients.append(try await cluster.user("user-\(number)")) }
                for client in clients { try await client.connect() }
                try await body(cluster[1], clients)
            }
        }
    }
}
