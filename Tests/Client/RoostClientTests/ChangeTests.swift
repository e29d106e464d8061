import RoostClient
import RoostEncryption
import Testing

/// Edits, deletions and reactions of others.
struct ChangeTests {
    let history: TestHistory
    let group = TestHistory.group

    init() throws { history = try TestHistory() }

    @Test func `only the author edits and deletes`() throws {
        let hash = try history.receive(.text("mine"), in: group)
        try history.receive(.edit(hash, "forged"), from: "mallory", in: group)
        try history.receive(.deletion(hash), from: "mallory", in: group)
        #expect(try history.texts() == ["mine"])
    }

    @Test func `nothing refers to a message of another conversation`() throws {
        let hash = try history.receive(.text("for all"), in: group)
        try history.receive(.edit(hash, "only for alice"))
        try history.receive(.reaction(hash, "👎"))
        try history.receive(.text("answer", .init(about: hash)))
        #expect(try history.texts() == ["for all", "answer"])
        #expect(try history.messages().allSatisfy { $0.reactions.isEmpty && $0.replyTo == nil })
    }

    @Test func `edits count for 15 minutes and deletions for 48 hours, by the nodes' time`() throws {
        history.now += 30 * 24 * 3_600_000
        let hash = try history.receive(.text("one"))
        try history.receive(.edit(hash, "two"), minute: 15)
        try history.receive(.edit(hash, "three"), minute: 16)
        try history.receive(.deletion(hash), minute: 48 * 60 + 1)
        #expect(try history.texts() == ["two"])
        try history.receive(.deletion(hash), minute: 48 * 60)
        try history.receive(.edit(hash, "back"), minute: 15)
        #expect(try history.messages().map(\.body) == [.deleted])
        #expect(try history.unread() == 0)
    }

    @Test func `the latest edit and reaction win in any order`() throws {
        let hash = try history.receive(.text("one"))
        try history.receive(.edit(hash, "three"), minute: 3)
        try history.receive(.edit(hash, "two"), minute: 2)
        try history.receive(.reaction(hash, ""), minute: 3)
        try history.receive(.reaction(hash, "👎"), minute: 2)
        try history.receive(.reaction(hash, "👍"), from: "alice")
        #expect(try history.texts() == ["three"])
        #expect(try history.messages().first?.reactions == ["alice": "👍"])
    }

    @Test func `a change that overtakes its message waits, and follows the same rules`() throws {
        let hash = MessageID.random()
        try history.receive(.edit(hash, "edited"), in: group, minute: 1)
        try history.receive(.deletion(hash), from: "mallory", in: group)
        try history.receive(.deletion(hash))
        try history.receive(.text("original"), in: group, hash: hash)
        #expect(try history.texts() == ["edited"])
    }

    /// A failed transaction is repeated, so such a message would stop all others.
    @Test(arguments: [#"\ufeffx"#, #"a\u0000b"#, #"\uffff\u2028"#, #"\ud800"#, ""])
    func `no text can fail the transaction`(text: String) throws {
        let (hash, key) = (String(repeating: "A", count: 22) + "==", String(repeating: "A", count: 43) + "=")
        let fields =
            #""text":"\#(text)","name":"\#(text)","about":"\#(hash)","id":"\#(key)","key":"\#(key)","size":"1""#
        for type in ["edit", "reaction", "text", "file"] {
            try history.receive(Content(Array(#"{"type":"\#(type)",\#(fields)}"#.utf8)))
        }
        try history.receive(.text("target"), hash: try #require(MessageID(Array(repeating: 0, count: 16))))
        #expect(try history.messages().count >= 3)
    }

    @Test func `a repaired message takes its place, and counts once`() throws {
        let hash = MessageID.random()
        try history.run { try $0.receive(entry: .waiting, hash: hash, history.arrival(from: "mallory", in: group)) }
        try history.run { try $0.receive(entry: .waiting, hash: hash, history.arrival(in: group)) }
        try history.receive(.text("second"), in: group)
        try history.receive(.text("first"), in: group, hash: hash)
        try history.receive(.text("again"), in: group, hash: hash)
        try history.run { try $0.receive(entry: .unreadable, hash: hash, history.arrival(in: group)) }
        #expect(try history.messages().map(\.body) == [.waiting, .text("first"), .text("second")])
    }
}
