import RoostConnection
import RoostCore

/// `kill -9` of one node, chosen by its role for a user, or of all nodes.
struct KillNode: Nemesis {
    enum Role: String, CaseIterable {
        case owner = "an owner"
        case senderGateway = "a sender's gateway"
        case readerGateway = "a reader's gateway"
        case all = "all nodes at once"
    }

    let role: Role
    private var victims: [ClusterNode] = []
    /// The time from the signal to the end of the processes. Clients cannot notice the kill while the sockets are open.
    private(set) var excusedSeconds = 0.0

    init(_ role: Role) {
        self.role = role
    }

    var name: String { "kill -9 of \(role.rawValue)" }

    /// Clients of the killed node have to find another one in this time.
    var stallSecondsMax: Double? { role == .all ? nil : 2 }

    mutating func inject(_ context: NemesisContext) async throws -> String {
        switch role {
        case .owner: victims = [try await owner(context)]
        case .senderGateway, .readerGateway:
            let user = context.randomUser()
            let address = try await context.workload.node(of: user)
            victims = [address.flatMap(context.cluster.node(at:)) ?? context.randomNode()]
        case .all: victims = context.cluster.nodes
        }
        let signalled = ContinuousClock.now
        for node in victims { node.signal(9) }
        for node in victims { try await node.kill() }
        excusedSeconds = signalled.duration(to: .now) / .seconds(1)
        try await context.last(role == .all ? 0...2 : 2.5...8)
        let names = victims.map(\.name).joined(separator: ", ")
        return excusedSeconds < 1 ? names : "\(names), \(Int(excusedSeconds)) s to exit"
    }

    mutating func heal(_ context: NemesisContext) async throws {
        for node in victims { try await node.launch() }
        for node in victims { try await node.ready() }
    }

    private func owner(_ context: NemesisContext) async throws -> ClusterNode {
        let user = context.users[context.randomUser()].user
        let owners = try await context.cluster.owners(of: user)
        let name = owners.isEmpty ? "" : owners[context.random.below(owners.count)]
        return context.cluster.nodes.first { $0.name == name } ?? context.randomNode()
    }
}
