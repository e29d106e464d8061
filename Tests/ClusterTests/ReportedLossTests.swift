import Foundation
import NIOHTTP1
import RoostClient
import RoostConnection
import RoostCore
import RoostFrameCodec
import RoostFrames
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// What the library makes of the nodes' receipts for messages that a reader will not get.
    @Suite(.serialized) struct ReportedLosses {
        @Test(arguments: [false, true])
        func `each device of the author sees for whom a group message has expired`(hides: Bool) async throws {
            try await TestApps.run { apps in
                let (alice, bob) = (try await apps.register("alice"), try await apps.register("bob"))
                let tablet = try await apps.link("tablet", to: alice)
                var privacy = RoostClient.PrivacyChange()
                privacy.presence = hides ? .nobody : .everyone
                try await bob.changePrivacy(privacy)
                try await apps.register("carol").close()
                let group = try await alice.createGroup(name: "hens", members: ["bob", "carol"]).id
                try await alice.send("hello", to: group)
                for client in [bob, tablet] { try await client.has("hello") }
                await bob.close()
                try await alice.setLifetime(seconds: 12, in: group)
                try await alice.send("zeppelin", to: group)
                try await alice.setLifetime(seconds: 0, in: group)
                try await alice.send("later", to: group)
                let line = "this message has disappeared"
                try await alice.has(line) { $0.loss?.readers == (hides ? ["carol"] : ["bob", "carol"]) }
                let back = try await apps.open("bob")
                try await back.has("later")
                try await back.markRead(group)
                for client in [alice, tablet] {
                    try await client.has(line) { $0.status == .expired && $0.loss?.readers == ["bob", "carol"] }
                }
            }
        }

        @Test func `strangers' groups leave out a stranger's message, and not a contact's`() async throws {
            try await TestApps.run { apps in
                let (alice, carol) = (try await apps.register("alice"), try await apps.register("carol"))
                let bob = try await apps.register("bob")
                try await bob.addContact("alice")
                await bob.close()
                for name in ["spam1", "spam2", "spam3"] { try await flood("bob", as: name, on: apps.cluster) }
                for (client, text) in [(alice, "kept"), (carol, "left out")] {
                    try await client.send(text, to: try await client.createGroup(name: "hens", members: ["bob"]).id)
                    try await client.flush()
                }
                let lost = try await carol.has("left out") { $0.loss?.reason == .leftOut }
                #expect(lost.status == .failed && lost.loss?.readers == ["bob"])
                try await alice.has("kept") { $0.status == .sent }
                let back = try await apps.open("bob")
                try await alice.watch(try await alice.messages(in: nil, limit: 1).map(\.conversation))
                try await alice.has("kept") { $0.status == .delivered }
                await back.close()
            }
        }

        @Test func `a message that a block has dropped gets no tick from a later one`() async throws {
            try await TestApps.run { apps in
                let (alice, bob) = (try await apps.register("alice"), try await apps.register("bob"))
                try await alice.send("hello", to: "bob")
                try await bob.has("hello")
                try await bob.block("alice")
                try await alice.send("unwanted", to: "bob")
                try await alice.flush()
                try await bob.unblock("alice")
                try await alice.send("again", to: "bob")
                try await alice.has("again") { $0.status == .delivered }
                try await alice.has("unwanted") { $0.status == .failed && $0.loss?.reason == .dropped }
            }
        }

        /// Sends a third of what all strangers together may leave in a person's groups.
        private func flood(_ reader: String, as name: String, on cluster: TestCluster) async throws {
            struct Made: Decodable { let group: String }
            let user = try await cluster.register(name)
            let answer = try await NodeResources(cluster[1].address).request(
                .POST, "/v1/groups", token: user.token, json: Array(#"{"name":"ads","members":["\#(reader)"]}"#.utf8))
            let group = try JSONDecoder().decode(Made.self, from: Data(answer.body)).group
            let client = try await RawClient.live(as: user, at: cluster[1], encoding: .proto)
            let body = [UInt8](repeating: 0, count: 64_000)
            for number in 1...StreamNumber(180) {
                await client.send(.send(.init(to: group, stream: 1, number: number, body: body)))
                guard number.rawValue.isMultiple(of: 10) else { continue }
                try await client.see("sent \(number)") {
                    if case .sent(_, _, let upTo, _) = $0 { upTo == number } else { false }
                }
            }
            await client.abort()
        }
    }
}
