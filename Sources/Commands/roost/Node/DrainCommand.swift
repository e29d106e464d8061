import ArgumentParser
import RoostAdmin
import RoostConnection
import RoostCore
import RoostOperator

/// `roost node drain`
struct DrainCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain", abstract: "Move the clients of a node to the other nodes, a few at a time.",
        discussion: """
            The node fails /readyz at once. After the notice it takes no new clients and sends the others away. It \
            keeps serving its slots. `roost node undrain` or a restart ends the drain. Run this command again to \
            change the pace.

            Exit code 0: no client is left. Exit code 1: the drain was refused, or has ended early.
            """)

    private struct Body: Encodable {
        let node: String
        let noticeS: Int
        let overS: Int
        let force: Bool
    }

    /// How long a node may be silent before the command stops waiting for it.
    private static let patience: Duration = .seconds(15)

    @ParentCommand var parent: NodeCommand
    @OptionGroup var target: DrainTarget
    @Option(
        help: ArgumentHelp("The time over which the clients leave, in seconds or with a unit: 5m.", valueName: "time"),
        transform: { try DrainCommand.seconds($0, most: DrainPace.overMax) })
    var over: Int = DrainPace.overDefault
    @Option(
        help: ArgumentHelp("The time that load balancers get before that.", valueName: "time"),
        transform: { try DrainCommand.seconds($0, most: DrainPace.noticeMax) })
    var notice: Int = DrainPace.noticeDefault
    @Flag(name: .customLong("plan"), help: "Only show what would happen.")
    var onlyPlans: Bool = false
    @Flag(help: "Drain even if no other node can take the clients.")
    var force: Bool = false
    @Flag(help: "Do not wait until the clients have left.")
    var detach: Bool = false
    @Flag(help: "Print one JSON object per line: the plan, the progress, the result.")
    var json: Bool = false

    func run() async throws {
        let asked: NodeOption = parent.asked(target.node)
        let name: String = try await target.report(from: asked).node
        var link: ClusterLink = ClusterLink(try await asked.find().access)
        let plan: DrainPlan = try await link.get(
            "/admin/v1/drain/plan\(DrainTarget.query(for: name))&noticeS=\(notice)&overS=\(over)", as: DrainPlan.self)
        if json { Output.line(try JSONLine.text("plan", plan)) }
        if let obstacle = plan.obstacle, !force {
            throw Refused("Nothing was changed, because \(obstacle). To take everybody offline, add --force.")
        }
        for line in plan.lines where !json { print(line) }
        guard !onlyPlans else { return }
        var report: DrainReport = try await link.post(
            "/admin/v1/drain", Body(node: name, noticeS: notice, overS: over, force: force), as: DrainReport.self)
        let undoing: String = "To end the drain: roost node undrain \(name)\(asked.suffix)"
        if !detach {
            let interruption: Interruption = Interruption(
                saying: try json ? JSONLine.text("detached", ["node": name]) : "\nThe drain goes on. \(undoing)")
            defer { interruption.end() }
            try await follow(&report, &link)
        }
        if json { return Output.line(try JSONLine.text("result", report)) }
        guard report.isComplete else { return print("The drain has begun, and roost status shows it. \(undoing)") }
        print("\(name) is drained. Before you stop it: roost node safe-to-stop \(name)\(asked.suffix)\n\(undoing)")
    }

    private func follow(_ report: inout DrainReport, _ link: inout ClusterLink) async throws {
        var display: ProgressDisplay = ProgressDisplay(isJSON: json)
        defer { display.close() }
        var heard: ContinuousClock.Instant = .now
        while !report.isComplete {
            guard !report.isOpen else {
                throw Refused("The drain has ended early: somebody has undrained or restarted \(report.node).")
            }
            try display.show(report, as: report.line)
            try await Task.sleep(for: .milliseconds(250))
            do {
                report = try await link.get(
                    "/admin/v1/drain" + DrainTarget.query(for: report.node), as: DrainReport.self)
                heard = .now
            } catch let error as ClientError {
                guard heard.duration(to: .now) < DrainCommand.patience else {
                    throw Refused(
                        "The drain goes on if \(report.node) still runs, but there is no news of it: \(error)")
                }
            }
        }
    }

    private static func seconds(_ text: String, most: Int) throws -> Int {
        guard let time = Quantity(text), let milliseconds = time.unit.isEmpty ? time.amount * 1000 : time.milliseconds,
            milliseconds <= Double(most) * 1000
        else { throw ValidationError("write a time up to \(most / 3600)h with one unit, such as 90s or 5m") }
        return Int((milliseconds / 1000).rounded(.up))
    }
}

extension DrainReport {
    fileprivate func line(barWidth: Int) -> String {
        let bar: String =
            barWidth > 0 ? ProgressBar.text(done: dismissed, of: dismissed + clients, width: barWidth) + " " : ""
        let step: String = givesNotice ? "Waiting for load balancers" : "\(bar)\(dismissed) sent away"
        return "\(step), \(clients) still connected, \(TimeLeft.text(seconds: Double(leftS)) ?? "long") left"
    }
}
