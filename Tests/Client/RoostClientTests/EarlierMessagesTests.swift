import Foundation
import RoostClient
import RoostCore
import RoostEncryption
import Testing

struct EarlierMessagesTests {
    @Test func `the nodes' list begins and ends a block, but backdates none`() {
        let times = BlockTimes().following(["bob"], at: 10).following([], at: 20).following(["bob"], at: 5)
        #expect([9, 10, 19, 20].map { times.contains("bob", at: $0) } == [false, true, true, false])
    }

    @Test func `a refused copy leaves one gap when a list shows that its block had ended`() throws {
        struct Sample: Decodable {
            struct Copy: Codable {
                let user: String
                let firstSentAt: UInt64
            }
            let terminal: [Copy]
        }
        let path = URL(filePath: #filePath).appending(path: "../../../released/records/refused-copies").standardized
        let copies = try JSONDecoder().decode(Sample.self, from: Data(contentsOf: path)).terminal
        let history = try TestHistory()
        try history.run { try $0.setValue(copies, named: "refusedCopies") }
        let begun = BlockTimes().noting("eve", isBlocked: true, at: copies[0].firstSentAt)
        let ended = begun.noting("eve", isBlocked: false, at: copies[1].firstSentAt)
        for (blocks, gaps) in [(begun, 0), (ended, 1), (ended, 1)] {
            try history.receive(.blocks(blocks), from: "alice", in: "alice")
            #expect(try history.messages().count { $0.body == .missing(count: 1) } == gaps)
        }
    }

    /// The device was linked in minute 5. Each message is named after its minute.
    @Test(arguments: [(9, ["2", "3", "4"]), (1, ["2", "3", "1", "4"])] as [(Int64, [String])])
    func `a later device skips what a restored group hands out again`(restore: Int64, shown: [String]) throws {
        let (history, group) = (try TestHistory(), TestHistory.group)
        let hashes = (0...4).map { _ in MessageID.random() }
        try history.run {
            try $0.setValue(history.now + 5 * 60_000, named: "unlistedAt")
            try $0.setValue([["start": 1, "end": history.now + restore * 60_000, "generation": 1]], named: "lostTimes")
        }
        func wait(_ minute: Int) throws {
            let arrival = history.arrival(in: group, minute: UInt64(minute))
            try history.run { try $0.receive(entry: .waiting, hash: hashes[minute], arrival) }
        }
        func open(_ minute: Int) throws {
            try history.receive(.text("\(minute)"), in: group, minute: UInt64(minute), hash: hashes[minute])
        }
        try wait(2)
        try open(3)
        for minute in [1, 2, 4] { try wait(minute) }
        for minute in [1, 2, 4] { try open(minute) }
        #expect(try history.texts() == shown)
    }

    @Test(arguments: [[1, 4], [1, 3, 4]])
    func `it also skips one if the later message still waits in a kept place`(waiting: [Int]) throws {
        let (history, group) = (try TestHistory(), TestHistory.group)
        let hashes = (0...4).map { _ in MessageID.random() }
        let arrivals = (0...4).map { history.arrival(in: group, minute: UInt64($0)) }
        try history.run {
            try $0.setValue(history.now + 5 * 60_000, named: "unlistedAt")
            try $0.setValue([["start": 1, "end": history.now + 9 * 60_000, "generation": 1]], named: "lostTimes")
            try KeptPlaces($0).keep(hashes[3], arrivals[3])
            try $0.receive(entry: .unreadable, hash: hashes[0], arrivals[0])
            for minute in waiting { try $0.receive(entry: .waiting, hash: hashes[minute], arrivals[minute]) }
            for minute in [3, 1, 4] { try $0.receive(.text("\(minute)"), hash: hashes[minute], arrivals[minute]) }
        }
        #expect(try history.messages().map(\.body) == [.text("3"), .unreadable, .text("4")])
    }
}
