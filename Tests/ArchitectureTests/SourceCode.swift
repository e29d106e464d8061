/// Swift text in which comments and the characters of string literals are replaced by blanks, so that rules about code
/// ignore them. Lines and columns stay the same. Interpolated code in strings stays too.
struct SourceCode {
    let text: String
    let lines: [Substring]
    /// Comments that begin with two or three slashes: the line of each, counted from 1, and its text after the slashes.
    let comments: [(line: Int, text: String)]

    init(_ text: String) {
        let bytes = Array(text.utf8)
        var blanker = Blanker(bytes)
        self.text = String(decoding: blanker.blanked(), as: UTF8.self)
        lines = self.text.split(separator: "\n", omittingEmptySubsequences: false)
        var line = 1
        var counted = 0
        comments = blanker.lineComments.map { range in
            line += bytes[counted..<range.lowerBound].count { $0 == UInt8(ascii: "\n") }
            counted = range.lowerBound
            return (line, String(decoding: bytes[range].drop { $0 == UInt8(ascii: "/") }, as: UTF8.self))
        }
    }

    /// The imported modules, each with its line.
    var imports: [(module: String, line: Int)] {
        let pattern =
            /^\s*(?:@\w+(?:\([^)]*\))?\s+|public\s+|package\s+|internal\s+|private\s+|fileprivate\s+)*import\s+(?:(?:struct|class|enum|protocol|typealias|func|let|var)\s+)?([A-Za-z_]\w*)/
        return LinePattern.imports.lines(in: text).compactMap { line in
            lines[line - 1].firstMatch(of: pattern).map { (String($0.output.1), line) }
        }
    }
}

/// A minimal lexer that separates Swift code from comments and strings.
private struct Blanker {
    private var bytes: [UInt8]
    private var offset = 0
    private(set) var lineComments: [Range<Int>] = []

    init(_ bytes: [UInt8]) {
        self.bytes = bytes
    }

    mutating func blanked() -> [UInt8] {
        passCode(untilParenthesis: false)
        return bytes
    }

    /// Skips code up to the end, or up to the parenthesis that ends an interpolation.
    private mutating func passCode(untilParenthesis: Bool) {
        var depth = 0
        while offset < bytes.count {
            if bytes[offset] > UInt8(ascii: "/") || bytes[offset] <= UInt8(ascii: " ") {
                // Most bytes begin nothing, and these tests run without optimization.
                offset += 1
            } else if starts("//") {
                let start = offset
                while offset < bytes.count, bytes[offset] != UInt8(ascii: "\n") { blank() }
                lineComments.append(start..<offset)
            } else if starts("/*") {
                blankBlockComment()
            } else if let hashes = hashesBeforeQuote() {
                blankString(hashes: hashes)
            } else {
                if bytes[offset] == UInt8(ascii: "(") { depth += 1 }
                if bytes[offset] == UInt8(ascii: ")") {
                    if untilParenthesis, depth == 0 { return }
                    depth -= 1
                }
                offset += 1
            }
        }
    }

    private mutating func blankBlockComment() {
        var depth = 0
        repeat {
            if starts("/*") {
                depth += 1
                blank(2)
            } else if starts("*/") {
                depth -= 1
                blank(2)
            } else {
                blank()
            }
        } while depth > 0 && offset < bytes.count
    }

    /// The number of `#` before a quote at this position; `nil` if no string begins here.
    private func hashesBeforeQuote() -> Int? {
        var end = offset
        while end < bytes.count, bytes[end] == UInt8(ascii: "#") { end += 1 }
        return end < bytes.count && bytes[end] == UInt8(ascii: "\"") ? end - offset : nil
    }

    private mutating func blankString(hashes: Int) {
        let marks = String(repeating: "#", count: hashes)
        offset += hashes
        let quote = starts(#"""""#) ? #"""""# : "\""
        offset += quote.utf8.count
        while offset < bytes.count, !starts(quote + marks) {
            if starts("\\" + marks + "(") {
                blank(hashes + 2)
                passCode(untilParenthesis: true)
            } else if starts("\\" + marks) {
                blank(hashes + 2)
            } else {
                blank()
            }
        }
        offset = min(offset + quote.utf8.count + hashes, bytes.count)
    }

    private mutating func blank(_ count: Int = 1) {
        let end = min(offset + count, bytes.count)
        while offset < end {
            if bytes[offset] != UInt8(ascii: "\n") { bytes[offset] = UInt8(ascii: " ") }
            offset += 1
        }
    }

    private func starts(_ text: String) -> Bool {
        offset < bytes.count && bytes[offset] == text.utf8.first && bytes[offset...].starts(with: text.utf8)
    }
}
