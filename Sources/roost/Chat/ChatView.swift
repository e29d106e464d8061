/// How a chat reads input and shows itself: on a terminal or as plain lines.
protocol ChatView: AnyObject {
    /// Shows the lines. `changed` holds the indices of those that are new or have a new tick.
    func show(_ lines: [ChatLine], changed: [Int], status: ChatStatus)
    /// Translates keys into input.
    func handle(_ keys: [UInt8]) -> [ChatInput]
    /// Restores the terminal.
    func close()
}

/// What the user has entered.
enum ChatInput: Equatable {
    case line(String)
    case end
    /// A line is being typed.
    case typing
}

/// The status line: user, recipient and connection.
struct ChatStatus: Equatable {
    var user: String
    var peer: String?
    var connection: String
    var unsent: Int
    /// The recipient's presence; empty if unknown.
    var standing = ""
    /// The progress of a file; empty if none is being transferred.
    var transfer = ""

    /// The status in one line.
    var text: String {
        let waiting = unsent == 0 ? "" : ", \(unsent) unsent"
        let other = peer.map { "→ \($0)\(standing.isEmpty ? "" : " (\(standing))")" } ?? "(no recipient: /to NAME)"
        return "\(user) \(other) · \(connection)\(waiting)\(transfer.isEmpty ? "" : " · \(transfer)")"
    }
}
