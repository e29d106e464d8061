import RoostClient
import RoostCore
import RoostEncryption
import Testing

struct DestroyedNumberTests {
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
