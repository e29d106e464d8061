import RoostCore
import Testing

/// How a terminal shows texts of other people.
@Suite struct TerminalTextTests {
    @Test(arguments: [
        ("\u{1B}]0;PWNED\u{7}", #"\u{1B}]0;PWNED\u{7}"#), ("a\r\nbob> hi", #"a\u{D}\u{A}bob> hi"#),
        ("\u{9B}2J", #"\u{9B}2J"#), ("a\u{202E}b", #"a\u{202E}b"#), ("a\u{2028}b", #"a\u{2028}b"#),
    ])
    func `characters that control a terminal are escaped`(text: String, shown: String) {
        #expect(text.escapedForTerminal == shown)
    }

    @Test(arguments: ["", "plain", "Ōe 🌷", "شيرين", "👩\u{200D}🚀"])
    func `normal text is shown unchanged`(text: String) {
        #expect(text.escapedForTerminal == text)
    }

    @Test func `texts are equal if their bytes are`() {
        let marks = String(repeating: "\u{301}", count: 20) + String(repeating: "\u{323}", count: 20)
        let (first, second) = (DisplayName("a" + marks), DisplayName("á" + marks.dropFirst()))
        #expect(first != nil && first != second, "the bytes differ, although the strings compare as equal")
    }
}
