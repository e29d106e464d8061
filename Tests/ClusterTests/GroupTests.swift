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
    /// Groups on real nodes.
    @Suite(.serialized) struct Groups {
        private struct Made: Decodable {
            let group: String
            let inForce: Bool
        }

        private struct Status: Decodable {
            struct Reader: Decodable {
                let user: String
                let delivered: Bool
                let read: Bool
            }

            let readers: [Reader]
        }

        private func ask(
            _ node: ClusterNode, _ method: String, _ path: String, _ json: String = "{}", by user: TestClient
        ) async throws -> HTTPAnswer {
            try await NodeResources(node.address).request(
                .init(rawValue: method), path, token: user.credentials.token, json: Array(json.utf8))
        }

        /// Creates a group of these users. The first one is its admin.
        private func group(of users: [TestClient], at node: ClusterNode) async throws -> Address {
            let names = users.dropFirst().map { "\"\($0.name)\"" }.joined(separator: ",")
            let answer = try await ask(
                node, "POST", "/v1/groups", #"{"name":"hens","members":[\#(names)]}"#, by: users[0])
            try #require(answer.status == 201, "\(String(decoding: answer.body, as: UTF8.self))")
            let made = try JSONDecoder().decode(Made.self, from: Data(answer.body))
            try #require(made.inForce)
            return try #require(Address(made.group))
        }

        private func hear(
            _ count: Int, in group: Address, by users: [TestClient]
        ) async throws -> [String] {
            for user in users {
                try await wait(for: "\(user.name) to get \(count) messages and events in the group") {
                    await user.heard(in: group).count >= count
                }
            }
            return await users[0].heard(in: group)
        }

        @Test func `of two changes signed for one version, one wins and reaches the members`() async throws {
            try await TestCluster.run(3) { cluster in
                var users: [TestClient] = []
                for name in ["ada", "bob", "cleo"] { users.append(try await cluster.user(name)) }
                let ada = users[0]
                let group = try await group(of: [ada], at: cluster[1])
                let signature = Data(repeating: 7, count: 64).base64EncodedString()
                let signed = #""version":"2","signature":"\#(signature)","invitations":["\#(signature)"]"#
                let requests = [1, 2].map { index in
                    let (address, token) = (cluster[index].address, ada.credentials.token)
                    let json = Array(#"{"members":["\#(users[index].name)"],\#(signed)}"#.utf8)
                    return Task {
                        try await NodeResources(address)
                            .request(.POST, "/v1/groups/\(group)/members", token: token, json: json).status
                    }
                }
                let statuses = [try await requests[0].value, try await requests[1].value]
                #expect(statuses.sorted() == [200, 409])
                let winner = users[statuses[0] == 200 ? 1 : 2]
                try await winner.connect(to: cluster[3])
                _ = try await hear(1, in: group, by: [winner])
                let event = String(decoding: await winner.shown[0].content.parts.body, as: UTF8.self)
                #expect(event.contains(#""device":"\#(ada.credentials.device)","signature":"\#(signature)""#))
                #expect(event.contains(#""list":["\#(ada.name)","\#(winner.name)"]"#))
            }
        }

        @Test func `offline members get everything in the same order, through any node`() async throws {
            try await TestCluster.run(3) { cluster in
                var users: [TestClient] = []
                for name in ["ada", "bob", "cleo", "dan", "eve"] { users.append(try await cluster.user(name)) }
                let group = try await group(of: users, at: cluster[1])
                // Two members are online and write at the same time, three are offline.
                for (index, user) in users.prefix(2).enumerated() { try await user.connect(to: cluster[index + 1]) }
                await users[0].watch([group])
                for number in 1...50 { for user in users.prefix(2) { await user.say("\(number)", to: group) } }
                for user in users.prefix(2) { try await user.all(.sent) }
                _ = try await hear(101, in: group, by: Array(users.prefix(2)))
                for (index, user) in users.dropFirst(2).enumerated() { try await user.connect(to: cluster[index + 1]) }
                let all = try await hear(101, in: group, by: users)
                try #require(all[0] == "\(users[0].name) created")
                for user in users.prefix(2) {
                    try #require(
                        all.filter { $0.hasPrefix("\(user.name): ") } == (1...50).map { "\(user.name): \($0)" })
                }
                for user in users { try #require(await user.heard(in: group) == all) }
                for user in users { try #require(await user.errors.isEmpty) }
                try await cluster.empty()

                // One member reads everything. The receipts of the last message show who has it and who has read it.
                await users[4].markAllRead()
                let id = "\(group):\(group.group ?? 0):1:101"
                try await wait(for: "receipts that eve has read it and the others have it") {
                    let status = try JSONDecoder().decode(
                        Status.self,
                        from: Data(try await ask(cluster[3], "GET", "/v1/messages/\(id)", "", by: users[0]).body))
                    return Set(status.readers.map(\.user)) == Set(users.dropFirst().map(\.name.text))
                        && status.readers.allSatisfy { $0.delivered && $0.read == ($0.user == users[4].name.text) }
                }
                try await users[0].sees(all: 5, in: group, upTo: 101, read: 1)
            }
        }

        @Test func `a removed member gets the messages before the removal, and none after it`() async throws {
            try await TestCluster.run(3) { cluster in
                let (ada, bob) = (try await cluster.user("ada"), try await cluster.user("bob"))
                let group = try await group(of: [ada, bob], at: cluster[2])
                try await ada.connect(to: cluster[1])
                await ada.say("one", to: group)
                try await ada.all(.sent)
                let out = try await ask(cluster[3], "DELETE", "/v1/groups/\(group)/members/\(bob.name)", by: ada)
                try #require(out.status == 200)
                await ada.say("two", to: group)
                try await ada.all(.sent)
                try await bob.connect(to: cluster[2])
                try await bob.drained()
                let heard = try await hear(3, in: group, by: [bob])
                try #require(heard == ["\(ada.name) created", "\(ada.name): one", "\(ada.name) removed \(bob.name)"])
                await bob.say("still here?", to: group)
                try await wait(for: "bob to be refused") { await bob.errors.contains { $0.code == .notAMember } }
                let back = try await ask(cluster[1], "PUT", "/v1/groups/\(group)/members/\(bob.name)", by: ada)
                try #require(back.status == 200)
                await bob.say("here again", to: group)
                let all = try await hear(6, in: group, by: [ada])
                try #require(all.suffix(2) == ["\(ada.name) added \(bob.name)", "\(bob.name): here again"])
                try #require(
                    try await hear(5, in: group, by: [bob]).suffix(2)
                        == ["\(ada.name) added \(bob.name)", "\(bob.name): here again"])
                try await cluster.empty()
            }
        }

        @Test func `two admins remove each other at once: one stays, and the death of a node loses nothing`()
            async throws
        {
            try await TestCluster.run(3) { cluster in
                let users = [
                    try await cluster.user("ada"), try await cluster.user("bob"), try await cluster.user("cleo"),
                ]
                let group = try await group(of: users, at: cluster[1])
                let promoted = try await ask(
                    cluster[1], "PUT", "/v1/groups/\(group)/admins/\(users[1].name)", by: users[0])
                try #require(promoted.status == 200)
                async let first = ask(
                    cluster[1], "DELETE", "/v1/groups/\(group)/members/\(users[1].name)", by: users[0])
                async let second = ask(
                    cluster[2], "DELETE", "/v1/groups/\(group)/members/\(users[0].name)", by: users[1])
                var answers = try await [first.status, second.status]
                // If a change was overtaken halfway, the answer is that its outcome is unknown, and the admin asks
                // again.
                if answers[0] == 503 {
                    answers[0] = try await ask(
                        cluster[1], "DELETE", "/v1/groups/\(group)/members/\(users[1].name)", by: users[0]
                    ).status
                }
                if answers[1] == 503 {
                    answers[1] = try await ask(
                        cluster[2], "DELETE", "/v1/groups/\(group)/members/\(users[0].name)", by: users[1]
                    ).status
                }
                // One admin is removed before the other's request arrives. For the removed one the group does not exist
                // any more.
                try #require(answers.sorted() == [200, 404], "\(answers)")
                let left = answers[0] == 200 ? users[0] : users[1]
                try await left.connect(to: cluster[1])
                try await users[2].connect(to: cluster[2])
                for number in 1...20 { await left.say("\(number)", to: group) }
                try await cluster[3].kill()
                for number in 21...40 { await left.say("\(number)", to: group) }
                try await left.all(.sent)
                let all = try await hear(43, in: group, by: [users[2], left])
                try #require(all.filter { $0.contains(": ") } == (1...40).map { "\(left.name): \($0)" })
            }
        }
    }
}
