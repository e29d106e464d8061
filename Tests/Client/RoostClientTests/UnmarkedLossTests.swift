import Foundation
import RoostClient
import RoostCore
import RoostEncryption
import Testing

@Suite struct UnmarkedLossTests {
    private struct Send: Codable {
        let draft: Int
        let conversation: String
        let target: Int
        let hash: [UInt8]
    }

    private struct NotedLoss: Codable {
        struct Time: Codable { let start, end, generation, notedAt: Int64 }
        let terminal: [Time]
    }

    @Test func `a copy from before a lost time raises a doubt, and a group that is gone gets one line`() throws {
        let (test, group) = (try TestHistory(), TestHistory.group)
        let sample: URL = URL(filePath: #filePath).appending(path: "../../../released/records/noted-loss")
        let noted = try JSONDecoder().decode(NotedLoss.self, from: Data(contentsOf: sample.standardized))
        try test.run { try $0.setValue(noted.terminal, named: "lostTimes") }
        for chat in ["bob", group] { try test.receive(.text("waited"), from: "alice", in: chat) }
        try test.receive(.text("years later"), from: "alice", in: "carol", minute: 5_000_000)
        let doubts = try test.run { try DeletedReaders($0).doubts() }
        #expect(doubts.map(\.reader).sorted() == ["bob", group])
        for doubt in doubts + doubts { try test.run { try DeletedReaders($0).take(.noAccount, to: doubt) } }
        #expect(try test.messages().first?.loss?.reason == .accountDeleted)
        #expect(try test.messages().compactMap(\.note) == [.groupGone])

        try test.receive(.text("goodbye"), from: "alice", in: group)
        let asked = try #require(test.run { try DeletedReaders($0).doubts() }.first)
        let left = try JSONDecoder().decode(
            RoostClient.GroupChange.self, from: Data(#"{"event":"left","by":"alice"}"#.utf8))
        let arrival = test.arrival(from: "alice", in: group)
        try test.run { try $0.receive(entry: .groupChanged(left), arrival) }
        #expect(try test.run { try DeletedReaders($0).doubts() }.isEmpty)
        try test.run { try DeletedReaders($0).take(.noAccount, to: asked) }
        #expect(try test.messages().compactMap(\.note) == [.groupGone])
    }

    @Test(arguments: [false, true])
    func `a change that its reader cannot open causes a line`(isGivenUp: Bool) throws {
        let test: TestHistory = try TestHistory()
        let sample: URL = URL(filePath: #filePath).appending(path: "../../../released/records/unmarked-hash")
        let sends: [Send] = try JSONDecoder().decode([Send].self, from: Data(contentsOf: sample.standardized))
        let hash: MessageID = try #require(MessageID(sends[0].hash))
        try test.receive(.text("egg"))
        try test.run { (history: History) in
            try history.setValue(sends, named: "unmarkedSends")
            try history.receive(Report(.waiting, [hash]), by: "bob", in: "bob")
            try history.receive(Report(.lost, [hash]), by: "carol", in: "carol")
        }
        #expect(try test.messages().count == 1)
        if isGivenUp {
            try test.run { try $0.receive(Report(.lost, [hash]), by: "bob", in: "bob") }
        } else {
            test.now += 15 * 86_400_000
            try test.run { try $0.removeExpired() }
        }
        #expect(try test.messages().last?.note == .changeLost)
    }

    @Test(arguments: ["alice", "bob", "carol"])
    func `two ticks without a copy cause a line if there is a further device`(owner: String) throws {
        let test: TestHistory = try TestHistory()
        let bob: Address = try #require(Address("bob"))
        try test.write("egg")
        try test.handOver()
        try test.sent(1)
        try test.run { (history: History) in
            try history.receive(StreamReceipt(reader: bob, key: TestHistory.key, deliveredUpTo: 1, readUpTo: 0))
            _ = try Resends(history).choose(from: [], doubted: 0...test.now) { $0 == owner }
        }
        let hasLine: Bool = try test.messages().last?.note == .notSentAgain
        #expect(hasLine == (owner != "carol"))
    }

    @Test(arguments: ["alice", "bob", "carol"], [false, true])
    func `two ticks of a removed device cause one line`(owner: String, isListed: Bool) throws {
        let test: TestHistory = try TestHistory()
        let bob: Address = try #require(Address("bob"))
        let listed: [DeviceID] = isListed ? [TestHistory.key.device] : []
        let time: ClosedRange<Int64> = 0...test.now
        try test.receive(.text("egg"), from: "alice")
        try test.run { (history: History) in
            try history.receive(StreamReceipt(reader: bob, key: TestHistory.key, deliveredUpTo: 1, readUpTo: 0))
        }
        for _ in 0..<2 {
            try test.run { (history: History) in
                try Resends(history).warnOfOrphans(within: [time], listed: listed) { $0 == owner }
            }
            try test.write("hen")
        }
        let lines: [RoostClient.Message] = try test.messages().filter { $0.note == .notSentAgain }
        let expected: Int = isListed || owner == "carol" ? 0 : 1
        #expect(lines.count == expected)
    }

    @Test(arguments: [false, true])
    func `a late own message of a lost time is searched for too`(isLost: Bool) throws {
        struct Known: Codable {
            let start: Int64
            let end: Int64
            let generation: Int
            let doubted: ClosedRange<Int64>
        }
        let test: TestHistory = try TestHistory()
        let bob: Address = try #require(Address("bob"))
        let end: Int64 = isLost ? test.now : test.now - 1
        let isDue: Bool = try test.run { (history: History) -> Bool in
            try history.setValue([Known(start: 0, end: end, generation: 1, doubted: 0...end)], named: "lostTimes")
            try Resends(history).warnOfOrphans(within: [0...end], listed: []) { _ in true }
            try history.receive(.text("egg"), hash: .random(), test.arrival(from: "alice"))
            try history.receive(StreamReceipt(reader: bob, key: TestHistory.key, deliveredUpTo: 1, readUpTo: 0))
            try Resends(history).warnOfOrphans(within: [0...end], listed: []) { _ in true }
            return history.effects.mayHaveOrphans
        }
        let hasLine: Bool = try test.messages().last?.note == .notSentAgain
        #expect(isDue == isLost && hasLine == isLost)
    }

    @Test func `a message that only another own device has got causes the notice once`() throws {
        let test: TestHistory = try TestHistory()
        let path: URL = URL(filePath: #filePath).appending(path: "../../../released/records/received-elsewhere")
        let sample: [Data] = try JSONDecoder().decode([Data].self, from: Data(contentsOf: path.standardized))
        try test.run { try $0.setValue(sample, named: "receivedElsewhere") }
        for _ in 0..<2 { try test.run { try ReceivedElsewhere($0).compare() } }
        #expect(test.events.count == 1)
    }

    @Test func `the first format of received changes is read`() throws {
        struct Change: Codable {
            let id: Data
            let atMs: Int64
            let edited: Data?
        }
        let test: TestHistory = try TestHistory()
        let path: URL = URL(filePath: #filePath).appending(path: "../../../released/records/received-changes")
        let sample: [Change] = try JSONDecoder().decode([Change].self, from: Data(contentsOf: path.standardized))
        try test.run { try $0.setValue(sample, named: "receivedChanges") }
        #expect(try test.run { try ReceivedElsewhere($0).changes(within: 1000...2000) } == [sample[1].id])
    }

    @Test func `the first format of awaited devices is read`() throws {
        struct Entry: Codable {
            let device: String
            let sinceMs: Int64
            let untilMs: Int64
        }
        let test: TestHistory = try TestHistory()
        let path: URL = URL(filePath: #filePath).appending(path: "../../../released/records/awaited-devices")
        let sample: [Entry] = try JSONDecoder().decode([Entry].self, from: Data(contentsOf: path.standardized))
        try test.run { try $0.setValue(sample, named: "awaitedDevices") }
        var counts: [Int] = []
        for listed: [DeviceID] in [[7], [], []] {
            try test.run { try AwaitedDevices($0).follow(listed: listed) }
            counts.append(test.events.count)
        }
        #expect(counts == [0, 1, 1])
    }

    @Test(arguments: [false, true])
    func `a message that has had its line, or is from before the linking, causes none`(isOlder: Bool) throws {
        struct Judged: Codable {
            let ends: [Int64]
            let keys: [String]
            let listed: [String]
        }
        let test: TestHistory = try TestHistory()
        let bob: Address = try #require(Address("bob"))
        let path: URL = URL(filePath: #filePath).appending(path: "../../../released/records/judged-orphans")
        let sample: Judged = try JSONDecoder().decode(Judged.self, from: Data(contentsOf: path.standardized))
        try test.receive(.text("egg"), from: "alice")
        try test.run { (history: History) in
            try history.receive(StreamReceipt(reader: bob, key: TestHistory.key, deliveredUpTo: 1, readUpTo: 0))
            if isOlder {
                try history.setValue(sample.ends[0] + 1, named: "unlistedAt")
            } else {
                try history.setValue(sample, named: "judgedOrphans")
            }
            try Resends(history).warnOfOrphans(within: [0...sample.ends[0]], listed: []) { _ in true }
        }
        #expect(try test.messages().count == 1)
    }

    @Test(arguments: [false, true])
    func `missing copies count only for the lost time`(isLost: Bool) throws {
        let test: TestHistory = try TestHistory()
        let bob: Address = try #require(Address("bob"))
        let start: Int64 = isLost ? test.now - 1 : test.now + 1
        let doubted: ClosedRange<Int64> = start...(start + 2)
        var missing: MissingCopies = MissingCopies()
        missing.changes = [(to: bob, sentAt: TestHistory.start)]
        missing.droppedBefore = TestHistory.start
        try test.receive(.text("egg"))
        let hasLost: Bool = try test.run { (history: History) -> Bool in
            try Resends(history).follow(missing, doubted: doubted)
        }
        let hasLine: Bool = try test.messages().last?.note == .notSentAgain
        #expect(hasLost == isLost && hasLine == isLost)
    }
}
