import RoostClient
import RoostCore
import RoostEncryption
import Testing

struct OutboxTests {
    let history: TestHistory

    init() throws { history = try TestHistory() }

    @Test func `changes of an unsent message wait for its final hash, and keep their order`() throws {
        let id = try history.write("helo")
        try history.change(id, .edit(.pending, "hello"))
        try history.write("reply", replyingTo: id)
        try history.write("later")
        try history.write("other", to: "carol")
        #expect(try history.handOver() == [.text("helo"), .text("other")])
        try history.run { try $0.encrypted(1, hash: .random(), TestHistory.key, 1) }
        #expect(try history.handOver() == [])
        let hash = try history.sent(1)
        #expect(try history.handOver() == [.edit(hash, "hello"), .text("reply", .init(about: hash)), .text("later")])
    }

    @Test func `a message that is deleted before it leaves is never sent`() throws {
        let id = try history.write("oops")
        try history.handOver()
        try history.change(id, .reaction(.pending, "👍"))
        try history.write("reply", replyingTo: id)
        try history.change(id, .deletion(.pending), canWithdraw: true)
        #expect(try history.texts() == ["reply"])
        #expect(try history.handOver() == [.text("reply")])
    }

    @Test func `a deletion follows a message that may have left, and the copy is forgotten`() throws {
        let id = try history.write("oops")
        try history.handOver()
        try history.change(id, .deletion(.pending))
        let hash = try history.sent(1)
        #expect(try history.handOver() == [.deletion(hash)])
        try history.sent(2)
        #expect(history.forgotten == [hash])
    }

    @Test func `a refused message does not hold up the conversation`() throws {
        let id = try history.write("one")
        try history.change(id, .edit(.pending, "1"))
        try history.write("two")
        try history.handOver()
        try history.run { try $0.refused(1, reason: "no") }
        #expect(try history.handOver() == [.text("two")])
        #expect(try history.messages().map(\.status) == [.failed, .waiting])
    }

    @Test(arguments: [-24, 24] as [Int64])
    func `a clock that is a day off does not move the time for edits`(hours: Int64) throws {
        history.now += hours * 3_600_000
        let id = try history.write("one")
        try history.handOver()
        try history.sent(1)
        history.now += 14 * 60_000
        try history.change(id, .edit(.pending, "two"))
        history.now += 2 * 60_000
        #expect(throws: RoostClient.Failure.tooLate) { try history.change(id, .edit(.pending, "three")) }
        try history.handOver()
        try history.sent(2, minute: 16)
        #expect(history.events.last == .notice(.changeTooLate(id)))
    }

    @Test func `a message that is too long leaves nothing behind`() throws {
        #expect(throws: RoostClient.Failure.self) { try history.write(String(repeating: "x", count: 60_000)) }
        #expect(try history.handOver() == [])
    }

    @Test func `receipts count before and after their messages, and never go back`() throws {
        let bob = try #require(Address("bob"))
        func receipt(_ delivered: StreamNumber, _ read: StreamNumber) throws {
            try history.run {
                try $0.receive(
                    StreamReceipt(reader: bob, key: TestHistory.key, deliveredUpTo: delivered, readUpTo: read))
            }
        }
        for text in ["1", "2", "3"] { try history.write(text) }
        try history.handOver()
        try receipt(2, 1)
        try receipt(1, 0)
        for draft: UInt64 in 1...3 { try history.sent(draft) }
        #expect(try history.messages().map(\.status) == [.read, .delivered, .sent])
        try receipt(StreamNumber(unchecked: .max), 2)
        #expect(try history.messages().map(\.status) == [.read, .read, .delivered])
    }

    @Test func `in a group a tick needs all members`() throws {
        try history.receive(.text("from my tablet"), from: "alice", in: TestHistory.group)
        try history.run {
            try $0.receive(GroupProgress(delivered: [1, 1, 1], read: [1, 1, 0]), in: TestHistory.group)
        }
        #expect(try history.messages().map(\.status) == [.delivered])
    }
}
