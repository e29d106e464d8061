import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostDevice
import RoostFrameCodec
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// Typical flows of a messenger on real nodes. Those of groups are in another file.
    @Suite(.serialized) struct Scenarios {
        /// Another device of the same person.
        private func device(of user: TestClient, _ name: String, in cluster: TestCluster) async throws -> TestClient {
            let credentials = try await NodeResources(cluster[1].address).logIn(
                user.name.text, password: "correct horse \(name)")
            return cluster.client(credentials)
        }

        @Test func `both away: each gets the other's messages later`() async throws {
            try await TestCluster.run(3) { cluster in
                let (alice, bob) = (try await cluster.user("alice"), try await cluster.user("bob"))
                try await alice.connect(to: cluster[1])
                for number in 1...30 { await alice.say("\(number)", to: bob) }
                try await alice.all(.sent)
                await alice.disconnect()
                // Both are offline. The nodes die and restart with the data on their disks.
                try await cluster.killAll()
                try await cluster.start()
                try await cluster.ready(cluster.nodes)
                try await bob.connect(to: cluster[2])
                try await bob.hear(30)
                await bob.markAllRead()
                await bob.say("got it", to: alice)
                try await bob.all(.sent)
                await bob.disconnect()
                try await alice.connect(to: cluster[3])
                try await alice.all(.read)
                try await alice.hear(1)
                try #require(await bob.received == (1...30).map(String.init))
                try #require(await alice.received == ["got it"])
                try await cluster.empty()
            }
        }

        @Test func `lost phone: the other device has all messages, and none waits for the phone any more`() async throws
        {
            try await TestCluster.run(3) { cluster in
                let (alice, phone) = (try await cluster.user("alice"), try await cluster.user("bob"))
                let tablet = try await device(of: phone, "bob", in: cluster)
                try await alice.connect(to: cluster[1])
                try await tablet.connect(to: cluster[2])
                for number in 1...20 { await alice.say("\(number)", to: phone) }
                try await tablet.hear(20)
                try await alice.all(.delivered)
                let waiting = try await cluster.status().map(\.pendingMessages)
                try #require(waiting.max() == 20, "the phone has not stored them: \(waiting)")
                let removed = try await NodeResources(cluster[3].address).request(
                    .DELETE, "/v1/devices/\(phone.credentials.device)", token: tablet.credentials.token)
                try #require(removed.status == 204)
                try await cluster.empty()
                // The finder of the phone gets nothing with its token.
                let found = try await NodeResources(cluster[1].address).request(
                    .GET, "/v1/me", token: phone.credentials.token)
                try #require(found.status == 401)
                let new = try await device(of: tablet, "bob", in: cluster)
                try await new.connect(to: cluster[3])
                await alice.say("new phone?", to: tablet)
                try await wait(for: "the new phone to get it") { await new.received.last == "new phone?" }
                try await tablet.hear(21)
                // The new phone may get the latest earlier messages, which the owners have not deleted yet. No later
                // message may be missing.
                let before = await new.received.dropLast()
                let expected: [String] = Array((1...20).map(String.init).suffix(before.count))
                try #require(Array(before) == expected)
                try #require(await tablet.received == (1...20).map(String.init) + ["new phone?"])
                try await cluster.empty()
            }
        }

        @Test func `travelling between nodes while others write: no message is lost, duplicated or out of order`()
            async throws
        {
            try await TestCluster.run(3) { cluster in
                let (alice, bob) = (try await cluster.user("alice"), try await cluster.user("bob"))
                try await alice.connect(to: cluster[1])
                for stop in 0..<9 {
                    try await bob.connect(to: cluster[stop % 3 + 1])
                    for number in 1...40 { await alice.say("\(stop * 40 + number)", to: bob) }
                    // Every second time bob leaves in the middle of the messages.
                    if stop % 2 == 0 { try await bob.hear(stop * 40 + 20) }
                }
                try await bob.hear(360)
                try await alice.all(.delivered)
                try #require(await bob.received == (1...360).map(String.init))
                try await cluster.empty()
            }
        }
    }
}
