import Foundation
import NIOHTTP1
import RoostConnection
import RoostCore
import RoostDevice
import RoostHostile
import RoostNemesis
import Testing

extension ClusterProcessTests {
    /// Every attack of `./bench/run hostile` at once, with a few attackers.
    @Suite(.serialized) struct HostileCrowd {
        private func account(_ user: Credentials, password: String) -> HostilePlan.Account {
            .init(user: user.user, password: password, device: "\(user.device)", token: user.token)
        }

        private func plan(_ cluster: TestCluster, accounts: Int, strangers: Int) async throws -> HostilePlan {
            var made: [HostilePlan.Account] = []
            for number in 0..<(accounts + 2) {
                let name = "mallory\(number)"
                made.append(account(try await cluster.register(name), password: "correct horse \(name)"))
            }
            return HostilePlan(
                nodes: cluster.nodes.map { .init(host: $0.address.host, port: $0.address.port) },
                accounts: Array(made.prefix(accounts)), accomplices: Array(made.suffix(2)), strangers: strangers,
                victims: [], seconds: size(5, long: 10))
        }

        @Test func `honest people get no errors and lose no messages during all attacks at once`() async throws {
            try await TestCluster.run(3) { cluster in
                var people: [TestClient] = []
                for name in ["alice", "bob", "carol"] { people.append(try await cluster.user(name)) }
                var plan = try await plan(
                    cluster, accounts: AttackerPool.attacksOfAccounts, strangers: AttackerPool.attacksOfStrangers)
                plan.victims = people.map(\.name.text)
                for (index, person) in people.enumerated() {
                    // Senders are added as contacts, because the attackers use up the share of a mailbox that strangers
                    // have.
                    let reader = people[(index + 1) % people.count].credentials
                    let path = "/v1/contacts/\(person.name)"
                    let answer = try await NodeResources(cluster[1].address).request(.PUT, path, token: reader.token)
                    try #require(answer.isSuccess)
                    try await person.connect(to: cluster[index + 1])
                }

                async let report = AttackerPool.run(plan)
                let count = size(25, long: 50)
                for number in 1...count {
                    for (index, person) in people.enumerated() {
                        await person.say("\(number)", to: people[(index + 1) % people.count])
                    }
                    _ = try await NodeResources(cluster[number % 3 + 1].address).get("/livez")
                    try await Task.sleep(for: .milliseconds(200))
                }
                let attacks = await report
                #expect(attacks.actions > 0, "\(attacks.text)")

                for (index, person) in people.enumerated() {
                    try await person.all(.delivered)
                    let friend = people[(index + 1) % people.count]
                    let (heard, errors) = (await friend.received(from: person), await person.errors)
                    #expect(heard == (1...count).map(String.init))
                    #expect(errors.isEmpty, "\(person.name) got an error")
                    let ends = await person.ends
                    #expect(ends.isEmpty, "\(person.name) lost its connection")
                }
                for node in cluster.nodes {
                    let (isReady, bytes) = (await node.isReady(), try node.residentBytes())
                    #expect(isReady, "\(node.name) is no longer ready")
                    #expect(bytes < 512 << 20, "\(node.name) uses \(bytes >> 20) MiB of memory")
                }
            }
        }
    }
}
