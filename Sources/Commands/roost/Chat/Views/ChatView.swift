import RoostClient

/// How a chat reads input and shows itself: on a terminal or as plain lines. Views escape everything that they show.
@MainActor
protocol ChatView: AnyObject, Sendable {
    /// Whether a person watches, and not a script.
    var isInteractive: Bool { get }
    var inputs: AsyncStream<ChatInput> { get }
    func add(_ line: ChatLine)
    /// Shows a message that has another tick, text or reaction.
    func update(_ shown: ShownMessage)
    func remove(_ messages: Set<RoostClient.Message.ID>)
    func show(_ status: ChatStatus)
    /// Hides the next line that the user types.
    func expectPassword()
    /// Restores the terminal.
    func close()
}

/// What the user has entered. The input ends with the stream.
enum ChatInput: Equatable {
    case line(String)
    /// Ctrl-C or a signal.
    case quit
    /// A line is being typed.
    case typing
    /// Page Up is 1, Page Down -1.
    case scroll(pages: Int)
}

/// The status line: user, recipient and connection.
struct ChatStatus {
    let user: String
    var peer: String?
    var isVerified = false
    var connection = RoostClient.Connection.connecting
    var needsLink = false
    var unsent = 0
    var standing = PeerOnScreen()
    /// The progress of a file; empty if none is being transferred.
    var transfer = ""

    /// The status in one line.
    var text: String {
        let waiting = unsent == 0 ? "" : ", \(unsent) unsent"
        let facts = [isVerified ? "verified" : "", standing.text].filter { !$0.isEmpty }.joined(separator: ", ")
        let other = peer.map { "→ \($0)\(facts.isEmpty ? "" : " (\(facts))")" } ?? "(no recipient: /to NAME)"
        let parts = ["\(user) \(other)", needsLink ? "not linked: /code" : "", connection.words + waiting, transfer]
        return parts.filter { !$0.isEmpty }.joined(separator: " · ")
    }
}
