import Foundation
import RoostClient
import RoostCore
import RoostEncryption
import Testing

/// Alice's database in a temporary directory, with a clock that the test moves.
final class TestHistory {
    static let group = "~5f0c2a91d3e4b687"
    static let key = StreamKey(device: .highest, stream: 1)
    /// The nodes' time at the start of a test.
    static let start: WallTime = 1_700_000_000_000

    let directory = FileManager.default.temporaryDirectory.appending(path: "roost-client-\(UUID().uuidString)")
    let store: Store
    var now = Int64(TestHistory.start.milliseconds)
    private(set) var forgotten: [MessageID] = []
    private(set) var events: [RoostClient.Event] = []
    /// The number of the latest message that has arrived.
    private(set) var number: StreamNumber = 0
    private var draft: UInt64 = 0

    init() throws {
        store = try Store(directory: directory)
    }

    deinit {
        try? FileManager.default.removeItem(at: directory)
    }

    @discardableResult
    func run<Value>(_ body: (History) throws -> Value) throws -> Value {
        try store.transaction(user: "alice", now: now) { history in
            defer {
                forgotten += history.effects.forgotten
                events += history.effects.events
            }
            return try body(history)
        }
    }

    func arrival(from author: String = "bob", in conversation: String = "bob", minute: UInt64 = 0) -> Arrival {
        number = number.next
        let position = Arrival.Position(sender: conversation, key: TestHistory.key, number: number)
        return Arrival(
            conversation: conversation, author: author, time: TestHistory.start + .seconds(minute * 60),
            position: position,
            origin: author == "alice" ? position : nil)
    }

    @discardableResult
    func receive(
        _ content: Content, from author: String = "bob", in conversation: String = "bob", minute: UInt64 = 0,
        hash: MessageID = .random()
    ) throws -> MessageID {
        try run { try $0.receive(content, hash: hash, arrival(from: author, in: conversation, minute: minute)) }
        return hash
    }

    @discardableResult
    func write(_ text: String, to conversation: String = "bob", replyingTo: Int64? = nil) throws -> Int64 {
        let message = try run { try $0.write(.text(text), to: conversation, replyingTo: replyingTo) }
        return try #require(message).id
    }

    func change(_ id: Int64, _ change: Content, canWithdraw: Bool = false) throws {
        try run { try $0.write(change: change, of: id) { _ in canWithdraw } }
    }

    /// Plays the machine, which numbers its drafts from 1.
    @discardableResult
    func handOver() throws -> [Content] {
        var taken: [Content] = []
        try run {
            try $0.handOver { content, _ in
                taken.append(content)
                draft += 1
                return draft
            }
        }
        return taken
    }

    @discardableResult
    func sent(_ draft: UInt64, minute: UInt64 = 0, hash: MessageID = .random()) throws -> MessageID {
        try run {
            try $0.encrypted(draft, hash: hash, TestHistory.key, StreamNumber(clamping: draft))
            try $0.sent(draft, hash: hash, at: TestHistory.start + .seconds(minute * 60))
        }
        return hash
    }

    func messages() throws -> [RoostClient.Message] { try run { try $0.messages(in: nil) } }

    func texts() throws -> [String] { try messages().map(\.text) }

    func unread() throws -> Int { try run { try $0.conversation("bob").unreadCount } }

    func search(_ words: String) throws -> [String] { try run { try $0.search(words).map(\.text) } }

    func filesContain(_ text: String) throws -> Bool {
        try FileManager.default.contentsOfDirectory(at: directory, includingPropertiesForKeys: nil)
            .contains { try Data(contentsOf: $0).range(of: Data(text.utf8)) != nil }
    }
}

extension MessageID {
    static func random() -> MessageID { MessageID(ofPayload: Array(UUID().uuidString.utf8)) }
}
