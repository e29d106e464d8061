import ArgumentParser
import Foundation
import NIOCore
import RoostConnection
import RoostCore

struct ChatCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "chat", abstract: "Chat from the terminal.",
        discussion: """
            Type a line to send it. `/to NAME` chooses the recipient, `/group NAME PEOPLE` creates a group, `/help` \
            lists all commands. The mark behind your messages shows their progress: · accepted by a node, ✓ synced to \
            disk on a majority of the recipient's nodes, ✓✓ stored by the recipient, ✓✓ read.

            The session is stored in ~/.local/state/roost (or $XDG_STATE_HOME/roost). You can quit and come back \
            through any node: no message is lost or shown twice. Without a terminal the command reads and prints plain \
            lines, for scripts. At the end of the input it waits until everything is sent, then --linger more seconds.
            """)

    @Argument(help: "Your user name.")
    var user: String

    @Option(help: "URL of a node, or several separated by commas. If one fails, the next is tried.")
    var node = "http://127.0.0.1:7400"

    @Option(help: "Your password, needed once per device. (default: ROOST_PASSWORD, or a prompt)")
    var password: String?

    @Flag(help: "Create the account, unless this device is logged in already.")
    var register = false

    @Option(help: "Number of a device to log out, if you have too many.")
    var replace: DeviceID?

    @Option(help: "Whom to talk to at the start: a user or a group you are in.")
    var to: String?

    @Option(help: "Seconds to stay connected after the end of the input, without a terminal.")
    var linger = 0

    func run() async throws {
        guard let name = Address(user) else {
            throw ValidationError("“\(user)” is not a user name: 1 to 64 of a-z 0-9 . _ -")
        }
        let nodes = try node.split(separator: ",").map { try NodeAddress(String($0)) }
        guard !nodes.isEmpty else { throw ValidationError("--node needs at least one URL") }
        let access = ChatAccess(
            user: name, nodes: nodes, givenPassword: password, isNewAccount: register, replaced: replace)
        let store = try await access.openStore()
        if store.content.credentials == nil {
            store.content.credentials = try await access.credentials()
            try store.save()
        }
        let isTerminal = isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1
        let (events, continuation) = AsyncStream.makeStream(of: ChatEvent.self)
        let view: any ChatView
        if isTerminal {
            view = try TerminalView(events: continuation)
        } else {
            view = PlainView(events: continuation)
        }
        defer { view.close() }
        let chat = ChatSession(
            nodes: nodes, store: store, view: view, peerName: to, lingerSeconds: linger, continuation: continuation)
        try await chat.run(events)
    }
}

/// Why the chat cannot continue, as shown to the user.
struct ChatFailure: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) {
        self.description = description
    }
}
