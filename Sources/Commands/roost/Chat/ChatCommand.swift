import ArgumentParser
import Foundation
import RoostClient

struct ChatCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "chat", abstract: "Chat from the terminal, end-to-end encrypted.",
        discussion: """
            Type a line to send it. `/to NAME` chooses the recipient, `/group NAME PEOPLE` creates a group, `/help` \
            lists all commands. The mark behind your messages shows their progress: … kept on this device, ✓ synced to \
            disk on a majority of the recipient's nodes, ✓✓ stored by the recipient, ✓✓ read.

            Your keys and your history are in ~/.local/state/roost (or $XDG_STATE_HOME/roost). You can quit and come \
            back through any node: no message is lost or shown twice. On another machine, log in without --register: \
            the chat shows how to link that device.

            Without a terminal the command reads and prints plain lines. At the end of the input it waits until \
            everything is sent, then --linger more seconds. For scripts, see also `roost send` and `roost listen`.
            """)

    @Argument(help: "Your user name.")
    var user: String

    @OptionGroup var options: ClientOptions

    @Option(help: "Whom to talk to at the start: a user or a group you are in.")
    var to: String?

    @Option(help: "Seconds to stay connected after the end of the input, without a terminal.")
    var linger: UInt32 = 0

    @Flag(help: "Wait until each line is sent. At the first one that fails, skip the rest and exit with 1.")
    var stopOnError: Bool = false

    func run() async throws {
        try await ChatFailure.escaping {
            try await options.serve(user) { @MainActor client, user in
                let isTerminal = isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1
                let view: any ChatView = if isTerminal { try TerminalView() } else { PlainView() }
                let chat = ChatSession(client, user: user, view: view, stopsOnError: stopOnError)
                let report = FailureReport(client, showsEvents: true) { await chat.note($0.description) }
                try await report.during { try await chat.run(peerName: to, linger: .seconds(linger)) }
                try await ListenerUpdates.forgetLines(of: client)
            }
        }
    }
}
