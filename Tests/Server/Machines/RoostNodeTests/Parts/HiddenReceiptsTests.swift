import RoostCore
import RoostMessages
import RoostNode
import Testing

@Suite("The receipts that owners send")
struct HiddenReceiptsTests {
    @Test func `a reader who hides tells of a read, but not of a delivery`() throws {
        var bench = try ReplicaBench(Privacy(presence: .nobody))
        var receipts = HiddenReceipts()
        for reader in [StreamReader.device(1), .person] {
            let ack = ReplicaRequest.Acknowledge(
                user: bench.bob, by: reader, key: bench.key, sender: bench.alice, upTo: 2)
            receipts.note(ack, at: 0, &bench.accounts, &bench.presence)
        }
        let read: [StreamNumber] = receipts.take().map(\.readUpTo)
        #expect(read == [2])
    }
}
