import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostDevice
import RoostFrameCodec
import RoostFrames
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// People who restrict who may write to them and add them to groups, on real nodes.
    @Suite(.serialized) struct Consent {
        private func ask(
            _ node: ClusterNode, _ method: String, _ path: String, _ json: String = "{}", by user: TestClient
        ) async throws -> (status: Int, body: String) {
            let answer = try await NodeResources(node.address).request(
                .init(rawValue: method), path, token: user.credentials.token, json: Array(json.utf8))
            return (answer.status, String(decoding: answer.body, as: UTF8.self))
        }

        @Test func `a message request waits until it is accepted, and a declined sender learns nothing`() async throws {
            try await TestCluster.run(3) { cluster in
                let (alice, bob) = (try await cluster.user("alice"), try await cluster.user("bob"))
                let mallory = try await cluster.user("mallory")
                let privacy = #"{"privacy":{"firstMessages":"contacts","groups":"contacts"}}"#
                #expect(try await ask(cluster[1], "PATCH", "/v1/me", privacy, by: bob).status == 200)
                try await alice.connect(to: cluster[1])
                try await mallory.connect(to: cluster[2])
                try await bob.connect(to: cluster[3])
                await alice.watch([bob])
                for text in ["it is alice", "from the choir"] { await alice.say(text, to: bob) }
                await mallory.say("buy this", to: bob)
                try await alice.all(.sent)
                try await mallory.all(.sent)
                try await wait(for: "both requests to reach bob") { await bob.requests.count == 2 }
                #expect(Set(await bob.requests) == [alice.name, mallory.name])
                try #require(await bob.received.isEmpty)
                #expect(await alice.count(.delivered) == 0)
                #expect(await alice.presences[bob.name] ?? .unknown == .unknown)

                let list = try await ask(cluster[2], "GET", "/v1/requests", by: bob)
                #expect(list.body.contains("\(alice.name)") && list.body.contains("\(mallory.name)"), "\(list)")
                let shown = try await ask(cluster[2], "GET", "/v1/requests/\(alice.name)", by: bob)
                #expect(shown.body.contains(Data("it is alice".utf8).base64EncodedString()), "\(shown)")
                #expect(await alice.count(.delivered) == 0, "alice must not learn that bob has looked")

                #expect(try await ask(cluster[2], "PUT", "/v1/requests/\(alice.name)", by: bob).status == 204)
                try await bob.hear(2)
                try await alice.all(.delivered)
                try await alice.sees(bob, online: true)
                #expect(try await ask(cluster[1], "DELETE", "/v1/requests/\(mallory.name)", by: bob).status == 204)
                for number in 1...5 { await mallory.say("buy this \(number)", to: bob) }
                try await mallory.all(.sent)
                await bob.say("welcome", to: alice)
                try await alice.hear(1)
                await alice.say("thank you", to: bob)
                try await bob.hear(3)
                try #require(await bob.received == ["it is alice", "from the choir", "thank you"])
                #expect(await mallory.count(.delivered) == 0)
                #expect(await mallory.errors.isEmpty)
                try await cluster.empty()
            }
        }

        @Test func `an invitation waits until it is accepted, and then the group's messages begin`() async throws {
            try await TestCluster.run(3) { cluster in
                let (alice, bob) = (try await cluster.user("alice"), try await cluster.user("bob"))
                let privacy = #"{"privacy":{"groups":"nobody"}}"#
                #expect(try await ask(cluster[1], "PATCH", "/v1/me", privacy, by: bob).status == 200)
                try await alice.connect(to: cluster[1])
                try await bob.connect(to: cluster[2])
                let made = try await ask(
                    cluster[3], "POST", "/v1/groups", #"{"name":"hens","members":["\#(bob.name)"]}"#, by: alice)
                #expect(made.status == 201 && made.body.contains(#""invited":["\#(bob.name)"]"#), "\(made)")
                try await wait(for: "bob to be invited") { await bob.requests.count == 1 }
                let group = try #require(await bob.requests.first)
                #expect(group.kind == .group)
                await alice.say("nobody hears this", to: group)
                try await alice.all(.sent)
                #expect(try await ask(cluster[1], "PUT", "/v1/requests/\(group)", by: bob).status == 200)
                await alice.say("welcome", to: group)
                try await wait(for: "bob to get the group's messages") { await bob.heard(in: group).count >= 2 }
                #expect(await bob.heard(in: group) == ["\(alice.name) added \(bob.name)", "\(alice.name): welcome"])
            }
        }
    }
}
