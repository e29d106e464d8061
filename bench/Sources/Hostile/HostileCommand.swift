import ArgumentParser
import RoostConnection
import RoostHostile

struct HostileCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "hostile", abstract: "Compare `mixed` without and with hostile clients.",
        discussion: """
            Runs the same workload three times: alone, with attackers, and alone again. Each attacker misuses the \
            nodes in one way: it fills mailboxes, forges receipts, never reads, tries passwords, holds connections, \
            and so on. The run fails if honest people get errors, miss a message, or wait longer than --ratio-max \
            allows, and if a node grows by more than --growth-max.

            The attackers run in a separate process with the lowest priority, so that the result shows their cost \
            for the nodes and not the shared machine. They connect from their own addresses in 127.0.0.0/8.

            ./bench/run hostile --nodes http://127.0.0.1:7400,http://127.0.0.1:7410,http://127.0.0.1:7420 --seconds 60
            """)

    @OptionGroup var cluster: ClusterOptions
    @OptionGroup var mixed: MixedOptions
    @OptionGroup var hostile: HostileOptions
    @OptionGroup var output: OutputOptions

    /// Effects that outlast the attackers show at once.
    private static let secondsAfterMax = 60

    func run() async throws {
        if hostile.attacks { return print(AttackerPool.attacks.joined(separator: "\n")) }
        let nodes = try cluster.addresses()
        try OpenFiles.require(mixed.people)
        try await cluster.checkNodes()
        let servers = try cluster.servers()
        try OpenFiles.warn(about: servers, sockets: mixed.people + hostile.strangers * 4, nodes: nodes.count)
        let people = try await AccountPool(nodes: nodes, path: cluster.credentials).accounts(mixed.people)
        let attackers = try await AccountPool(nodes: nodes, path: cluster.credentialsOfAttackers)
            .accounts(hostile.accounts + HostileOptions.accomplices)
        guard let last = people.last else { throw BenchFailure("--people must be at least 1") }
        var run = HostileRun(
            mixed: mixed, nodes: nodes, servers: servers, people: people, known: KnownDevice(of: last, nodes: nodes))
        try await run.befriend()
        var report = HostileComparison(
            facts: try RunFacts("hostile", nodes: nodes), options: hostile, alone: try await run.run("alone"))
        let plan = plan(nodes: nodes, attackers: attackers, victims: people)
        report.beside = try await run.run("beside attackers", plan)
        run.mixed.seconds = min(mixed.seconds, HostileCommand.secondsAfterMax)
        report.after = try await run.run("after them")
        report.facts.finish()
        try output.show(report)
        guard report.complaints.isEmpty else { throw BenchFailure("honest people were affected: see above") }
    }

    private func plan(
        nodes: [NodeAddress], attackers: [AccountFile.Account], victims: [AccountFile.Account]
    ) -> HostilePlan {
        let accounts = attackers.compactMap { account in
            account.devices.first.map {
                HostilePlan.Account(
                    user: account.user, password: account.password, device: "\($0.device)", token: $0.token)
            }
        }
        var plan = HostilePlan(
            nodes: nodes.map { .init(host: $0.host, port: $0.port) },
            accounts: Array(accounts.prefix(hostile.accounts)),
            accomplices: Array(accounts.dropFirst(hostile.accounts)), strangers: hostile.strangers,
            victims: victims.map(\.user), seconds: mixed.seconds)
        plan.seed = mixed.seed
        plan.only = (hostile.only ?? "").split(separator: ",").map(String.init)
        plan.sharesAddress = hostile.oneAddress
        return plan
    }
}
