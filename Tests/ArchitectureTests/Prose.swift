/// The words of a Markdown page, without its code blocks and without the tables that `roost-bench table` writes.
struct Prose {
    /// A run of ASCII letters, digits and hyphens.
    struct Word {
        let text: String
        /// Counted from 1.
        let line: Int
        /// The same for all words of one paragraph or table.
        let block: Int
    }

    /// A sign that a page tells the project's history instead of describing the product.
    enum Sign: CaseIterable {
        case date, commit, decision

        var advice: String {
            switch self {
            case .date: "remove the date, and keep only the current run"
            case .commit: "remove the commit id, unless its paragraph or table names a stored format with it"
            case .decision: "give the reason itself, or link to the page that has it"
            }
        }
    }

    /// The lines that hold prose, counted from 1.
    let lines: [(number: Int, text: Substring)]
    private let words: [Word]

    init(page: String) {
        var (isCode, isGenerated) = (false, false)
        lines = Prose.lines(of: page).enumerated().compactMap { index, line in
            let isFence = line.utf8.drop { $0 == UInt8(ascii: " ") }.starts(with: "```".utf8)
            if isFence { isCode.toggle() }
            if line == "<!-- results -->" { isGenerated = true }
            if line == "<!-- /results -->" { isGenerated = false }
            return isFence || isCode || isGenerated ? nil : (index + 1, line)
        }
        var (block, found) = (0, [Word]())
        for (number, text) in lines {
            if text.isEmpty { block += 1 }
            for bytes in text.utf8.split(whereSeparator: { !Prose.isInWord($0) }) {
                found.append(Word(text: String(decoding: bytes, as: UTF8.self), line: number, block: block))
            }
        }
        words = found
    }

    /// Splits by bytes, which is many times faster than by characters in a debug build.
    static func lines(of text: String) -> [Substring] {
        text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map(Substring.init)
    }

    /// The words that show the sign.
    func words(with sign: Sign) -> [Word] {
        words.indices.filter { index in
            let word = words[index]
            let isBeforeNumber = index + 1 < words.count && Prose.isDigit(words[index + 1].text.utf8.first)
            return switch sign {
            case .date: Prose.isDate(word.text) || isBeforeNumber && Prose.months.contains(word.text)
            case .commit: Prose.isCommit(word.text) && !words.contains { $0.block == word.block && $0.text == "format" }
            case .decision: isBeforeNumber && ["decision", "decisions"].contains(word.text.lowercased())
            }
        }.map { words[$0] }
    }

    private static let months: Set = [
        "January", "February", "March", "April", "May", "June", "July", "August", "September", "October", "November",
        "December",
    ]

    private static func isDate(_ word: String) -> Bool {
        word.utf8.count == 10 && word.wholeMatch(of: /\d{4}-\d\d-\d\d/) != nil
    }

    /// Short and full ids. Group addresses and hashes have other lengths.
    private static func isCommit(_ word: String) -> Bool {
        let id = word.utf8.prefix { $0 != UInt8(ascii: "-") }
        return ((7...12).contains(id.count) || id.count == 40) && id.allSatisfy("0123456789abcdef".utf8.contains)
            && id.contains(where: isDigit) && !id.allSatisfy(isDigit) && word != "ed25519"
    }

    private static func isDigit(_ byte: UInt8?) -> Bool {
        byte.map { $0 >= UInt8(ascii: "0") && $0 <= UInt8(ascii: "9") } ?? false
    }

    private static func isInWord(_ byte: UInt8) -> Bool {
        let lower = byte | 0x20
        return lower >= UInt8(ascii: "a") && lower <= UInt8(ascii: "z") || isDigit(byte) || byte == UInt8(ascii: "-")
    }
}
