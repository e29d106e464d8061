extension String {
    /// The text, safe for one line of a terminal or a log: characters that control the terminal, break the line or
    /// reorder text are escaped like `\u{1B}`.
    ///
    /// All printed text that is not entirely our own must go through here, even if it was checked before.
    public var escapedForTerminal: String {
        if utf8.allSatisfy({ $0 >= 0x20 && $0 < 0x7F }) { return self }
        var escaped = ""
        for scalar in unicodeScalars {
            if ShownText.allows(scalar) {
                escaped.unicodeScalars.append(scalar)
            } else {
                escaped += "\\u{\(String(scalar.value, radix: 16, uppercase: true))}"
            }
        }
        return escaped
    }
}
