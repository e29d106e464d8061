import RoostCore
import Testing

@Suite struct DividedBodyTests {
    private func body(_ names: [String], commonBytes: Int = 1) -> [UInt8] {
        let parts = names.compactMap { UserName($0) }.map { DividedBody.Part(for: $0, [1, 2]) }
        return DividedBody(parts: parts, common: [UInt8](repeating: 9, count: commonBytes)).bytes
    }

    @Test func `a named member gets its part and the common end, and the others a blank`() throws {
        let bytes = body(["a"])
        let expected: [UInt8] = [5, 100, 105, 118, 105, 100, 101, 100, 1, 1, 97, 0, 0, 0, 2, 1, 2, 9]
        #expect(bytes == expected)
        let (own, rest) = MessageContent(MessageHeader(kind: .control), body: bytes).forMembers
        let reader = try #require(Address("a"))
        #expect(own.count == 1)
        #expect(own[reader]?.body == [1, 2, 9])
        #expect(rest.isBlank)
    }

    @Test func `a message that people see is the same for all`() {
        let plain = MessageContent(body: body(["a"]))
        #expect(plain.forMembers.rest == plain)
        #expect(!MessageContent(body: DividedBody.blank).isBlank)
    }

    @Test func `a body that is cut off, names a member twice or exceeds a limit is refused`() {
        let whole = body(["a", "bob"], commonBytes: 0)
        for length in 0..<whole.count { #expect(DividedBody(whole.prefix(length)) == nil) }
        let many = (0..<DividedBody.partsMax).map { "user\($0)" }
        #expect(DividedBody(body(many)[...]) != nil)
        for bad in [body([]), body(["a", "a"]), body(many + ["a"]), body(many, commonBytes: 1000)] {
            #expect(DividedBody(bad[...]) == nil)
        }
    }
}
