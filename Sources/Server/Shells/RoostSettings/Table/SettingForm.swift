import Foundation
import RoostCore
import RoostStorage

/// How the value of a setting may be written.
struct SettingForm<Value: Sendable>: Sendable {
    /// Completes the sentence "it must be".
    var rule: String
    /// Whether an error must not repeat the value.
    var mayBeSecret = false
    var show: @Sendable (Value) -> String = { "\($0)" }
    /// Takes the text, and the settings above this one in the table. Returns `nil` if the text is not valid.
    var parse: @Sendable (String, NodeSettings) -> Value?
}

extension SettingForm where Value == String {
    /// Any text, exactly as it is: a space may belong to a path.
    static var text: Self { Self(rule: "a text", parse: { text, _ in text }) }

    /// The path of a file with a secret.
    static var keyFile: Self { Self(rule: "a path", show: { KeyFile($0).shownPath }, parse: { text, _ in text }) }

    /// The same, for a secret that has no form by which it could be told from a relative path.
    static var secretFile: Self {
        var form = word("the path of a file with the secret, not the secret itself") {
            $0.isEmpty || $0.hasPrefix("/") || FileManager.default.fileExists(atPath: $0) ? $0 : nil
        }
        form.mayBeSecret = true
        return form
    }

    static var nonEmpty: Self { word("a text") { $0.isEmpty ? nil : $0 } }

    static var lowercase: Self { word("a text") { $0.isEmpty ? nil : $0.lowercased() } }

    static var nodeName: Self {
        word("1 to 64 of a-z 0-9 . _ -") { UserName($0.lowercased()) == nil ? nil : $0.lowercased() }
    }

    /// A text without the spaces around it.
    static func word(_ rule: String, _ parse: @escaping @Sendable (String) -> String?) -> Self {
        Self(rule: rule, parse: { text, _ in parse(text.withoutOuterSpaces) })
    }

    static func choice(_ words: [String], also others: [String: String]) -> Self {
        word("one of " + words.joined(separator: ", ")) {
            words.contains($0.lowercased()) ? $0.lowercased() : others[$0.lowercased()]
        }
    }
}

extension SettingForm where Value == Bool {
    static var truth: Self {
        Self(
            rule: "true or false",
            parse: { text, _ in
                switch text.withoutOuterSpaces.lowercased() {
                case "true", "yes", "y", "on", "1": true
                case "false", "no", "n", "off", "0": false
                default: nil
                }
            })
    }
}

extension SettingForm where Value == [String] {
    /// Items between commas, semicolons or spaces.
    static func list(_ item: SettingForm<String>) -> Self {
        Self(
            rule: "a list, each item " + item.rule, show: { $0.joined(separator: ", ") },
            parse: { text, settings in
                let texts = text.split { $0 == "," || $0 == ";" || $0.isWhitespace }
                let items = texts.compactMap { item.parse(String($0), settings) }
                return items.count == texts.count ? items : nil
            })
    }
}

extension StringProtocol {
    var withoutOuterSpaces: String { trimmingCharacters(in: .whitespacesAndNewlines) }
}
