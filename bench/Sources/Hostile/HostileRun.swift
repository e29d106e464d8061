import NIOHTTP1
import RoostConnection
import RoostHostile

/// One of the compared runs.
struct HostileRun {
    var mixed: MixedOptions
    let nodes: [NodeAddress]
    let servers: [ServerProcess]
    let people: [AccountFile.Account]
    let known: KnownDevice

    /// The results of one run for honest people, and the resources that the nodes used.
    struct Day: Encodable, Sendable {
        var name: String
        var talk: MixedReport
        var errands: BackgroundRequests.Result
        var knownLogins: KnownDevice.Result
        var attackers: HostileReport?

        /// All errors of honest people: refused requests, and messages that did not arrive as they should.
        var errors: [String: Int] {
            var errors = talk.counts.refusals.merging(errands.failures, uniquingKeysWith: +)
            errors["disconnects"] = talk.counts.disconnects
            errors["missing"] = talk.missing
            errors["twice"] = talk.counts.duplicates
            errors["out of order"] = talk.counts.misordered
            errors["damaged"] = talk.counts.damaged
            errors["logins of a known device"] = knownLogins.tried - knownLogins.succeeded
            return errors.filter { $0.value > 0 }
        }
    }

    /// Adds senders as contacts of their readers, because attackers use up the share of a mailbox that strangers have.
    func befriend() async throws {
        let plan = MixedPlan(people: people.flatMap { $0.devices.prefix(1) }, groups: [], seed: mixed.seed)
        let progress = Progress()
        for (writer, readers) in plan.contacts.enumerated() {
            try await withThrowingTaskGroup(of: Void.self) { group in
                for reader in Set(readers) {
                    let (node, token) = (NodeResources(nodes[reader % nodes.count]), plan.people[reader].token)
                    let path = "/v1/contacts/\(people[writer].user)"
                    group.addTask {
                        let answer = try await node.request(.PUT, path, token: token)
                        guard answer.isSuccess else { throw answer.refusal(of: path) }
                    }
                }
                try await group.waitForAll()
            }
            progress.show("contacts: \(writer + 1) of \(people.count) people are known to their readers")
        }
        progress.end()
    }

    /// Lets people write and send requests for one run, with the attackers of `plan` if there is one.
    func run(_ name: String, _ plan: HostilePlan? = nil) async throws -> Day {
        let errands = BackgroundRequests(nodes: nodes, people: people)
        let attackers = Attackers()
        let seconds = mixed.seconds
        let day = Incident(name: name, share: 0) { [known] in
            async let logins: Void = known.run(seconds: seconds)
            async let visits: Void = errands.run(seconds: seconds)
            if let plan { await attackers.ended(try await AttackerPoolCommand.run(plan)) }
            try await visits
            try await logins
            return ""
        }
        print("\(name): \(seconds) s")
        let report = try await MixedRun(
            scenario: name, options: mixed, nodes: nodes, servers: servers,
            people: people.flatMap { $0.devices.prefix(1) },
            incidents: [day], hasAttackers: true
        ).run()
        return Day(
            name: name, talk: report, errands: await errands.result, knownLogins: await known.result,
            attackers: await attackers.report)
    }
}

/// Keeps the attackers' report until the run is over.
private actor Attackers {
    private(set) var report: HostileReport?

    func ended(_ report: HostileReport) {
        self.report = report
    }
}
