import Foundation
import RoostTyping

/// Reads the arguments of a chat command from left to right.
struct CommandArguments {
    private var remaining: Substring
    /// The error for wrong arguments.
    let misuse: ChatFailure

    init(_ text: Substring, usage: String) {
        remaining = text.trimmingCharacters(in: .whitespacesAndNewlines)[...]
        misuse = ChatFailure("usage: \(usage)")
    }

    var isEmpty: Bool { remaining.isEmpty }
    /// All that is left; `nil` if it is empty.
    var rest: String? { isEmpty ? nil : String(remaining) }
    var words: [String] { remaining.split(whereSeparator: \.isWhitespace).map(String.init) }
    /// All that is left, as user names.
    var names: [String] { Typed.names(String(remaining)) }
    /// All that is left, to compare with a word such as `off`.
    var keyword: String? { rest?.lowercased() }

    /// All that is left, which must be something.
    func text() throws -> String {
        guard let rest else { throw misuse }
        return rest
    }

    /// All that is left, as a user name.
    func name() throws -> String { Typed.nameOrText(try text()) }

    /// A group and its secret: two words, or the link that a browser shows.
    func groupLink() throws -> (group: String, secret: String) {
        let path: Substring? = Typed.links(in: try text()).first?.removingPercentEncoding?
            .split(separator: "#/join/").dropFirst().first
        let parts: [String] = path?.split(separator: "/", maxSplits: 1).map(String.init) ?? words
        guard parts.count == 2 else { throw misuse }
        return (parts[0], parts[1])
    }

    mutating func word() throws -> String {
        guard let word = words.first else { throw misuse }
        remaining = remaining.dropFirst(word.count).drop(while: \.isWhitespace)
        return word
    }

    /// A number that must follow, with or without `#`.
    mutating func number<Number: FixedWidthInteger>() throws -> Number {
        guard let number = Number(try word().drop { $0 == "#" }) else { throw misuse }
        return number
    }

    /// The number of a message, if one follows. It needs its `#`, because a text may begin with a number too.
    mutating func messageNumber() throws -> Int64? {
        guard remaining.first == "#", remaining.dropFirst().first?.isNumber == true else { return nil }
        return try number() as Int64
    }

    /// All that is left, as a path. A terminal gives a file that is dropped on it quotes, backslashes or `file://`.
    func path() throws -> URL {
        let path = try text()
        let isQuoted = path.count > 2 && path.first == path.last && (path.first == "'" || path.first == "\"")
        if isQuoted { return URL(userPath: String(path.dropFirst().dropLast()).replacing("'\\''", with: "'")) }
        if path.hasPrefix("file:///"), let url = URL(string: path) { return url }
        let literal = URL(userPath: path)
        guard path.contains("\\"), !FileManager.default.fileExists(atPath: literal.path) else { return literal }
        return URL(userPath: path.replacing(/\\(.)/) { $0.output.1 })
    }
}
