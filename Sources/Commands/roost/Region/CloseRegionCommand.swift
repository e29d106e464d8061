import ArgumentParser
import RoostAPI
import RoostAdmin
import RoostOperator

/// `roost region close`
struct CloseRegionCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "close", abstract: "Move all that a region has into another one, so that it can be switched off.",
        discussion: """
            Accounts, groups, files, chat backups, addresses, invitations, reports and single sign-ons move while \
            people go on talking. Lead their devices to other regions first: the closing one takes no sign-ups, \
            new groups or uploads.

            The command shows a plan first. If it is interrupted, run it again.
            """)

    private static let path: String = "/admin/v1/regions/close"
    /// A pass can copy all files of a region.
    private static let answerSeconds: Int = 86_400
    /// So many passes in a row may find the same.
    private static let repeatsMax: Int = 10

    @Argument(help: "The region to close.", transform: UserOptions.folded)
    var name: String
    @Option(help: ArgumentHelp("The region that takes its data.", valueName: "region"), transform: UserOptions.folded)
    var into: String?
    @Flag(help: "Open the region again. What has moved stays where it is.")
    var cancel: Bool = false
    @Flag(help: "Only show the plan.")
    var dryRun: Bool = false
    @Flag(help: "Do not ask for confirmation.")
    var yes: Bool = false
    @Flag(help: "Print JSON: the last pass, or the plan if nothing is changed.")
    var json: Bool = false
    @OptionGroup var node: NodeOption

    func validate() throws {
        guard cancel == (into == nil) else { throw ValidationError("Add either --into REGION or --cancel.") }
        guard !(cancel && dryRun) else { throw ValidationError("--cancel has no plan: leave out --dry-run.") }
    }

    func run() async throws {
        guard let into else {
            let list: RegionsAnswer = try await node.post(
                "\(Self.path)/cancel", ["name": name], answerSeconds: Self.answerSeconds, as: RegionsAnswer.self)
            return json ? try printJSON(list) : print("Region \(name) is open.")
        }
        var answer: ClosingAnswer = try await post("/plan", into: into)
        say("This moves \(answer.found.text) from \(name) to \(into).")
        say(
            "From now on, \(name) takes no sign-ups, new groups or uploads. Its audit list and reset links stay behind."
        )
        warn(of: answer, "will lose", into: into)
        if !dryRun {
            if !yes { try ChangeOptions.ask() }
            answer = try await empty(into: into)
            warn(of: answer, "have lost", into: into)
        }
        if json { try printJSON(answer) }
        guard answer.found.damagedFiles == 0 else {
            throw Refused(
                "All has moved but damaged files: \(answer.found.damagedFiles). They are lost if you unlink \(name).")
        }
        guard answer.closed else { return }
        say("Region \(name) is empty, and can be switched off. Back up \(into), and stop the nodes of \(name).")
        say("Then run in \(into) at once, because nobody can sign up meanwhile: roost region unlink \(name)")
    }

    private func empty(into: String) async throws -> ClosingAnswer {
        var (last, repeats): (RegionStock, Int) = (RegionStock(), 0)
        var ended: Set<String> = []
        while repeats < Self.repeatsMax {
            var answer: ClosingAnswer = try await post("", into: into)
            ended.formUnion(answer.found.endedSignOns)
            if answer.found.isEmpty {
                answer.found.endedSignOns = ended.sorted()
                return answer
            }
            say("A pass has worked on \(answer.found.text). Looking for more.")
            (last, repeats) = (answer.found, answer.found == last ? repeats + 1 : 0)
            try await Task.sleep(for: .seconds(repeats))
        }
        throw Refused("Region \(name) still has \(last.text). See roost status in both regions, then run this again.")
    }

    private func warn(of answer: ClosingAnswer, _ verb: String, into: String) {
        let names: String = Set(answer.found.endedSignOns).sorted().joined(separator: ", ")
        guard !names.isEmpty else { return }
        say("These accounts \(verb) their single sign-on, which opens another account in \(into): \(names).")
        say("Their devices stay logged in. For a new login, run after the closing: roost user reset-password NAME")
    }

    private func post(_ step: String, into: String) async throws -> ClosingAnswer {
        try await node.post(
            Self.path + step, ["name": name, "into": into], answerSeconds: Self.answerSeconds, as: ClosingAnswer.self)
    }

    private func say(_ line: String) { if !json { print(line) } }
}
