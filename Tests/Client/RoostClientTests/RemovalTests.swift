import RoostClient
import RoostEncryption
import Testing

struct RemovalTests {
    let history: TestHistory

    init() throws { history = try TestHistory() }

    @Test func `a message disappears after it was read, also from the files and the search index`() throws {
        for number in 1...20 { try history.receive(.text("message \(number)"), in: TestHistory.group) }
        try history.receive(.text("xylophone", .init(lifetimeSeconds: 60)))
        history.now += 3_600_000
        try history.run { try $0.removeExpired() }
        try history.run { try $0.markRead("bob") }
        history.now += 59_000
        try history.run { try $0.removeExpired() }
        #expect(try history.search("xylo") == ["xylophone"])
        #expect(try history.filesContain("lophone"))
        history.now += 1000
        try history.run { try $0.removeExpired() }
        try history.store.scrub()
        #expect(try !history.filesContain("lophone"))
    }

    @Test func `the machine forgets an own message and its edits when they disappear`() throws {
        try history.receive(.lifetime(60))
        let id = try history.write("one")
        try history.change(id, .edit(.pending, "two"))
        #expect(try history.handOver() == [.text("one", .init(lifetimeSeconds: 60))])
        let original = try history.sent(1)
        try history.handOver()
        let edit = try history.sent(2)
        history.now += 60_000
        try history.run { try $0.removeExpired() }
        #expect(Set(history.forgotten) == [original, edit])
    }

    @Test func `a repaired message does not disappear because its placeholder was read`() throws {
        let (hash, arrival) = (MessageID.random(), history.arrival())
        try history.run { try $0.receive(entry: .waiting, hash: hash, arrival) }
        try history.run { try $0.markRead("bob") }
        try history.run { try $0.receive(.text("at last", .init(lifetimeSeconds: 60)), hash: hash, arrival) }
        history.now += 3_600_000
        try history.run { try $0.removeExpired() }
        #expect(try history.texts() == ["at last"])
        #expect(try history.unread() == 1)
    }

    @Test func `erasing a copied payload does not stop the repair of the original`() throws {
        let hash = MessageID.random()
        for arrival in [history.arrival(in: TestHistory.group), history.arrival(from: "mallory", in: "mallory")] {
            try history.run { try $0.receive(entry: .waiting, hash: hash, arrival) }
        }
        try history.receive(.erasure(), from: "mallory", in: "mallory", minute: 1)
        #expect(history.forgotten.isEmpty)
    }

    @Test func `the latest change of the lifetime counts, and before any the latest message`() throws {
        try history.receive(.text("one", .init(lifetimeSeconds: 5)))
        #expect(try history.run { try $0.conversation("bob").lifetimeSeconds } == 5)
        try history.receive(.lifetime(60), minute: 2)
        try history.receive(.lifetime(0), minute: 1)
        try history.receive(.text("two"), minute: 3)
        #expect(try history.run { try $0.conversation("bob").lifetimeSeconds } == 60)
    }

    @Test func `an erased message is not repaired`() throws {
        let hash = MessageID.random()
        try history.run { try $0.receive(entry: .waiting, hash: hash, history.arrival()) }
        try history.receive(.erasure())
        #expect(history.forgotten == [hash])
    }

    @Test func `a delayed erasure spares what came after it was written`() throws {
        let author = try TestHistory()
        author.now -= 86_400_000
        try author.receive(.text("old"))
        try author.run { try $0.writeErasure(of: "bob") { _ in false } }
        let json = Array(#"{"type":"erasure","upToMs":"1700000060000"}"#.utf8)
        #expect(try author.handOver().map { try $0.json() } == [json])
        try history.receive(.text("old"))
        try history.receive(.text("later"), minute: 2)
        try history.receive(Content(json), minute: 3)
        #expect(try history.texts() == ["later", "bob erased the conversation"])
    }

    @Test func `an erasure spares groups, other people, and later or unsent messages`() throws {
        let hash = try history.receive(.text("old"))
        try history.receive(.text("group"), in: TestHistory.group)
        try history.receive(.text("carol"), from: "carol", in: "carol")
        try history.receive(.text("later"), minute: 2)
        try history.write("unsent")
        try history.receive(.erasure(), in: TestHistory.group, minute: 1)
        try history.receive(.erasure(), minute: 1)
        try history.receive(.text("old"), hash: hash)
        #expect(try history.texts() == ["group", "carol", "later", "unsent", "bob erased the conversation"])
    }
}
