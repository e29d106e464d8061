import Foundation

/// A regular expression that is searched in whole files. Swift's own `Regex` is too slow for all sources.
struct LinePattern: Sendable {
    /// Finds the lines that may be imports.
    static let imports: LinePattern = {
        do {
            return try LinePattern(#"\bimport "#)
        } catch {
            preconditionFailure("\(error)")
        }
    }()

    private let expression: NSRegularExpression

    init(_ pattern: String) throws {
        expression = try NSRegularExpression(pattern: pattern, options: .anchorsMatchLines)
    }

    /// The lines in which a match begins, counted from 1.
    func lines(in text: String) -> [Int] {
        let matches = expression.matches(in: text, range: NSRange(location: 0, length: text.utf16.count))
        let lines = matches.map { match in text.utf16.prefix(match.range.location).count { $0 == 0x0A } + 1 }
        return Set(lines).sorted()
    }
}
