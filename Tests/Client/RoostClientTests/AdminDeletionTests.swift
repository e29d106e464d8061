import Foundation
import RoostClient
import RoostEncryption
import Testing

/// Carol deletes a message of Bob in the tenth minute.
struct AdminDeletionTests {
    let history: TestHistory
    let group: String = TestHistory.group

    init() throws { history = try TestHistory() }

    private func change(_ event: String, by: String = "dora", minute: UInt64) throws {
        let json: String = #"{"event":"\#(event)","by":"\#(by)","members":["\#(by == "carol" ? "dora" : "carol")"]}"#
        let change = try JSONDecoder().decode(RoostClient.GroupChange.self, from: Data(json.utf8))
        try history.run {
            try $0.receive(entry: .groupChanged(change), history.arrival(from: by, in: group, minute: minute))
        }
    }

    private func delete(_ hash: MessageID, author: String = "bob", minute: UInt64 = 10) throws {
        try history.receive(.deletion(hash, author: author), from: "carol", in: group, minute: minute)
    }

    private func decide(admins: Set<String>? = ["carol"]) throws {
        try history.run { history in
            for claim in try AdminDeletions(history).claims() {
                try AdminDeletions(history).decide(claim, admins: admins)
            }
        }
    }

    private func lines() throws -> [String] { try history.messages().filter { $0.author == "bob" }.map(\.text) }

    @Test(arguments: [
        ("", "", "carol", true), ("", "", "dora", false), ("promoted", "", "dora", false),
        ("", "demoted", "dora", true), ("", "promoted", "carol", false), ("", "handedOver", "carol", false),
        ("promoted", "removed", "dora", true), ("demoted", "removed", "carol", false), ("", "removed", "dora", false),
        ("promoted", "", "", true), ("added", "", "", false),
    ])
    func `the role at the time of the deletion counts`(before: String, after: String, admin: String, counts: Bool)
        throws
    {
        let hash: MessageID = try history.receive(.text("spam"), in: group)
        if !before.isEmpty { try change(before, minute: 5) }
        try delete(hash)
        if !after.isEmpty { try change(after, minute: 15) }
        #expect(try lines() == ["spam"])
        try decide(admins: admin.isEmpty ? nil : [admin])
        #expect(try lines() == [counts ? "this message was deleted by an admin" : "spam"])
        #expect(history.forgotten.contains(hash) == counts)
    }

    @Test func `it needs a group, the right author, and 48 hours`() throws {
        let hash: MessageID = try history.receive(.text("spam"), in: group)
        try delete(hash, author: "dora")
        try delete(hash, minute: 48 * 60 + 1)
        try history.receive(.deletion(try history.receive(.text("direct")), author: "bob"), from: "alice")
        try decide(admins: ["carol", "alice"])
        #expect(try lines() == ["spam", "direct"])
    }

    @Test func `it leaves the line about disappearing messages`() throws {
        try delete(try history.receive(.lifetime(60), in: group))
        try decide()
        #expect(try lines() == ["new messages disappear after 60 s"])
    }

    @Test(arguments: [47, 49])
    func `after a restore, an own one can be too late`(hours: Int64) throws {
        let deletion: Content = .deletion(try history.receive(.text("spam"), in: group), author: "bob")
        history.now += hours * 3_600_000
        let isLate: Bool = try history.run { try Resends($0).isLate(deletion, 0...history.now) }
        #expect(isLate == (hours > 48))
    }

    @Test func `it covers a late message, a waiting one, and one that its author has deleted`() throws {
        let (late, waiting): (MessageID, MessageID) = (.random(), .random())
        try history.run { try $0.receive(entry: .waiting, hash: waiting, history.arrival(in: group)) }
        let own: MessageID = try history.receive(.text("spam"), in: group)
        try history.receive(.deletion(own, author: "bob"), in: group)
        #expect(try lines().last == "this message was deleted")
        for hash in [late, waiting, own] { try delete(hash) }
        try decide()
        for hash in [late, waiting, own] { try history.receive(.text("spam"), in: group, hash: hash) }
        #expect(try lines() == [String](repeating: "this message was deleted by an admin", count: 3))
    }
}
