import Foundation
import NIOHTTP1
import RoostConnection
import RoostDevice
import RoostFrameCodec
import RoostFrames
import RoostNemesis
import RoostPrograms
import Testing

extension ClusterProcessTests {
    /// Accounts, handles, blocks, and operators' commands for them, on real nodes.
    @Suite(.serialized) struct People {
        private func ask(
            _ node: ClusterNode, _ method: String, _ path: String, _ json: String = "{}", by user: TestClient
        ) async throws -> Int {
            let answer = try await NodeResources(node.address).request(
                .init(rawValue: method), path, token: user.credentials.token, json: Array(json.utf8))
            return answer.status
        }

        private func roost(_ cluster: TestCluster, _ arguments: String...) async throws -> Program.Outcome {
            try await runRoost(arguments + ["--node", "\(cluster[1].address)"])
        }

        @Test func `if many accounts want one e-mail address at once, only one gets it`() async throws {
            try await TestCluster.run(3) { cluster in
                var users: [TestClient] = []
                for index in 1...6 { users.append(try await cluster.user("taker\(index)")) }
                for round in 1...5 {
                    let json = #"{"email":"prize-\#(round)@example.org"}"#
                    let answers = try await withThrowingTaskGroup(of: Int.self) { group in
                        for (index, user) in users.enumerated() {
                            let node = cluster[index % 3 + 1]
                            group.addTask {
                                // Owners may be too busy for an answer at first: then the account asks again.
                                while true {
                                    let answer = try await ask(node, "PUT", "/v1/me/email", json, by: user)
                                    if answer != 503 { return answer }
                                }
                            }
                        }
                        return try await group.reduce(into: [Int]()) { $0.append($1) }
                    }
                    #expect(answers.filter { $0 == 200 }.count == 1, "\(answers)")
                    #expect(answers.filter { $0 == 409 }.count == 5, "\(answers)")
                }
            }
        }

        @Test func `a blocked sender sees no difference, and can continue after the block`() async throws {
            try await TestCluster.run(3) { cluster in
                let (alice, bob) = (try await cluster.user("alice"), try await cluster.user("bob"))
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[2])
                await alice.say("hello", to: bob)
                try await bob.hear(1)
                #expect(try await ask(cluster[3], "PUT", "/v1/blocks/\(alice.name)", by: bob) == 204)
                for number in 1...20 { await alice.say("are you there? \(number)", to: bob) }
                try await alice.all(.sent)
                try await cluster.empty()
                #expect(try await ask(cluster[3], "DELETE", "/v1/blocks/\(alice.name)", by: bob) == 204)
                await alice.say("there you are", to: bob)
                try await bob.hear(2)
                try #require(await bob.received == ["hello", "there you are"])
                try #require(await alice.errors.isEmpty)
                try await cluster.empty()
            }
        }

        @Test func `operators can inspect, disable, enable and delete a user`() async throws {
            try await TestCluster.run(3) { cluster in
                let (alice, bob) = (try await cluster.user("alice"), try await cluster.user("bob"))
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[2])
                let disabled = try await roost(cluster, "user", "disable", "\(bob.name)")
                #expect(disabled.code == 0 && disabled.printed.contains("disabled"), "\(disabled)")
                try await wait(for: "bob to be disconnected") { await bob.stopReason != nil }
                for number in 1...3 { await alice.say("\(number)", to: bob) }
                try await alice.all(.sent)
                // The node that is asked need not be among the first two that have stored them.
                try await wait(for: "n1 to show three messages") {
                    let queue = try await roost(cluster, "queue", "show", "\(bob.name)", "--json")
                    return queue.code == 0 && queue.printed.contains(#""messages" : 3"#)
                }
                #expect(try await roost(cluster, "user", "enable", "\(bob.name)").code == 0)
                let again = cluster.client(bob.credentials, encoding: .json)
                try await again.connect(to: cluster[3])
                try await again.hear(3)
                await again.disconnect()
                await alice.say("4", to: bob)
                try await alice.all(.sent)

                let deleted = try await roost(cluster, "user", "delete", "\(bob.name)", "--yes", "--json")
                #expect(deleted.code == 0 && deleted.printed.contains(#""state" : "deleted""#), "\(deleted)")
                try await cluster.empty()
                #expect(try await ask(cluster[2], "GET", "/v1/me", by: bob) == 401)
                await alice.say("gone?", to: bob)
                try await wait(for: "alice to learn that bob was deleted") {
                    await alice.errors.contains { $0.code == .unknownUser }
                }
                #expect(try await roost(cluster, "user", "enable", "\(bob.name)").code != 0)
                #expect(
                    try await roost(cluster, "user", "show", "nobody-at-all").printed.contains("user not found")
                )
            }
        }
    }
}
