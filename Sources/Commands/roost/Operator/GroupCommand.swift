import ArgumentParser
import Foundation
import RoostAPI
import RoostAdmin
import RoostConnection
import RoostCore
import RoostOperator

/// Which group an operator's command is about, and the output format.
struct GroupOptions: ParsableArguments {
    @Argument(
        help: "The group's address, such as ~5f0c2a91d3e4b687. The ~ is optional.", transform: GroupOptions.folded)
    var group: String
    @OptionGroup var node: NodeOption
    @Flag(help: "Print JSON.")
    var json: Bool = false

    func validate() throws {
        guard Address(group)?.kind == .group else {
            throw ValidationError(
                "'\(group)' is not a group address: ~ and 16 hexadecimal digits. Find it with roost group list")
        }
    }

    /// An address as people type it, in the form that nodes store.
    @Sendable static func folded(_ text: String) -> String {
        let plain: String = text.trimmingCharacters(in: .whitespacesAndNewlines).lowercased()
        return Address("~\(plain)")?.kind == .group ? "~\(plain)" : plain
    }

    func read() async throws -> GroupAnswer {
        try await node.get("/admin/v1/group?group=\(group)", as: GroupAnswer.self)
    }

    /// Posts a change, and says what the members see of it. `deed` continues a sentence that begins with its author.
    func change(_ verb: String, _ body: [String: String], deed: String, unchanged: String) async throws {
        let answer: GroupAnswer = try await node.post("/admin/v1/groups/\(group)/\(verb)", body, as: GroupAnswer.self)
        if json {
            try printJSON(answer)
        } else {
            let outcome: String? = answer.changedBy.map { "The members see: \($0) \(deed)" }
            Output.line("\(answer.group)  \(answer.name)")
            Output.line(outcome ?? unchanged)
        }
        if answer.versionInForce < answer.version {
            Output.warning(
                "The change is stored, but the members are not told yet. After a restore, that needs roost reopen. "
                    + "Otherwise see roost status.")
        }
        if answer.changedBy != nil {
            Output.warning("A restore from an earlier backup undoes this. Then run the command again.")
        }
    }
}

/// `roost group`
struct GroupCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "group", abstract: "List, inspect and dissolve groups, and give one a new admin.",
        subcommands: [List.self, Show.self, Promote.self, Dissolve.self])

    /// `roost group list`
    struct List: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "list", abstract: "List or search the groups, with their admins.",
            discussion: "Without --member, it reads every group of this region. Dissolved ones are left out.")

        private struct Answer: Encodable {
            let total: Int
            let groups: [ListedGroup]
            let unreadable: [String]
            let next: String?
        }

        /// More would make every line of the table long.
        private static let adminsShown: Int = 3

        @Option(help: "Only groups with this text in their name.")
        var search: String = ""
        @Option(help: ArgumentHelp("Only this user's groups.", valueName: "name"), transform: UserOptions.folded)
        var member: String?
        @Flag(help: "Only groups in which no admin has an active account.")
        var withoutAdmin: Bool = false
        @Option(help: "The number of groups on a page; 0 for all. (default: 100 on a terminal, otherwise all)")
        var limit: UInt32?
        @Option(
            help: ArgumentHelp("Begin the page after this group.", valueName: "address"),
            transform: GroupOptions.folded)
        var after: String?
        @OptionGroup var node: NodeOption
        @Flag(help: "Print JSON.")
        var json: Bool = false

        func validate() throws {
            if let member { try UserOptions.check(member) }
            if let after, Address(after)?.kind != .group {
                throw ValidationError("--after takes a group address: ~ and 16 hexadecimal digits")
            }
        }

        func run() async throws {
            let (all, unreadable): ([ListedGroup], [String]) = try await groups()
            let rest: ArraySlice<ListedGroup> = all.drop { $0.group <= (after ?? "") }
            let page: [ListedGroup] = Array(rest.prefix(UserSelection.pageSize(limit)))
            let next: String? = page.count < rest.count ? page.last?.group : nil
            if member == nil { await RegionRemarks(node: node).printScope() }
            for group in unreadable { Output.warning("left out: the member list of \(group) is damaged") }
            if json { return try printJSON(Answer(total: all.count, groups: page, unreadable: unreadable, next: next)) }
            let rows: [[String]] = page.map { [$0.group, "\($0.members)", Self.admins(of: $0), $0.name] }
            if !rows.isEmpty { TextTable(["group", "members", "admins", "name"], rows).lines.forEach(Output.line) }
            let total: String = "\(all.count) group\(all.count == 1 ? "" : "s")"
            Output.warning(next.map { "\(page.count) of \(total). For the next page, add --after=\($0)" } ?? total)
            if case let count = all.count(where: { !$0.hasActiveAdmin }), count > 0 {
                Output.warning("\(count) without an active admin. Choose one: roost group promote GROUP MEMBER")
            }
        }

        /// The selected groups by their addresses, and the damaged ones.
        private func groups() async throws -> ([ListedGroup], [String]) {
            let resources: NodeResources = try await node.find().access.resources
            let text: String = search.trimmingCharacters(in: .whitespaces).lowercased()
            var found: GroupDirectory.Page = try await page(member.map { "member=\($0)" } ?? "", from: resources)
            while let cursor = found.next {
                let more: GroupDirectory.Page = try await page("cursor=\(cursor)", from: resources)
                found.groups += more.groups
                found.unreadable += more.unreadable
                found.next = more.next
            }
            let selected: [ListedGroup] = found.groups.filter {
                !(withoutAdmin && $0.hasActiveAdmin) && (text.isEmpty || $0.name.lowercased().contains(text))
            }
            return (selected.sorted { $0.group < $1.group }, found.unreadable)
        }

        private func page(_ query: String, from resources: NodeResources) async throws -> GroupDirectory.Page {
            try await resources.get("/admin/v1/groups?\(query)", as: GroupDirectory.Page.self)
        }

        private static func admins(of group: ListedGroup) -> String {
            let active: [String] = group.admins.filter { $0.state == "active" }.map(\.user)
            let others: [String] = group.admins.filter { $0.state != "active" }.map { "\($0.user) (\($0.state))" }
            return NameList.abridged(active + others, to: adminsShown)
        }
    }

    /// `roost group show`
    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show", abstract: "Show a group's members and state, but no messages.",
            discussion: """
                A new version of the member list takes effect once the owners have put it in order with the messages. \
                That takes a moment and needs a majority of the owners.
                """)

        @OptionGroup var options: GroupOptions

        func run() async throws {
            let group = try await options.read()
            if options.json { return try printJSON(group) }
            print("\(group.group)  \(group.name)\(group.dissolved ? "  dissolved" : "")")
            let inForce = group.versionInForce == group.version ? "" : ", \(group.versionInForce) is in effect"
            print("  version   \(group.version)\(inForce)")
            print("  pending   \(group.underWay)")
            print("  link      \(group.hasLink ? "yes" : "no")")
            print("  owners    \(group.owners.joined(separator: ", "))")
            print("  members   \(group.members.count)")
            for member in group.members { print("    \(member.user)\(member.admin ? "  admin" : "")") }
        }
    }

    /// `roost group promote`
    struct Promote: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "promote", abstract: "Make a member an admin of a group.",
            discussion: """
                For a group whose admins are gone. All members see the change, and the former admins keep their role. \
                Only an admin of the group can take a role away.
                """)

        @OptionGroup var options: GroupOptions
        @Argument(help: "A member with an active account.", transform: UserOptions.folded)
        var member: String

        func validate() throws { try UserOptions.check(member) }

        func run() async throws {
            try await options.change(
                "promote", ["user": member], deed: "made \(member) an admin",
                unchanged: "\(member) is an admin already.")
        }
    }

    /// `roost group dissolve`
    struct Dissolve: AsyncParsableCommand {
        static let configuration: CommandConfiguration = CommandConfiguration(
            commandName: "dissolve", abstract: "End a group for good.",
            discussion: """
                Its members are told, its link and invitations end, and new messages are refused. \
                The members keep the messages that were sent before. This cannot be undone.
                """)

        @OptionGroup var options: GroupOptions
        @Flag(help: "Do not ask for confirmation.")
        var yes: Bool = false

        func run() async throws {
            if !yes { try confirm(try await options.read()) }
            try await options.change(
                "dissolve", [:], deed: "dissolved the group", unchanged: "It is dissolved already.")
        }

        private func confirm(_ group: GroupAnswer) throws {
            guard !group.dissolved else { return }
            let members: String = "\(group.members.count) member\(group.members.count == 1 ? "" : "s")"
            let question: String = "Dissolve \"\(group.name)\" with \(members) for good?"
            Output.write("\(question.escapedForTerminal) Type its address to confirm: ", to: .standardError)
            guard readLine().map(GroupOptions.folded) == options.group else {
                throw Refused("nothing was changed: type the address, or add --yes")
            }
        }
    }
}
