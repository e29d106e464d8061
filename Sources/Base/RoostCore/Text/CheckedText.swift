/// The rule for a kind of text.
public protocol TextRule: Sendable {
    /// The maximum length, in bytes of UTF-8.
    static var bytesMax: Int { get }
    /// Whether a text of at most ``bytesMax`` bytes is valid.
    static func allows(_ text: String) -> Bool
}

/// A text from outside that has passed the rule of its kind. It cannot be created in another way.
///
/// Each kind is a separate type, so that an unchecked text cannot be used by mistake.
public struct CheckedText<Rule: TextRule>: Equatable, Sendable, CustomStringConvertible {
    /// The original text.
    public let text: String

    /// Checks a text; `nil` if it is invalid. Takes linear time.
    public init?(_ text: String) {
        guard text.utf8.count <= Rule.bytesMax, Rule.allows(text) else { return nil }
        self.text = text
    }

    /// Whether the text is empty.
    public var isEmpty: Bool { text.isEmpty }

    /// The original text.
    public var description: String { text }

    /// Compares bytes: comparing two `String`s takes quadratic time if both are long runs of combining marks.
    public static func == (left: Self, right: Self) -> Bool {
        left.text.utf8.elementsEqual(right.text.utf8)
    }
}

extension CheckedText: ExpressibleByStringLiteral {
    /// Creates a text from a literal in our own code, which must be valid.
    public init(stringLiteral text: StaticString) {
        guard let checked = Self(text.description) else {
            preconditionFailure("'\(text)' breaks the rule of \(Rule.self)")
        }
        self = checked
    }
}

extension ByteReader {
    /// Reads and checks a text.
    public mutating func readCheckedText<Rule>() throws(ByteReaderError) -> CheckedText<Rule> {
        guard let text = CheckedText<Rule>(try readText(limit: Rule.bytesMax)) else { throw .invalidText }
        return text
    }
}
