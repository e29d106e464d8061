import ArgumentParser
import RoostAPI

/// `roost sign-up`
struct SignUpCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "sign-up", abstract: "Show or change who may create an account.",
        discussion: "A change holds at once on all nodes of this region. roost user add works in every mode.")

    private struct Change: Encodable {
        let mode: SignUpMode?
        let usersInvite: Bool?
    }

    @Argument(
        help: "open, invitation or closed.", completion: .list(SignUpMode.allCases.map(\.rawValue)),
        transform: { try SignUpCommand.parse(mode: $0) })
    var mode: SignUpMode?
    @Flag(inversion: .prefixedNo, help: "Whether users may invite people.")
    var usersInvite: Bool?
    @OptionGroup var node: NodeOption
    @Flag(help: "Print JSON.")
    var json = false

    private static func parse(mode text: String) throws -> SignUpMode {
        switch text.lowercased() {
        case "open": .open
        case "invitation", "invitations", "invite": .invitation
        case "closed", "close": .closed
        default: throw ValidationError("the mode is open, invitation or closed")
        }
    }

    func run() async throws {
        let path = "/admin/v1/sign-up"
        let rules: SignUpAnswer =
            mode == nil && usersInvite == nil
            ? try await node.get(path, as: SignUpAnswer.self)
            : try await node.post(path, Change(mode: mode, usersInvite: usersInvite), as: SignUpAnswer.self)
        if json { try printJSON(rules) } else { show(rules) }
        await RegionRemarks(node: node).printSignUp()
    }

    private func show(_ rules: SignUpAnswer) {
        switch rules.mode {
        case .open:
            let who = rules.passwords ? "reaches the server" : "can log in at the provider"
            print("Sign-up is open: everybody who \(who) can create an account.")
        case .invitation: print("Sign-up is by invitation. To make one: roost invite\(node.suffix)")
        case .closed: print("Sign-up is closed. To create an account: roost user add NAME\(node.suffix)")
        }
        if rules.mode != .closed { print(rules.usersInvite ? "Users may invite people." : "Only operators invite.") }
        guard rules.mode != .open else { return }
        for name in rules.ignoredBy ?? [] {
            Output.warning("Warning: \(name) runs an older release, which lets everybody sign up: upgrade it.")
        }
        for name in rules.unchecked ?? [] {
            Output.warning("Warning: the release of \(name) is unknown: run roost sign-up again when it is back.")
        }
    }
}
