import ArgumentParser
import RoostOperator

/// `roost upgrade`
struct UpgradeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade", abstract: "Follow and finish a rolling upgrade.",
        discussion: """
            Restart one node after another with the new release. You can return to the old release in the same way, \
            until you run `roost upgrade finalize`.
            """,
        subcommands: [Status.self, Finalize.self], defaultSubcommand: Status.self)

    private static let path = "/admin/v1/upgrade"

    /// `roost upgrade status`
    struct Status: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "status", abstract: "Show the versions of the cluster and its members, and the next step.")

        @OptionGroup var node: NodeOption
        @Flag(help: "Print JSON.")
        var json = false

        func run() async throws {
            let report = try await node.get(UpgradeCommand.path, as: UpgradeReport.self)
            if json { return try printJSON(report) }
            for line in report.lines(suffix: node.suffix) { print(line) }
        }
    }

    /// `roost upgrade finalize`
    struct Finalize: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "finalize",
            abstract: "Raise the cluster's version to the highest that all members support. This cannot be undone.")

        private struct Outcome: Encodable {
            let previousVersion: Int
            let clusterVersion: Int
        }

        /// Longer than a node tries to get a change decided.
        private static let answerSeconds = 40

        @OptionGroup var node: NodeOption
        @Flag(help: "Do not ask for confirmation.")
        var yes = false
        @Flag(help: "Print JSON.")
        var json = false

        func run() async throws {
            let report = try await node.get(UpgradeCommand.path, as: UpgradeReport.self)
            let before = report.clusterVersion
            if let version = report.canFinalizeTo {
                if !json { print("After this, releases that do not support version \(version) refuse to start.") }
                await RegionRemarks(node: node).printOlder(than: version)
                if !yes { try ChangeOptions.ask() }
                _ = try await node.post(
                    UpgradeCommand.path + "/finalize", ["version": version], answerSeconds: Finalize.answerSeconds,
                    as: ChangeAccepted.self)
            } else if let obstacle = report.obstacle(suffix: node.suffix) {
                throw Refused("Nothing was changed. \(obstacle)")
            }
            let after = report.canFinalizeTo ?? before
            if json { return try printJSON(Outcome(previousVersion: before, clusterVersion: after)) }
            print("The cluster \(after == before ? "already" : "now") has version \(after).")
        }
    }
}
