import NIOCore
import NIOPosix

/// A group of hostile clients. Each runs its own attack for the planned time.
package enum AttackerPool {
    /// The names of all attacks, those with an account first.
    package static var attacks: [String] { (Attack.ofAccounts + Attack.ofStrangers).map(\.name) }

    /// The numbers of attacks with and without an account. With that many attackers, each attack runs once.
    package static var attacksOfAccounts: Int { Attack.ofAccounts.count }
    package static var attacksOfStrangers: Int { Attack.ofStrangers.count }

    /// Runs all attackers at once and returns when the last has stopped.
    package static func run(_ plan: HostilePlan) async -> HostileReport {
        let deadline = NIODeadline.now() + .seconds(Int64(plan.seconds))
        return await withTaskGroup(of: (String, HostileReport.Tally).self) { tasks in
            // If there are fewer attackers than attacks, each seed runs different ones.
            let shift = Int(plan.seed % 1000)
            func start(_ attacks: [Attack], as accounts: [HostilePlan.Account?]) {
                for (index, account) in accounts.enumerated() where !attacks.isEmpty {
                    let attack: Attack = attacks[(index + shift) % attacks.count]
                    let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.next()
                    tasks.addTask {
                        let attacker = Attacker(plan, index: index, account: account, deadline: deadline, loop: loop)
                        await attack.run(attacker)
                        return (attack.name, attacker.tally)
                    }
                }
            }
            start(chosen(Attack.ofAccounts, plan), as: plan.accounts)
            start(chosen(Attack.ofStrangers, plan), as: Array(repeating: nil, count: plan.strangers))
            var report = HostileReport()
            for await (name, tally) in tasks {
                report.attacks[name, default: .init()].add(tally)
            }
            return report
        }
    }

    private static func chosen(_ attacks: [Attack], _ plan: HostilePlan) -> [Attack] {
        plan.only.isEmpty ? attacks : attacks.filter { attack in plan.only.contains { attack.name.contains($0) } }
    }
}
