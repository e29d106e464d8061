import RoostClient
import RoostCore
import RoostEncryption
import Testing

struct DestroyedNumberTests {
    private struct Change: Codable {
        let draft: Int
        let conversation: String
        let target: Int64
        let sentOn: String
        let number: Int
    }

    @Test func `a destroyed change without an echo causes one line, and takes its number in order`() throws {
        let history: TestHistory = try TestHistory()
        let id: Int64 = try history.write("behind the change", to: TestHistory.group)
        try history.handOver()
        try history.sent(1)
        let stream: String = "\(TestHistory.key.device):\(TestHistory.key.stream)"
        let change: Change = Change(draft: 9, conversation: TestHistory.group, target: id, sentOn: stream, number: 0)
        try history.run { try $0.setValue([change], named: "unmarkedSends") }
        for (reader, upTo) in [("bob", 6 as StreamNumber), ("carol", 5)] {
            let run = try #require(NumberRuns.Run(from: 5, upTo: upTo))
            let receipt = StreamReceipt(
                reader: try #require(Address(reader)), key: StreamKey(device: 0x5f0c_2a91_d3e4_b687, stream: 77),
                deliveredUpTo: 0, readUpTo: 0, expired: NumberRuns([run]))
            try history.run { try $0.receive(receipt) }
        }
        let messages: [RoostClient.Message] = try history.messages()
        #expect(messages.count == 2)
        #expect(messages.first?.loss?.readers == ["bob"])
        #expect(messages.last?.note == .changeLost)
    }

    @Test func `a group's destroyed number is not taken for the author's own`() throws {
        let history = try TestHistory()
        let run = try #require(NumberRuns.Run(from: 1, upTo: 1))
        let receipt = StreamReceipt(
            reader: try #require(Address("bob")), key: StreamKey(device: 0x5f0c_2a91_d3e4_b687, stream: 77),
            deliveredUpTo: 0, readUpTo: 0, expired: NumberRuns([run]))
        try history.run { try $0.receive(receipt) }
        try history.write("later", to: TestHistory.group)
        try history.handOver()
        try history.sent(1)
        #expect(try history.messages().map(\.status) == [.sent])
    }
}
