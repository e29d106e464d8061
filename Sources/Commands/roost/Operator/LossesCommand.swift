import ArgumentParser
import RoostAdmin
import RoostConnection
import RoostCore
import RoostOverview
import RoostServerCore

/// `roost losses`
struct LossesCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "losses", abstract: "Show and accept the loss of data of which no node has a whole copy.",
        subcommands: [List.self, Accept.self, DeclareLossCommand.self], defaultSubcommand: List.self)

    private static let path: String = "/admin/v1/losses"

    private static func fetch(from node: NodeOption) async throws -> LossesAnswer {
        do {
            let answer: LossesAnswer = try await node.get(path, as: LossesAnswer.self)
            guard answer.hasCluster != false || !answer.losses.isEmpty else {
                throw Refused("This node belongs to no cluster, so it cannot tell what is lost. See roost status.")
            }
            return answer
        } catch ClientError.refused(_, status: 404, _, _) {
            throw Refused("This node runs a release that records no losses. Upgrade it, or ask another node.")
        }
    }

    /// Waits a while for the nodes to accept a loss of owners, so that a script can go on. Says what is left to do.
    static func awaitLostOwners(at node: NodeOption) async throws {
        Output.warning(
            "The last changes on the lost disks may be undone: check roost user list, roost sign-up and the groups.")
        for _ in 0..<30 {
            let known: LossesAnswer
            do {
                known = try await fetch(from: node)
            } catch {
                // The ring has changed all the same.
                return Output.warning("Cannot say whether accounts are lost: \(error)")
            }
            guard !known.losses.isEmpty else { return }
            guard known.losses.contains(where: { $0.cause == DataLoss.Cause.lostOwners.rawValue }) else {
                return Output.warning("Status warns, and all backups stay, until you have checked: see roost losses.")
            }
            try await Task.sleep(for: .milliseconds(500))
        }
        Output.warning("Accounts may be lost, and their names stay closed: see roost losses.")
    }

    private static func printDoubts(of answer: LossesAnswer) {
        for doubt in answer.doubts { Output.line("More may be lost: \(doubt).") }
    }

    /// `roost losses list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list", abstract: "Show what is lost, when it was found, and whose it was.",
            discussion: "It exits with 0 whenever a member answers. To watch for losses, use roost status --check.")

        private static let causes: [String: String] = [
            "damagedLog": "a damaged log", "damagedFile": "missing or damaged files",
            "lostOwners": "owners that were given up",
            Loss.uncheckedChanges: "the last changes may have gone with owners that were given up",
            "olderCopy": "the nodes run on an older copy of their data. roost backup list may say who has gone back",
            "incompleteBackup": "the backup that was restored lacked it",
            Loss.lostRegion: "a region that was unlinked, or restored from an earlier time",
            Loss.uncheckedRegion: "a link or an unlink that is not complete. If it has ended, run it again. "
                + "After a restore with --alone, run roost reopen --alone",
            Loss.uncheckedBackup: "a backup cannot tell whether the nodes run on an older copy of their data, "
                + "was made during a loss that they no longer know, or has data that their restore has left out. "
                + "If they run on such a copy, run roost losses declare. Accept this if you need no older backup",
            Loss.lostRecord: "the record of losses is itself damaged or missing",
        ]

        @OptionGroup var node: NodeOption
        @Flag(help: "Print JSON.")
        var json: Bool = false

        func run() async throws {
            let answer: LossesAnswer = try await LossesCommand.fetch(from: node)
            await RegionRemarks(node: node).printScope()
            if json { return try printJSON(answer) }
            for loss in answer.accepted {
                Output.line("\(head(of: loss)) Accepted \(loss.acceptedAtMs?.utcText ?? "").")
            }
            for loss in answer.losses { ([head(of: loss)] + details(of: loss) + [""]).forEach(Output.line) }
            LossesCommand.printDoubts(of: answer)
            guard !answer.losses.isEmpty else { return print("No open loss is known.") }
            if answer.losses.contains(where: \.lost.mayUndoChanges) {
                print("Sign-up refuses the names that may be lost. To give one back to its holder: roost user add NAME")
            }
            if answer.losses.contains(where: { $0.cause == Loss.lostRegion }) {
                print("A name that had moved into an unlinked region needs that region's restore, or the acceptance.")
            }
            if answer.losses.contains(where: { $0.lost.mayUndoChanges || $0.cause == Loss.uncheckedChanges }) {
                print(
                    """
                    A lost change brings back what was before it, so check:
                      who may sign up: roost sign-up, and roost invite list
                      who must be disabled or deleted: roost user list, and roost audit
                      with the users: passwords, removed devices, blocked people and members of groups
                    """)
            }
            if answer.losses.contains(where: { !$0.lost.files.isEmpty }) {
                print("The node's log names the holders of a damaged file. Ask NAME/backup to save the chats again.")
            }
            print("Restore a backup from before the loss, or go on without the data, and delete any damaged files:")
            Output.line("  roost losses accept \(answer.losses.map(\.id).joined(separator: " "))\(node.suffix)")
        }

        private func head(of loss: Loss) -> String {
            "\(loss.id)  \(loss.foundAtMs.utcText)  \(loss.sentence) "
                + "(\(Self.causes[loss.cause] ?? loss.cause))."
        }

        private func details(of loss: Loss) -> [String] {
            let lost: LostData = loss.lost
            var lines: [String] = lost.accounts.map { "  the record of \($0)" }
            lines += lost.messages.map { "  messages from \($0.sender) to \($0.recipient): at least \($0.count)" }
            lines += lost.files.map { "  the file \($0)" }
            if !lost.unknownSlots.isEmpty {
                let place: String = lost.holdsAllNames ? "any slot" : "those slots"
                lines.append("  any account, message or change in \(place) may be gone")
            }
            if loss.lastFoundAtMs.since(loss.foundAtMs) > .seconds(60) {
                lines.append("  the latest part was found \(loss.lastFoundAtMs.utcText)")
            }
            return lines
        }
    }

    /// `roost losses accept`
    struct Accept: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "accept", abstract: "Go on without the lost data.",
            discussion: """
                Lost accounts leave their groups and everybody's contacts, so first give names back with roost user \
                add. The nodes delete the damaged files and the list of names. Anybody who may sign up can then take a \
                lost name, and roost backup deletes old backups again.
                """)

        @Argument(help: "The losses, as roost losses shows them.", transform: { $0.lowercased() })
        var ids: [String] = []
        @Flag(help: "All open losses.")
        var all: Bool = false
        @OptionGroup var node: NodeOption

        func validate() throws {
            guard all == ids.isEmpty else { throw ValidationError("give either the ids from roost losses, or --all") }
        }

        func run() async throws {
            let known: LossesAnswer = try await LossesCommand.fetch(from: node)
            LossesCommand.printDoubts(of: known)
            // The ids go into the record of who did what.
            let chosen: [String] = all ? known.losses.map(\.id) : ids
            guard !chosen.isEmpty else { return print("No open loss is known.") }
            let answer: AcceptedLossesAnswer = try await node.post(
                "\(LossesCommand.path)/accept", ["ids": chosen], answerSeconds: 600, as: AcceptedLossesAnswer.self)
            for loss in answer.losses { Output.line("Accepted \(loss.id): \(loss.sentence).") }
            for name in answer.closedNames {
                Output.line("\(name) stays taken, because it cannot leave a damaged group: do not release it.")
            }
            for name in answer.unreached { Output.line("\(name) learns of it when it answers again.") }
            guard answer.losses.count == Set(chosen).count else {
                throw Refused("A loss has changed meanwhile, and was left as it is: see roost losses.")
            }
            if known.losses.allSatisfy({ chosen.contains($0.id) }) {
                print("roost backup now deletes older backups again, also those from before the loss.")
            }
        }
    }
}
