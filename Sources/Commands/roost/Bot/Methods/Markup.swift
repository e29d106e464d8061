import Foundation

/// Makes plain text of what a bot has written for a `parse_mode`. No client of Roost reads markup.
enum Markup {
    private static let tags: Set<String> = [
        "a", "b", "blockquote", "code", "del", "em", "i", "ins", "pre", "s", "span", "strike", "strong", "tg-emoji",
        "tg-spoiler", "u",
    ]
    private static let entities: [Substring: String] = ["lt": "<", "gt": ">", "amp": "&", "quot": "\"", "apos": "'"]
    /// Far more than a message takes, also without its tags.
    private static let bytesMax: Int = 200_000

    static func plain(_ text: String, mode: String?) throws -> String {
        guard text.utf8.count <= bytesMax else { throw BotRefusal.bad("message too long: the limit is 50 KiB") }
        switch mode?.lowercased() ?? "" {
        case "", "markdown": return text
        case "markdownv2": return text.replacing(/\\([!-~])/.matchingSemantics(.unicodeScalar)) { $0.1 }
        case "html": return withoutEntities(withoutTags(text))
        default: throw BotRefusal.bad("parse_mode must be HTML, MarkdownV2 or Markdown")
        }
    }

    /// Other tags stay, as in `<nil>`.
    private static func withoutTags(_ html: String) -> String {
        var link: Substring?
        return html.replacing(/<(\/?)([A-Za-z-]+)(\s[^<>]*)?>/.matchingSemantics(.unicodeScalar)) { tag -> String in
            guard tags.contains(tag.2.lowercased()) else { return String(tag.0) }
            guard tag.2.lowercased() == "a" else { return "" }
            defer { link = tag.3?.firstMatch(of: /href=["']([^"']*)/)?.1 }
            return tag.1.isEmpty ? "" : link.map { " (\($0))" } ?? ""
        }
    }

    private static func withoutEntities(_ html: String) -> String {
        html.replacing(/&(#[xX]?)?([0-9A-Za-z]{1,8});/.matchingSemantics(.unicodeScalar)) { entity -> String in
            guard let mark = entity.1 else { return entities[entity.2] ?? String(entity.0) }
            let scalar: Unicode.Scalar? = UInt32(entity.2, radix: mark == "#" ? 10 : 16).flatMap { Unicode.Scalar($0) }
            return scalar.map { String($0) } ?? String(entity.0)
        }
    }
}
