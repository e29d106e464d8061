import RoostCore
import RoostMessages
import RoostNode
import Testing

@Suite("Repeated receipts without a gateway")
struct ReceiptSenderTests {
    private var bench: PartBench
    private var receipts = ReceiptSender(token: 1)

    init() throws {
        bench = try PartBench()
        let key = StreamKey(device: 9, stream: 7)
        receipts.notify(
            bench.alice, key: key, reader: bench.bob, deliveredUpTo: 3, readUpTo: 0, &bench.view, into: &bench.actions)
        #expect(bench.takeAsked() == bench.nodes)
    }

    private mutating func tick() {
        bench.now = bench.now + .seconds(15)
        receipts.tick(bench.view, now: bench.now, into: &bench.actions) { _ in false }
    }

    @Test mutating func `an owner that has refused a receipt gets it again at the next tick, once`() {
        receipts.refused(by: bench.nodes[1])
        for _ in 0..<2 { tick() }
        #expect(bench.takeAsked() == [bench.nodes[1]])
    }

    @Test mutating func `a full table drops its oldest receipts, and counts them`() {
        for stream in 1...2 * Limits.sentReceiptsMax {
            #expect(receipts.forgottenCount == 0)
            let key = StreamKey(device: DeviceID(UInt64(100 + stream)), stream: 7)
            receipts.notify(
                bench.alice, key: key, reader: bench.bob, deliveredUpTo: 1, readUpTo: 0, &bench.view,
                into: &bench.actions)
            bench.actions = []
        }
        #expect(receipts.forgottenCount == Limits.sentReceiptsMax)
        tick()
        receipts.resend(to: bench.nodes[2], bench.view, now: bench.now, into: &bench.actions)
        #expect(bench.takeAsked().count == 256, "the next tick spares the generation that has just ended")
    }

    @Test(arguments: [true, false])
    mutating func `an old receipt is kept only while an owner is out of reach`(isUp: Bool) {
        bench.view.setLink(to: bench.nodes[2], isUp: isUp)
        for _ in 0..<4 { tick() }
        receipts.resend(to: bench.nodes[2], bench.view, now: bench.now, into: &bench.actions)
        #expect(bench.takeAsked() == (isUp ? [] : [bench.nodes[2]]))
    }
}
