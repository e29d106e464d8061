import Foundation

/// The output of a command with `--json`: one object per line, whose only key names its kind.
public enum JSONLine {
    /// Encodes one line, without the newline.
    public static func text(_ kind: String, _ value: some Encodable) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return String(decoding: try encoder.encode([kind: value]), as: UTF8.self)
    }
}
