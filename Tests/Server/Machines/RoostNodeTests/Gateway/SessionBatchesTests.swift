import RoostCore
import RoostMessages
import RoostNode
import RoostRegisters
import RoostSession
import Testing

@Suite("A session's batches")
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

    private func batch(_ need: SessionNeed?) throws -> GatewayCall.Batch {
        try #require(need.flatMap { if case .send(let batch) = $0 { batch } else { nil } })
    }

    private mutating func storeOriginal() throws -> SessionNeed? {
        let original = try batch(batches.send(fifth, of: key, by: asker, now: bench.now))
        return batches.stored(original, now: bench.now)
    }

    @Test(arguments: [1, 2])
    mutating func `a batch waits for its copy only if the account has another device`(devices: Int) throws {
        batches.devicesChanged(count: devices)
        let need = try storeOriginal()
        #expect((need == nil) == (devices == 1))
    }

    @Test(arguments: [true, false])
    func `only a copy that skips numbers has a floor`(skips: Bool) throws {
        let copy = try batch(.copy(fifth, of: key, after: skips ? 2 : 4, by: asker, now: bench.now))
        #expect(copy.request.recipient == bench.alice)
        #expect(copy.request.floor == (skips ? 4 : 0))
    }

    @Test mutating func `the owners are asked again how far the copy is only after a failure`() throws {
        batches.devicesChanged(count: 2)
        let last = batches.stored(try batch(.copy(fifth, of: key, after: 0, by: asker, now: bench.now)), now: bench.now)
        var asks: [Bool] = []
        for _ in 0..<2 {
            if case .ask = try storeOriginal() { asks.append(true) } else { asks.append(false) }
        }
        #expect(last == nil && asks == [false, true])
    }

    @Test func `the other devices get the copy of a client that has gone before sent`() throws {
        var cluster = try ShardCluster(nodes: 3)
        let alice = try cluster.createUser("alice", devices: [1, 2])
        _ = try cluster.createUser("bob", devices: [3])
        let (phone, laptop) = (cluster.connect(alice, 1), cluster.connect(alice, 2, at: 1))
        cluster.setLogs(.hanging)
        cluster.send(1, to: "bob", from: phone)
        #expect(cluster.outcomes(phone).isEmpty)
        cluster.leave(phone)
        cluster.setLogs(.working)
        cluster.wait(milliseconds: 1000)
        #expect(cluster.messages(laptop) == [1])
    }

    @Test func `the other devices get no copy of a refused message`() throws {
        var cluster = try ShardCluster(nodes: 3)
        let alice = try cluster.createUser("alice", devices: [1, 2])
        let bob = try cluster.createUser("bob", devices: [3])
        let (phone, laptop) = (cluster.connect(alice, 1), cluster.connect(alice, 2, at: 1))
        cluster.send(1, to: "bob", from: phone)
        cluster.change(bob, .close)
        cluster.change(bob, .delete)
        cluster.send(2, to: "bob", from: phone)
        cluster.wait(milliseconds: 1000)
        #expect(cluster.outcomes(phone) == ["sent 1", "unknownUser 2"])
        #expect(cluster.messages(laptop) == [1])
    }
}
