/// Turns a person's words into a query of SQLite's FTS5.
enum SearchQuery {
    private static let spellingsMax = 16

    /// Each word must begin a word of the message, in any order. The words have no quotation marks.
    static func matching(_ words: [String]) -> String {
        // The index has no punctuation, so a word of nothing else would match no message.
        let indexed: [String] = words.filter { $0.contains { $0.isLetter || $0.isNumber } }
        return (indexed.isEmpty ? words : indexed).map { word in
            "(" + spellings(of: word).map { "\"\($0)\"*" }.joined(separator: " OR ") + ")"
        }
        .joined(separator: " AND ")
    }

    /// The index ignores case and accents, but keeps ß and ss apart.
    private static func spellings(of word: String) -> [String] {
        var found: [String] = [""]
        for letter in word.replacing("ß", with: "ss").replacing("ẞ", with: "ss") {
            let pairs: [String] = "sS".contains(letter) ? found.filter { $0.last == "s" || $0.last == "S" } : []
            for index in found.indices { found[index].append(letter) }
            found += pairs.prefix(spellingsMax - found.count).map { "\($0.dropLast())ß" }
        }
        return found.contains(word) ? found : found + [word]
    }
}
