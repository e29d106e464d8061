import ArgumentParser
import Foundation
import RoostAdmin
import RoostOperator

/// `roost region`
struct RegionCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "region", abstract: "Join clusters in several parts of the world to one service.",
        discussion: "Each user has a home region, and can connect to any region. `roost user move` changes the home.",
        subcommands: [List.self, Link.self, CloseRegionCommand.self, Unlink.self], defaultSubcommand: List.self)

    private static let path: String = "/admin/v1/regions"
    /// A plan reads all accounts of all regions.
    private static let answerSeconds: Int = 3600

    /// `roost region list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "List the regions, and ask each of them.")

        @OptionGroup var node: NodeOption
        @Flag(help: "Print JSON.")
        var json: Bool = false

        func run() async throws {
            let answer: RegionsAnswer = try await node.get(path, as: RegionsAnswer.self)
            let none: String = "This cluster has no regions: see roost region link --help"
            if json { try printJSON(answer) } else { print(answer.regions.isEmpty ? none : answer.table) }
            await RegionRemarks(node: node).printSignUp()
        }
    }

    /// `roost region link`
    struct Link: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "link", abstract: "Add another cluster as a region. Both may have users.",
            discussion: """
                The command shows a plan first. If it is interrupted, run it again.

                All regions need the same cluster key. To give a running cluster this one's key, run there: \
                `roost key add FILE --from COPY_OF_THIS_KEY`, and follow its advice.
                """)

        @Argument(help: ArgumentHelp("The peer port of a node of the other cluster.", valueName: "host:port"))
        var address: String
        @Option(help: "The name of the other region: 1 to 64 of a-z 0-9 . _ -", transform: UserOptions.folded)
        var name: String
        @Option(help: "The name of this region, at its first link.", transform: UserOptions.folded)
        var ownName: String?
        @Flag(help: "Remove e-mail addresses and mobile numbers that exist twice from the other cluster's accounts.")
        var dropHandles: Bool = false
        @Flag(help: "Remove a restored region's accounts and groups that another region has too, by name or id.")
        var dropNames: Bool = false
        @Flag(help: "Only show the plan.")
        var dryRun: Bool = false
        @Flag(help: "Do not ask for confirmation.")
        var yes: Bool = false
        @Flag(help: "Print JSON: the result, or the plan if nothing is changed.")
        var json: Bool = false
        @OptionGroup var node: NodeOption

        func run() async throws {
            let plan: RegionsAnswer = try await post("plan")
            if !json { print("The regions after this change:\n\(plan.table)\n\n\(plan.conflictReport)") }
            if !json, let report = plan.signOnReport { print(report) }
            RegionRemarks.print(plan.signUp)
            if json, dryRun || plan.isBlocked { try printJSON(plan) }
            guard !plan.isBlocked else { throw Refused("Nothing was changed: some names or addresses exist twice.") }
            guard !dryRun else { return }
            if !json { print("No data moves. Linked regions cannot be separated again.") }
            if !yes { try ChangeOptions.ask() }
            let result: RegionsAnswer = try await post("link")
            if json { try printJSON(result) } else { print("Region \(name) is linked.") }
            if !json, plan.restored == true || result.lostNames != nil { print(result.lossReport) }
            guard result.isBlocked else { return }
            if !json { print(result.conflictReport) }
            throw Refused("People took the same names or addresses during the link. Resolve that now.")
        }

        private func post(_ step: String) async throws -> RegionsAnswer {
            let host: String = address.trimmingCharacters(in: .whitespacesAndNewlines)
            guard !host.contains("/") else {
                throw ValidationError("The address is no URL, but a node's peer port, such as 10.1.0.1:7401.")
            }
            let request = RegionLinkRequest(
                address: host.contains(":") ? host : "\(host):7401", name: name, ownName: ownName,
                dropHandles: dropHandles, dropNames: dropNames)
            return try await node.post("\(path)/\(step)", request, answerSeconds: answerSeconds, as: RegionsAnswer.self)
        }
    }

    /// `roost region unlink`
    struct Unlink: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "unlink", abstract: "Give up regions that are gone for good.",
            discussion: """
                If a lost region has a backup, do not unlink it: restore it, and link the new cluster. Empty a region \
                that works with `roost region close` first.
                """)

        @Argument(help: "The names of all regions that are gone.", transform: UserOptions.folded)
        var names: [String]
        @Flag(help: "Do not ask for confirmation.")
        var yes: Bool = false
        @Flag(help: "Print JSON.")
        var json: Bool = false
        @OptionGroup var node: NodeOption

        func run() async throws {
            if !json {
                print("This gives up the accounts, groups and files of \(NameList.text(names)), and cannot be undone.")
                print("What roost region close has moved to another region stays.")
            }
            if !yes { try ChangeOptions.ask() }
            let answer: RegionsAnswer = try await node.post(
                "\(path)/unlink", ["name": names.joined(separator: ",")], answerSeconds: answerSeconds,
                as: RegionsAnswer.self)
            if json { try printJSON(answer) } else { print("\(answer.table)\n\n\(answer.lossReport)") }
        }
    }
}
