import ArgumentParser
import RoostAdmin
import RoostCore

/// `roost group`
struct GroupCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "group", abstract: "Inspect groups.", subcommands: [Show.self])

    /// `roost group show`
    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show", abstract: "Show a group's members and state, but no messages.",
            discussion: """
                A new version of the member list takes effect once the owners have put it in order with the messages. \
                That takes a moment and needs a majority of the owners.
                """)

        @Argument(help: "The group's address, such as ~5f0c2a91d3e4b687.")
        var group: String
        @OptionGroup var node: NodeOption
        @Flag(help: "Print JSON.")
        var json = false

        func validate() throws {
            guard Address(group)?.kind == .group else {
                throw ValidationError("'\(group)' is not a group address: ~ and 16 lowercase hexadecimal digits")
            }
        }

        func run() async throws {
            let group = try await node.get("/admin/v1/group?group=\(group)", as: GroupAnswer.self)
            if json { return try printJSON(group) }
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
}
