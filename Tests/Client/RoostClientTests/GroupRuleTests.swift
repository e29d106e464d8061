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
        try history.run { try $0.setWriters(writers, of: group) }
        try history.receive(.text("before"), from: "carol", in: group)
        try history.receive(lifted, from: "carol", in: group, minute: 1)
        try history.receive(lifted, from: "bob", in: group, minute: 2)
        try history.receive(.text("after"), from: "carol", in: group, minute: 3)
        #expect(try history.messages().map(\.note) == [nil, .notFromAdmin, nil, nil])
    }

    @Test(arguments: [true, false])
    func `an own message fails only if the nodes confirm the rule`(isConfirmed: Bool) throws {
        let history = try TestHistory()
        try history.run { try $0.setWriters(writers, of: group) }
        try history.write("hello", to: group)
        #expect(try history.handOver().isEmpty)
        try history.run { try $0.setWriters(isConfirmed ? writers : nil, of: group) }
        #expect(try history.handOver().isEmpty == isConfirmed)
        #expect(try history.messages().first?.status == (isConfirmed ? .failed : .waiting))
    }
}
