import RoostClient
import RoostCore
import RoostEncryption
import Testing

struct ReadingTests {
    let history: TestHistory

    init() throws { history = try TestHistory() }

    @Test func `pages and conversations are in the order of arrival`() throws {
        for text in ["1", "2\02", "3", "4"] { try history.receive(.text(text)) }
        try history.receive(.text("x"), from: "carol", in: "carol")
        let page = try history.run { try $0.messages(in: "bob", limit: 2) }
        let before = try history.run { try $0.messages(in: "bob", before: page[0].id, limit: 2) }
        #expect((before + page).map(\.text) == ["1", "2\02", "3", "4"])
        #expect(try history.run { try $0.conversations().map(\.id) } == ["carol", "bob"])
    }

    @Test func `search finds beginnings of words, follows edits, and takes any input`() throws {
        let hash = try history.receive(.text("Dinner at the Café?"))
        try history.receive(.text("no dinner"))
        #expect(try history.search("din") == ["no dinner", "Dinner at the Café?"])
        #expect(try history.search("CAFE dinner") == ["Dinner at the Café?"])
        try history.receive(.edit(hash, "lunch"))
        #expect(try history.search("lunch") == ["lunch"])
        for words in ["cafe", "", "\"", "x OR no", "text: (", "*", "\0", "\"\u{301}"] {
            #expect(try history.search(words) == [])
        }
    }

    @Test func `a read mark reaches up to the next unread message`() throws {
        let hash = try history.receive(.text("1"))
        try history.receive(.reaction(hash, "👍"))
        try history.receive(.text("3"))
        #expect(try history.run { try $0.markRead("bob", upTo: 1).map(\.number) } == [2])
        #expect(try history.unread() == 1)
        #expect(try history.run { try $0.markRead("bob").map(\.number) } == [3])
        #expect(try history.run { try $0.markRead("bob").isEmpty })
    }

    /// Nodes that have restarted count it as unread until then.
    @Test func `a control message is read when the person looks`() throws {
        try history.receive(.lifetimes([]))
        #expect(try history.run { try $0.markRead("bob").map(\.number) } == [1])
    }

    @Test func `a read mark of another device may overtake the messages`() throws {
        try history.receive(.text("1"))
        try history.run { try $0.readElsewhere(.init(sender: "bob", key: TestHistory.key, number: 2)) }
        for text in ["2", "3"] { try history.receive(.text(text)) }
        #expect(try history.messages().map(\.isUnread) == [false, false, true])
    }

    @Test func `the nodes' unread count does not cover messages that came after the request`() throws {
        for text in ["1", "2", "3"] { try history.receive(.text(text)) }
        try history.run { try $0.limitUnread(to: ["bob": 1], upTo: 2) }
        #expect(try history.messages().map(\.isUnread) == [false, true, true])
    }

    @Test func `a slow reader is told of dropped events, and a new one begins with unseen ones`() {
        var log = EventLog()
        var (slow, new): (Int?, Int?)
        for id in 0..<Int64(EventLog.capacity + 5) { log.append(.removed([id], conversation: "")) }
        let events = [log.next(at: &slow), log.next(at: &slow), log.next(at: &new), log.next(at: &slow)]
        #expect(events == [.overflow] + [5, 6, 6].map { .removed([$0], conversation: "") })
    }
}
