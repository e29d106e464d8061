import ArgumentParser
import Foundation
import RoostHostile
import RoostPrograms

/// The attackers, in a separate process, so that it can have a lower priority than all others.
struct AttackerPoolCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "attacker-pool", abstract: "Run the attackers of `hostile` in a separate process.",
        shouldDisplay: false)

    @Option(help: "File with the plan as JSON; the result replaces it.")
    var plan: String

    func run() async throws {
        let url = URL(fileURLWithPath: plan)
        let plan = try JSONDecoder().decode(HostilePlan.self, from: Data(contentsOf: url))
        // Some attacks open several sockets at once.
        try OpenFiles.require((plan.accounts.count + plan.strangers) * 4)
        try leaveSchedulingGroup()
        try JSONEncoder().encode(await AttackerPool.run(plan)).write(to: url)
    }

    /// Linux may divide the processors among sessions first, so that a priority only counts within one. The attackers
    /// have their own session, which Ctrl-C does not reach: they end with their parent instead.
    private func leaveSchedulingGroup() throws {
        let parent = getppid()
        Thread.detachNewThread {
            while getppid() == parent { sleep(1) }
            Foundation.exit(1)
        }
        // The leader of a process group cannot start a session.
        setpgid(0, getpgid(parent))
        guard setsid() > 0, let group = FileHandle(forWritingAtPath: "/proc/self/autogroup") else { return }
        try group.write(contentsOf: Data("19".utf8))
    }

    /// Runs this program with `plan` and waits for its end.
    ///
    /// The attackers only get processor time that no other process needs, because their work is not that of the nodes.
    static func run(_ plan: HostilePlan) async throws -> HostileReport {
        let file = FileManager.default.temporaryDirectory.appending(path: "roost-hostile-\(UUID().uuidString).json")
        try JSONEncoder().encode(plan).write(to: file)
        let outcome: Program.Outcome = try await Program.finish([
            "/usr/bin/chrt", "--idle", "0", Program.ownPath, "attacker-pool", "--plan", file.path,
        ])
        guard outcome.code == 0 else {
            let status: Int32 = outcome.code < 0 ? 128 - outcome.code : outcome.code
            throw BenchFailure("the attackers ended with status \(status):\n\(outcome.printed)")
        }
        let report = try JSONDecoder().decode(HostileReport.self, from: Data(contentsOf: file))
        try FileManager.default.removeItem(at: file)
        return report
    }
}
