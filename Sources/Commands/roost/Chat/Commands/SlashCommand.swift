/// A command of the chat, with its help.
@MainActor
struct SlashCommand {
    /// The name and the arguments, such as `/to NAME`.
    let usage: String
    let help: String
    private let action: @MainActor (ChatSession, inout CommandArguments) async throws -> Void

    private static let topics: KeyValuePairs = [
        "basics": basics, "messages": messages + polls, "files": files + storage, "groups": groups,
        "people": people, "security": security,
    ]

    init(
        _ usage: String, _ help: String,
        _ action: @escaping @MainActor (ChatSession, inout CommandArguments) async throws -> Void
    ) {
        self.usage = usage
        self.help = help
        self.action = action
    }

    private var name: String { String(usage.prefix { $0 != " " }) }

    /// Runs a line that starts with a slash.
    static func run(_ line: String, in chat: ChatSession) async throws {
        let name = line.prefix { !$0.isWhitespace }.lowercased()
        guard let command = topics.flatMap(\.value).first(where: { $0.name == (name == "/q" ? "/quit" : name) }) else {
            throw ChatFailure("unknown command \(name): /help lists all commands, // sends a line with a slash")
        }
        var arguments = CommandArguments(line.dropFirst(name.count), usage: command.usage)
        // `/erase bob` must not erase the conversation with somebody else.
        guard command.usage != command.name || arguments.isEmpty else { throw arguments.misuse }
        try await command.action(chat, &arguments)
    }

    /// The commands of a topic, or one command. Without either, an overview that fits on a small screen.
    static func help(on subject: String?) -> [String] {
        let found =
            topics.first { $0.key == subject }?.value
            ?? topics.flatMap(\.value).filter { $0.name == subject || String($0.name.dropFirst()) == subject }
        guard found.isEmpty else { return found.map { row($0.usage, $0.help) } }
        return help(on: "basics")
            + topics.dropFirst().map { topic, commands in
                row("/help \(topic)", commands.prefix(4).map(\.name).joined(separator: " ") + " …")
            }
    }

    private static func row(_ left: String, _ right: String) -> String {
        left + String(repeating: " ", count: max(2, 22 - left.count)) + right
    }
}
