import ArgumentParser
import RoostAdmin
import RoostConnection
import RoostCore
import RoostOperator
import RoostOverview

/// `roost status`
struct StatusCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Show the state of every node and what to do about problems.",
        discussion: """
            Run it on the machine of any node, as root or as the user that runs the node; no options are needed. Below \
            the table it says what the state means for users, and which command to run.

            With --check it prints one sentence for each problem, the worst first. It exits with 0 if nothing has \
            failed, 1 for a warning, 2 if data is lost or users are or will soon be without service, and 3 \
            if the node gives no answer. A loss of files alone is a warning.

            From another machine: roost status --node http://10.0.0.1:7402 --token-file FILE. The node must listen \
            there (--admin-listen), and FILE is a copy of admin-token from its data directory.
            """)

    @OptionGroup var node: NodeOption
    @Flag(help: "Print JSON: an array with one object per node, or with --check the whole overview.")
    var json = false
    @Flag(help: "Print only the problems, and exit with 0 (ok), 1 (warning), 2 (critical) or 3 (unknown).")
    var check = false

    func run() async throws {
        if check { return try await runCheck() }
        if json { return try printJSON(try await node.get("/admin/v1/status", as: [NodeStatusAnswer].self)) }
        var page: StatusPage = try await StatusCommand.page(of: node)
        let overview: OverviewChecks = await OverviewChecks(node: node)
        (page.lossLines, page.generationLines) = (overview.lossLines, overview.generationLines)
        for line in page.lines { print(line) }
        for finding in await FeatureChecks(node: node, page: page).run() { print(finding.text) }
        for finding in overview.findings { Output.line(finding.text) }
        guard let view = overview.view else { return }
        if let lag = view.followerLag, let target = view.follower?.target {
            Output.line("Changes are saved to \(target), with a lag of \(Words.span(seconds: lag.inSeconds)).")
        }
        for line in view.draftLines + (view.regionLines.isEmpty ? [] : [""] + view.regionLines) { print(line) }
    }

    private func runCheck() async throws {
        let view: Overview
        do {
            view = try await Overview.fetch(from: node)
        } catch {
            if json {
                try printJSON(["severity": "unknown", "headline": "\(error)"])
            } else {
                print("UNKNOWN: \(error)")
            }
            throw ExitCode(3)
        }
        if json { try printJSON(view) } else { view.problemLines(withHints: true).forEach(Output.line) }
        if view.severity >= .warning { throw ExitCode(view.severity == .critical ? 2 : 1) }
    }

    static func page(of node: NodeOption) async throws -> StatusPage {
        let nodes = try await node.get("/admin/v1/status", as: [NodeReport].self)
        return StatusPage(
            nodes: nodes, ring: try await known("/admin/v1/ring", of: node, as: RingReport.self),
            progress: try await known("/admin/v1/ring/progress", of: node, as: MoveProgress.self), suffix: node.suffix)
    }

    /// An answer that needs a ring; `nil` if the node still waits for one.
    private static func known<Answer: Decodable>(_ path: String, of node: NodeOption, as: Answer.Type) async throws
        -> Answer?
    {
        do {
            return try await node.get(path, as: Answer.self)
        } catch ClientError.refused(_, _, code: "NO_RING", _) {
            return nil
        }
    }
}
