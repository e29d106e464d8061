import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostDevice
import RoostNemesis
import RoostPrograms
import Testing

extension ClusterProcessTests {
    /// Conversations that do not stay, on real nodes.
    @Suite(.serialized) struct TemporaryChats {
        /// The output of `roost log inspect --between`.
        private struct Inspected: Decodable {
            struct Amount: Decodable {
                let records: Int
                let bytes: Int
            }

            let messages: Amount
            let receipts: Amount
            let marks: Amount
            let dead: Amount
        }

        private func inspect(_ node: ClusterNode, between users: [TestClient]) async throws
            -> Inspected
        {
            let outcome = try await runRoost(
                ["log", "inspect", node.dataDirectory.path, "--between"] + users.map(\.name.text) + ["--json"])
            try #require(outcome.code == 0, "\(outcome.printed)")
            return try JSONDecoder().decode(Inspected.self, from: Data(outcome.printed.utf8))
        }

        /// The output of `roost queue show`.
        private struct Queue: Decodable {
            let bytes: Int
        }

        private struct Unread: Decodable {
            let total: Int
        }

        @Test func `disappearing chat: the reader never gets expired messages, and the sender is told`()
            async throws
        {
            try await TestCluster.run(3) { cluster in
                let (alice, bob) = (try await cluster.user("alice"), try await cluster.user("bob"))
                try await alice.connect(to: cluster[1])
                await alice.say("stays", to: bob)
                let burning = String(repeating: "x", count: 1000)
                for _ in 1...5 { await alice.say(burning, to: bob.name, lifetimeSeconds: 3) }
                await alice.say("stays too", to: bob)
                try await alice.all(.sent)
                // Both are offline, and the nodes restart while messages expire.
                try await cluster.killAll()
                try await cluster.start()
                try await cluster.ready(cluster.nodes)
                try await alice.some(5, .expired)
                // One owner has reported the expiry; each of the others finds it by itself.
                for node in cluster.nodes {
                    try await wait(for: "\(node.name) to drop the bodies") {
                        let queue = try await node.operate(["queue", "show", bob.name.text, "--json"])
                        return try JSONDecoder().decode(Queue.self, from: Data(queue.utf8)).bytes < burning.count
                    }
                }
                try await bob.connect(to: cluster[2])
                try await bob.hear(7)
                let heard = await bob.heard(from: alice)
                try #require(heard == ["stays"] + Array(repeating: "(ended)", count: 5) + ["stays too"])
                try await alice.all(.delivered)
                try #require(await alice.count(.expired) == 5)
                // A reader who is online in time gets the message.
                await alice.say("in time", to: bob.name, lifetimeSeconds: 3600)
                try await bob.hear(8)
                try #require(await bob.received.last == "in time")
                try await cluster.empty()
            }
        }

        @Test func `a temporary chat is erased on both sides, and only erasure marks stay in the log`() async throws {
            try await TestCluster.run(3) { cluster in
                let (alice, bob) = (try await cluster.user("alice"), try await cluster.user("bob"))
                let carol = try await cluster.user("carol")
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[2])
                for number in 1...5 { await alice.say("secret \(number)", to: bob) }
                try await bob.hear(5)
                await bob.markAllRead()
                await bob.say("answer", to: alice)
                try await alice.all(.read)
                try await alice.hear(1)
                await bob.disconnect()
                for number in 6...10 { await alice.say("secret \(number)", to: bob) }
                await alice.say("for carol", to: carol)
                try await alice.all(.sent)
                // An answer to a client needs only two of the three owners.
                try await wait(for: "n1 to have messages and receipts") {
                    let before = try await inspect(cluster[1], between: [alice, bob])
                    return before.messages.records >= 5 && before.receipts.records > 0
                }

                let http = NodeResources(cluster[3].address)
                let erased = try await http.request(
                    .DELETE, "/v1/conversations/\(alice.name)", token: bob.credentials.token)
                try #require(erased.status == 204)
                let unread = try await http.request(.GET, "/v1/unread", token: bob.credentials.token)
                let total = try JSONDecoder().decode(Unread.self, from: Data(unread.body)).total
                try #require(total == 0, "\(String(decoding: unread.body, as: UTF8.self))")
                for node in cluster.nodes {
                    // Without marks a late message would come back.
                    try await wait(for: "\(node.name) to have only marks") {
                        let after = try await inspect(node, between: [alice, bob])
                        return after.messages.records == 0 && after.receipts.records == 0 && after.marks.records > 0
                    }
                }
                try await wait(for: "n1 to have the message of the other conversation") {
                    let others = try await inspect(cluster[1], between: [alice, carol])
                    return others.messages.records == 1
                }

                // New messages continue normally.
                await alice.say("hello again", to: bob)
                try await bob.connect(to: cluster[2])
                try await bob.hear(6)
                try #require(await bob.heard(from: alice).last == "hello again")
                try #require(await bob.heard(from: alice).count == 6)
                await bob.markAllRead()
                // This covers all messages that were ever sent to bob, but none to carol.
                try await alice.some(11, .read)
            }
        }
    }
}
