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
    /// Former ways for strangers to harm others, tried on real nodes.
    @Suite(.serialized) struct Strangers {
        private func ask(
            _ node: ClusterNode, _ method: HTTPMethod, _ path: String, _ json: String? = nil,
            by user: Credentials? = nil
        ) async throws -> HTTPAnswer {
            try await NodeResources(node.address).request(
                method, path, token: user?.token, json: json.map { Array($0.utf8) })
        }

        private func code(_ answer: HTTPAnswer) -> String {
            if case .refused(_, let status, let code, _) = answer.refusal(of: "") { "\(status) \(code)" } else { "" }
        }

        private struct Group: Decodable { let group: String }

        private func group(of user: Credentials, at node: ClusterNode) async throws -> String {
            let answer = try await ask(node, .POST, "/v1/groups", #"{"name":"hens","members":[]}"#, by: user)
            try #require(answer.status == 201, "\(String(decoding: answer.body, as: UTF8.self))")
            return try JSONDecoder().decode(Group.self, from: Data(answer.body)).group
        }

        /// The bytes that the node has written to its log since it started.
        private func logBytes(_ node: ClusterNode) throws -> Int {
            let files = try #require(FileManager.default.enumerator(atPath: node.dataDirectory.path))
            var bytes = 0
            for case let file as String in files where file.hasSuffix(".segment") {
                let path = node.dataDirectory.appending(path: file).path
                bytes += try FileManager.default.attributesOfItem(atPath: path)[.size] as? Int ?? 0
            }
            return bytes
        }

        @Test func `no name or path can lead to an unintended request`() async throws {
            try await TestCluster.run(1) { cluster in
                let alice = try await cluster.register("alice")
                let group = try await group(of: alice, at: cluster[1])
                for name in [".", "..", "...", "%2e%2e", "a/b", "a\\u0000", "a\\u001b[2J", "\\u202eabc"] {
                    let answer = try await ask(
                        cluster[1], .POST, "/v1/users", #"{"name":"\#(name)","password":"correct horse"}"#)
                    #expect(code(answer) == "400 BAD_USER_NAME", "\(name)")
                }
                for path in ["/members/..", "/members/%2e%2e", "/", "//", "/members/", "/members/../"] {
                    let answer = try await ask(cluster[1], .DELETE, "/v1/groups/\(group)\(path)", by: alice)
                    #expect(!answer.isSuccess, "DELETE \(path)")
                }
                let shown = try await ask(cluster[1], .GET, "/v1/groups/\(group)", by: alice)
                #expect(shown.isSuccess, "the group is gone")
                for path in ["/admin/v1/status", "//admin/v1/status", "/v1/../admin/v1/status", "/%61dmin/v1/status"] {
                    let answer = try await ask(cluster[1], .GET, path)
                    #expect(answer.status == 404, "GET \(path) \(answer.status)")
                }
                for name in ["\\u001b]0;PWNED\\u0007", "a\\u0000", "a\\nb", "\\u202eabc"] {
                    let answer = try await ask(
                        cluster[1], .PATCH, "/v1/groups/\(group)", #"{"name":"\#(name)"}"#, by: alice)
                    #expect(code(answer) == "400 BAD_GROUP", "\(name)")
                }
            }
        }

        @Test func `names that are slow to compare cost no more than others`() async throws {
            try await TestCluster.run(1) { cluster in
                let marks = String(repeating: "\u{0301}", count: 2600) + String(repeating: "\u{0323}", count: 2600)
                let node = cluster[1]
                /// The CPU time that the node spends on a login with this name.
                func cost(of name: String) async throws -> Duration {
                    let before = try node.cpuTime()
                    let answer = try await ask(
                        node, .POST, "/v1/sessions", #"{"name":"\#(name)","password":"correct horse"}"#)
                    #expect(answer.status == 401)
                    return try node.cpuTime() - before
                }
                let letters = String(repeating: "\u{0436}", count: marks.unicodeScalars.count)
                var (slow, plain) = (Duration.zero, Duration.zero)
                for number in 0..<50 {
                    slow += try await cost(of: "a\(marks)\(number)")
                    plain += try await cost(of: "a\(letters)\(number)")
                }
                // Putting the marks in order takes millions of steps for each comparison.
                #expect(slow < plain * 5, "\(slow) for names with marks, \(plain) for others of their length")
            }
        }

        @Test func `refused frames and requests leave no data, and forged receipts are dropped`() async throws {
            try await TestCluster.run(1) { cluster in
                let alice = try await cluster.user("alice")
                let mallory = try await cluster.register("mallory")
                let victim = try await cluster.register("victim")
                let watching = try await RawClient.live(as: victim, at: cluster[1])
                // alice sends one message, so that mallory has a stream to name.
                try await alice.connect(to: cluster[1])
                await alice.say("hello", to: try #require(Address(mallory.user)))
                var client = try await RawClient.live(as: mallory, at: cluster[1])
                try await client.see("the message") { if case .message = $0 { true } else { false } }
                let key = StreamKey(
                    device: alice.credentials.device, stream: try #require(await client.messages.first).key.stream)
                await client.send(.ack(key, upTo: 1))
                try await alice.all(.delivered)
                await client.abort()

                client = try await RawClient.live(as: mallory, at: cluster[1])
                try await client.see("drained") { $0 == .drained }
                let before = try logBytes(cluster[1])
                for number in 0..<2000 {
                    let forged = number % 2 == 0 ? victim.user : "nobody-\(number)"
                    await client.send(.read(from: forged, key, upTo: 1))
                }
                try await client.isAlive(nonce: 1)
                for number in 0..<200 {
                    let answer = try await ask(
                        cluster[1], .PATCH, "/v1/groups/~\(String(format: "%016x", 0x5f0c_2a91 + number))",
                        #"{"name":"mine"}"#, by: mallory)
                    #expect([404, 429].contains(answer.status), "\(answer.status)")
                }
                // This message follows all that the node has written or passed on before.
                await alice.say("the end", to: try #require(Address(victim.user)))
                try await alice.all(.sent)
                try await watching.see("the last message") { if case .message = $0 { true } else { false } }
                let grown = try logBytes(cluster[1]) - before
                #expect(grown < 16 << 10, "\(grown) bytes of log for refused requests")
                let reported = await watching.frames.filter { if case .receipt = $0 { true } else { false } }
                #expect(reported.isEmpty, "\(reported.prefix(2))")
                await client.abort()
                await watching.abort()
            }
        }

        @Test func `clients cannot use the streams that are reserved for copies`() async throws {
            try await TestCluster.run(1) { cluster in
                let bob = try await cluster.user("bob")
                let mallory = try await RawClient.live(as: try await cluster.register("mallory"), at: cluster[1])
                for stream in [UInt64(1) << 63, 9_223_372_036_854_775_817, .max] {
                    let frame = ClientFrame.send(
                        .init(to: bob.name.text, stream: StreamID(stream), number: 1, body: [1]))
                    let refusal = try await mallory.refusal(of: frame)
                    #expect(refusal.code == .badNumber, "\(stream)")
                }
                await mallory.abort()
            }
        }

        @Test func `a new token for a device ends the connection that the old one opened`() async throws {
            try await TestCluster.run(3) { cluster in
                let alice = try await cluster.register("alice")
                let thief = try await RawClient.live(as: alice, at: cluster[1])
                _ = try await NodeResources(cluster[2].address).logIn(
                    alice.user, password: "correct horse alice", device: alice.device)
                let code = try await thief.closeCode()
                #expect(code == .unauthenticated)
            }
        }

        @Test func `if two users register one name at once, one gets it and the other an error`() async throws {
            try await TestCluster.run(3) { cluster in
                for round in 0..<15 {
                    let body = #"{"name":"twin-\#(round)","password":"correct horse"}"#
                    async let first = ask(cluster[1], .POST, "/v1/users", body)
                    async let second = ask(cluster[2], .POST, "/v1/users", body)
                    let statuses = [try await first.status, try await second.status].sorted()
                    #expect(statuses == [201, 409], "round \(round)")
                }
            }
        }

        @Test func `many clients that never read need little memory`() async throws {
            try await TestCluster.run(1) { cluster in
                let body = String(repeating: "z", count: 60_000)
                var users: [Credentials] = []
                for number in 0..<9 {
                    users.append(try await cluster.register("sleeper\(number)"))
                    let writer = try await cluster.user("writer\(number)")
                    try await writer.connect(to: cluster[1])
                    let to = try #require(Address(users[number].user))
                    for _ in 0..<120 { await writer.say(body, to: to) }
                    try await writer.all(.sent)
                    await writer.disconnect()
                }
                let before = try cluster[1].residentBytes()
                var sleepers: [RawClient] = []
                for user in users.dropLast() {
                    let sleeper = try await RawClient.connect(to: cluster[1])
                    await sleeper.stopReading()
                    // The client reads nothing, not even `welcome`.
                    await sleeper.send(.hello(.init(token: user.token, window: 256)))
                    sleepers.append(sleeper)
                }
                try await wait(for: "the sessions") { try await cluster.status().first?.sessions == sleepers.count }
                // A node that has sent a later client its whole backlog has had the time for the others.
                let reader = cluster.client(users[8])
                try await reader.connect()
                try await reader.hear(120)
                let grown = max(0, try cluster[1].residentBytes() - before)
                #expect(grown < 16 << 20, "\(grown >> 20) MiB for 8 clients that do not read")
                for sleeper in sleepers { await sleeper.abort() }
            }
        }
    }
}
