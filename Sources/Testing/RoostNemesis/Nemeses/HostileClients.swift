import NIOHTTP1
import RoostConnection
import RoostCore
import RoostHostile

/// Clients that misuse the nodes in every known way, from the same address as everybody else.
struct HostileClients: Nemesis {
    let name = "hostile clients"
    let stallSecondsMax: Double? = 3
    private var accounts: [HostilePlan.Account] = []

    /// The prefix by which honest clients recognise the names of hostile ones.
    static let namePrefix = "hostile-"
    private static let password = "correct horse"
    /// The messages a second of each honest client during a long attack. Nodes guarantee eight. A faster client
    /// takes turns with the attackers, and may wait much longer than a few seconds.
    private static let honestRate = 4
    /// A client that was faster counts as busy for ten more seconds.
    private static let calmingSeconds = 12.0

    mutating func inject(_ context: NemesisContext) async throws -> String {
        let nodes = context.cluster.addresses
        let run = context.random.next() % 1_000_000
        for index in 0..<(context.isBrief ? 12 : 40) {
            let user = try await NodeResources(nodes[index % nodes.count]).register(
                "\(HostileClients.namePrefix)\(run)-\(index)", password: HostileClients.password)
            accounts.append(
                .init(
                    user: user.user, password: HostileClients.password, device: "\(user.device)", token: user.token))
        }
        if !context.isBrief {
            try await context.workload.setRate(context.users.count * HostileClients.honestRate)
            try await context.stopRequest.sleep(seconds: HostileClients.calmingSeconds)
        }
        var plan = HostilePlan(
            nodes: nodes.map { .init(host: $0.host, port: $0.port) }, accounts: Array(accounts.dropFirst(2)),
            accomplices: Array(accounts.prefix(2)), strangers: context.isBrief ? 8 : 40,
            victims: context.users.map(\.user),
            seconds: context.isBrief ? 3 : 20)
        plan.seed = run
        let report = await AttackerPool.run(plan)
        return "\(plan.accounts.count) with an account, \(plan.strangers) without, \(report.actions) actions"
    }

    /// Deletes the hostile accounts: messages in their own mailboxes would wait for ever.
    mutating func heal(_ context: NemesisContext) async throws {
        let nodes = context.cluster.addresses
        for (index, account) in accounts.enumerated() {
            let node = NodeResources(nodes[index % nodes.count])
            if let refusal = try await HostileClients.delete(account, at: node) {
                context.violated("\(account.user) could not be deleted: \(refusal)")
            }
        }
        accounts = []
        try await context.workload.setRate(nil)
    }

    /// Returns the node's refusal, if any. Leaving a hundred groups can take longer than a request may.
    private static func delete(_ account: HostilePlan.Account, at node: NodeResources) async throws -> ClientError? {
        let body = Array(#"{"password":"\#(password)"}"#.utf8)
        do {
            let answer = try await node.request(.DELETE, "/v1/me", token: account.token, json: body)
            return answer.isSuccess ? nil : answer.refusal(of: "/v1/me")
        } catch {
            let answer = try await node.request(.DELETE, "/v1/me", token: account.token, json: body)
            // The first request may have finished meanwhile, and then the token is invalid.
            return answer.isSuccess || answer.status == 401 ? nil : answer.refusal(of: "/v1/me")
        }
    }
}
