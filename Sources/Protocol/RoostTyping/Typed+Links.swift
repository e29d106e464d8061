extension Typed {
    private typealias Scalars = ArraySlice<Unicode.Scalar>

    private static let stops: Set<Unicode.Scalar> = Set(
        "<>\"`„“”‚‘«»‹›…。、〈〉《》「」『』【】！（），：；？،؛؟।".unicodeScalars)

    /// The web addresses in a text, without the punctuation and quotation marks around them. Takes linear time.
    public static func links(in text: String) -> [String] {
        var rest: Scalars = Array(text.unicodeScalars)[...]
        var found: [String] = []
        var previous: Unicode.Scalar = " "
        while !rest.isEmpty {
            var length = 1
            if let start = start(of: rest, after: previous) {
                let body: Scalars = body(of: rest.dropFirst(start.count))
                if let first = body.first, first == "[" || isInWord(first) {
                    found.append((start == "www." ? "https://www." : start) + String(String.UnicodeScalarView(body)))
                }
                length = start.count + body.count
            }
            previous = rest[rest.startIndex + length - 1]
            rest = rest.dropFirst(length)
        }
        return found
    }

    /// The link of an invitation or a password reset in a pasted text, or else the text: it may be a code alone, or a
    /// link that a mail program has wrapped.
    @Sendable public static func linkOrText(_ text: String) -> String {
        guard text.utf8.count <= 4096 else { return text }
        // A whole link ends with the 32 digits of its secret.
        return links(in: text).first { $0.contains("=") && $0.suffix(32).allSatisfy(\.isHexDigit) } ?? text
    }

    private static func start(of text: Scalars, after previous: Unicode.Scalar) -> String? {
        guard !(previous.isASCII && isInWord(previous)) else { return nil }
        let start: String? = ["https://", "http://", "www."].first { start in
            text.starts(with: start.unicodeScalars) {
                $0 == $1 || ("A"..."Z").contains($0) && $0.value + 32 == $1.value
            }
        }
        return start == "www." && "@./-".unicodeScalars.contains(previous) ? nil : start
    }

    private static func body(of text: Scalars) -> Scalars {
        var depth = 0
        var body: Scalars = text.prefix { scalar in
            if "([{".unicodeScalars.contains(scalar) { depth += 1 }
            if ")]}".unicodeScalars.contains(scalar) { depth -= 1 }
            return depth >= 0 && !endsLink(scalar)
        }
        while let last = body.last, ".,;:!?'’*([{".unicodeScalars.contains(last) { body.removeLast() }
        return body
    }

    private static func endsLink(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.properties.generalCategory {
        // Joiners belong to Persian and Indic words.
        case .control, .format: scalar != "\u{200C}" && scalar != "\u{200D}"
        default: scalar.properties.isWhitespace || stops.contains(scalar)
        }
    }

    private static func isInWord(_ scalar: Unicode.Scalar) -> Bool {
        scalar.properties.isAlphabetic || ("0"..."9").contains(scalar)
    }
}
