import Foundation

/// One line of the chat.
enum ChatLine {
    /// A message that is new or has changed.
    case message(ShownMessage)
    /// A message that `/history` or `/search` has found.
    case found(ShownMessage)
    /// A remark of the program.
    case note(String, Date = Date())

    var shown: ShownMessage? {
        switch self {
        case .message(let shown), .found(let shown): shown
        case .note: nil
        }
    }

    /// Changes the message, if the line has one.
    mutating func update(_ change: (inout ShownMessage) -> Void) {
        guard var shown else { return }
        change(&shown)
        if case .found = self { self = .found(shown) } else { self = .message(shown) }
    }
}
