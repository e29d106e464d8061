import Foundation
import RoostClient
import RoostCore
import RoostEncryption
import Testing

@Suite struct GroupRuleTests {
    private let group = TestHistory.group
    private let writers = Writers(admins: ["bob"], sinceMs: Int64(TestHistory.start.milliseconds))

    @Test func `a member's message is marked while only admins write`() throws {
        let history = try TestHistory()
        let lifted = Content.text("all write", Content.Marks(note: .allWrite))
        try history.run { try WriterRule($0).set(writers, of: group) }
        try history.receive(.text("before"), from: "carol", in: group)
        try history.receive(lifted, from: "carol", in: group, minute: 1)
        try history.receive(lifted, from: "bob", in: group, minute: 2)
        try history.receive(.text("after"), from: "carol", in: group, minute: 3)
        #expect(try history.messages().map(\.note) == [nil, .notFromAdmin, nil, nil])
    }

    @Test(arguments: ["open", "barred"])
    func `both clients let a member send the same`(list: String) throws {
        let url = URL(filePath: #filePath).appending(path: "../../../Vectors/members.json").standardized
        let vectors = try #require(try JSONSerialization.jsonObject(with: Data(contentsOf: url)) as? [String: [Any]])
        let reactions = try #require(vectors["\(list)Reactions"] as? [String]).map { Content.reaction(.pending, $0) }
        let others = try #require(vectors[list]).map { Content(Array(try JSONSerialization.data(withJSONObject: $0))) }
        for content in reactions + others { #expect(content.isOpenToMembers == (list == "open"), "\(content)") }
    }

    @Test func `a member's change is refused, and leaves nothing behind`() throws {
        let history = try TestHistory()
        let id = try history.write("before", to: group)
        try history.handOver()
        let hash = try history.sent(1)
        try history.run { try WriterRule($0).set(writers, of: group) }
        #expect(throws: RoostClient.Failure.self) { try history.change(id, .edit(.pending, "after")) }
        #expect(throws: RoostClient.Failure.self) { try history.change(id, .reaction(.pending, "go home")) }
        #expect(throws: RoostClient.Failure.self) { try history.run { try $0.write(.lifetime(5), to: group) } }
        try history.change(id, .reaction(.pending, "👍"))
        #expect(try history.handOver() == [.reaction(hash, "👍")])
        #expect(try history.texts() == ["before"])
    }

    @Test(arguments: [true, false])
    func `an own message fails only if the nodes confirm the rule`(isConfirmed: Bool) throws {
        let history = try TestHistory()
        try history.run { try WriterRule($0).set(writers, of: group) }
        try history.write("hello", to: group)
        #expect(try history.handOver().isEmpty)
        try history.run { try WriterRule($0).set(isConfirmed ? writers : nil, of: group) }
        #expect(try history.handOver().isEmpty == isConfirmed)
        #expect(try history.messages().first?.status == (isConfirmed ? .failed : .waiting))
    }
}
