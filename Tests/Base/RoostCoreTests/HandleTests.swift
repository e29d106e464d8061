import RoostCore
import Testing

/// E-mail addresses, mobile numbers and display names.
@Suite struct HandleTests {
    @Test(arguments: [
        ("Alice@Example.ORG", "alice@example.org"), ("a@b", "a@b"), ("a.b+c@d.e", "a.b+c@d.e"),
    ])
    func `an e-mail address is stored in lower case`(text: String, kept: String) throws {
        let handle = try #require(Handle(email: text))
        #expect(handle.text == kept)
        #expect(handle.address == Address.claim(email: text))
    }

    @Test(arguments: [
        "", "@", "a@", "@b", "a@b@c", "a b@c", "аlice@example.org", "a@b\n", "\u{0}a@b",
        "a@" + String(repeating: "b", count: 253),
    ])
    func `invalid and misleading e-mail addresses are refused`(text: String) {
        #expect(Handle(email: text) == nil)
    }

    @Test(arguments: ["+1234567", "+493012345678", "+123456789012345"])
    func `a mobile number follows E.164`(text: String) throws {
        #expect(try #require(Handle(mobile: text)).text == text)
    }

    @Test(arguments: [
        "", "+", "493012345678", "+0123456789", "+123456", "+1234567890123456", "+1234 5678", "+١٢٣٤٥٦٧٨",
    ])
    func `an invalid mobile number is refused`(text: String) {
        #expect(Handle(mobile: text) == nil)
    }

    @Test func `the longest allowed e-mail address is accepted`() {
        #expect(Handle(email: "a@" + String(repeating: "b", count: Limits.emailBytesMax - 2)) != nil)
    }

    @Test(arguments: ["", "Alice", "Алиса", "شيرين", "👩\u{200D}🚀", "O'Neill, Jr.", String(repeating: "x", count: 128)])
    func `names in all scripts are allowed`(text: String) {
        #expect(DisplayName(text)?.text == text)
    }

    @Test(arguments: [
        " ", "\u{3000}", "\u{3164}", "\u{2800}", "a\nb", "a\u{0}", "\u{1B}]0;x\u{7}", "\u{9B}31m", "a\u{2066}b",
        "a\u{202E}b", "\u{200B}", "a\u{2028}b", "\u{E000}",
        String(repeating: "é", count: 65),
    ])
    func `invisible, reordering and multi-line names are refused`(text: String) {
        #expect(DisplayName(text) == nil && GroupName(text) == nil && DeviceName(text) == nil)
    }

    @Test func `a holder is decoded from its bytes, but not from a part of them`() throws {
        let name = try #require(UserName("alice"))
        let holder = HandleHolder(user: name, id: UniqueID(high: 1, low: 2))
        let bytes = holder.encode()
        #expect(try HandleHolder(decoding: bytes) == holder)
        for length in 0..<bytes.count {
            #expect(throws: ByteReaderError.self) { try HandleHolder(decoding: Array(bytes[..<length])) }
        }
        #expect(throws: ByteReaderError.trailingBytes(1)) { try HandleHolder(decoding: bytes + [0]) }
    }
}
