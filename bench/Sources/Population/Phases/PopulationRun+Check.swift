import Foundation
import RoostConnection
import RoostCore
import RoostFrames

extension PopulationRun {
    private struct Keys: Decodable {
        struct Device: Decodable {
            let prekey: Data
        }

        let entries: [Data]
        let prekeys: [Device]
    }

    private struct Members: Decodable {
        struct Member: Decodable {
            let user: String
        }

        let members: [Member]
    }

    func check() async throws -> [Figure] {
        try await requireAllAccounts()
        let (nodes, circles) = (cluster.nodes, population.circles(.checked, count: options.sample))
        for (turn, index) in circles.enumerated() {
            let circle = try Circle(index, .idle)
            try await check(circle.members[turn % Circle.size], of: circle, at: nodes[turn % nodes.count].address)
        }
        return [Figure("accounts checked and complete", Double(circles.count), .count)]
    }

    /// A client sees what a majority has. The nodes' own counts show whether a third copy is missing.
    func requireAllAccounts() async throws {
        let each = try (Circle.size - 1) * Circle(0, .idle).waiting.count + (isRestored ? 1 : 0)
        let waiting = population.idleAccounts * each
        let end = ContinuousClock.now + (isRestored ? cluster.patience : .seconds(Waiting.timeoutSeconds))
        // A node counts all accounts in its cache for each request, and the groups of a restore fill that cache.
        let pause: Duration = isRestored ? .seconds(15) : .milliseconds(100)
        for (metric, wanted) in [("roost_accounts", population.accounts), ("roost_mailbox_pending_messages", waiting)] {
            try await ClusterWatch(cluster).until("\(metric) has three copies of \(wanted)", every: pause) {
                let counts = try await cluster.values(metric).map { Int($0) }
                if counts.reduce(0, { $0 + min($1, wanted) }) >= 3 * wanted { return true }
                guard .now < end else { throw BenchFailure("\(metric) is \(counts), not three copies of \(wanted)") }
                return false
            }
        }
    }

    private func check(_ member: Resident, of circle: Circle, at node: NodeAddress) async throws {
        let messages = try await ResidentSession(member, at: node).messages.filter { !isRestored || !$0.from.isGroup }
        let others = circle.others(than: member)
        let areIntact = others.allSatisfy { other in
            let own = messages.filter { $0.from == other.address }
            return own.map(\.number) == circle.waiting
                && own.allSatisfy { $0.content == member.message($0.number, from: other) }
        }
        guard areIntact, messages.count == others.count * circle.waiting.count else {
            let list = messages.map { "\($0.from) \($0.number)" }
            throw BenchFailure("the waiting messages of \(member.name) have changed. It got \(list)")
        }
        let resources = NodeResources(node, token: member.token.text)
        let keys = try await JSONDecoder().decode(Keys.self, from: Data(resources.get("/v1/users/\(member.name)/keys")))
        guard keys.entries == [Data(member.chainEntry)], keys.prekeys.map(\.prekey) == [Data(member.prekey)] else {
            throw BenchFailure("the keys of \(member.name) have changed")
        }
        let address = Address(group: circle.group)
        let group = try await JSONDecoder().decode(Members.self, from: Data(resources.get("/v1/groups/\(address)")))
        guard group.members.map(\.user) == circle.members.map(\.name.text) else {
            throw BenchFailure("the members of \(address) have changed")
        }
    }
}
