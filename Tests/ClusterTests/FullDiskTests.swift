import RoostDevice
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// A disk that is filled to the last byte.
    @Suite(.serialized, .needsRoot) struct FullDisks {
        @Test func `a node starts on a full disk, and people can read their waiting messages`() async throws {
            try await TestCluster.run(1, plan: { $0.smallDisks = [128] }) { cluster in
                let alice = try await cluster.user("alice")
                let bob = try await cluster.user("bob")
                try await alice.connect(to: cluster[1])
                let texts = (1...20).map { "number \($0)" }
                for text in texts { await alice.say(text, to: bob) }
                try await alice.all(.sent)
                await alice.disconnect()

                try await cluster[1].kill()
                try await #require(cluster[1].disk).fill(spare: 0)
                try await cluster[1].start()
                try await bob.connect(to: cluster[1])
                try await wait(for: "bob to have everything") { await bob.received == texts }
                try await cluster.empty()
            }
        }
    }
}
