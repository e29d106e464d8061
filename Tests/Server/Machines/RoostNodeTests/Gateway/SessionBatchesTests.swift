import RoostCore
import RoostMessages
import RoostNode
import RoostSession
import Testing

@Suite("A session's batches without a gateway")
struct SessionBatchesTests {
    private let bench: PartBench
    private let asker: GatewayCall.Asker
    private let key: OutboundKey
    private let fifth: [OutboundMessage] = [
        .init(number: 5, body: MessageContent(MessageHeader(kind: .plain), body: [1]).bytes, isRetry: false, sentAt: 1)
    ]
    private var batches = SessionBatches()

    init() throws {
        let bench = try PartBench()
        asker = try #require(bench.sessions().asker(1))
        (self.bench, key) = (bench, OutboundKey(to: bench.bob, stream: 7))
    }

    @Test(arguments: [1, 2])
    mutating func `a batch waits for its copy only if the account has another device`(devices: Int) {
        batches.devicesChanged(count: devices)
        let need: SessionNeed? = batches.beginCopy(fifth, of: key, by: asker, now: bench.now)
        let stored: [Bool] = (0..<devices).map { _ in batches.stored(key) }
        #expect((need == nil) == (devices == 1))
        #expect(stored == (devices == 1 ? [true] : [false, true]))
    }

    @Test(arguments: [true, false])
    mutating func `only a copy that skips numbers has a floor`(skips: Bool) {
        guard case .send(let copy) = batches.copy(fifth, of: key, after: skips ? 2 : 4, by: asker, now: bench.now)
        else {
            Issue.record("no copy")
            return
        }
        #expect(copy.request.recipient == bench.alice)
        #expect(copy.request.floor == (skips ? 4 : 0))
    }

    @Test mutating func `the owners are asked again how far the copy is only after a failure`() {
        batches.devicesChanged(count: 2)
        _ = batches.copy(fifth, of: key, after: 0, by: asker, now: bench.now)
        var asks: [Bool] = []
        for _ in 0..<2 {
            let need: SessionNeed? = batches.beginCopy(fifth, of: key, by: asker, now: bench.now)
            if case .ask = need { asks.append(true) } else { asks.append(false) }
            _ = batches.giveUp(key)
        }
        #expect(asks == [false, true])
    }
}
