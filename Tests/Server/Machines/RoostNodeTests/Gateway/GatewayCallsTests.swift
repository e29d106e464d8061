import RoostCore
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostSession
import Testing

@Suite("Calls to owners without a gateway")
struct GatewayCallsTests {
    private var bench: PartBench
    private let asker: GatewayCall.Asker
    private var calls = GatewayCalls(firstToken: 1)
    private var output: [GatewayCalls.Calls.Action] = []

    init() throws {
        let bench = try PartBench()
        (self.bench, asker) = (bench, try #require(bench.sessions().asker(1)))
        calls.adopt(bench.ring, now: bench.now, into: &output)
    }

    private mutating func start(_ call: GatewayCall) {
        calls.start(call, at: bench.ring.slot(of: bench.bob), now: bench.now, into: &output)
    }

    private mutating func startBatch() {
        var batches = SessionBatches()
        let message = OutboundMessage(number: 5, body: [1], isRetry: false, sentAt: 1)
        let need: SessionNeed = batches.send([message], of: .init(to: bench.bob, stream: 7), by: asker, now: bench.now)
        if case .send(let batch) = need { start(.batch(batch)) }
    }

    private mutating func answer(_ kind: GatewayReply.Kind, by node: Int) {
        calls.answered(.init(token: 1, kind: kind), by: bench.nodes[node], now: bench.now, into: &output)
    }

    /// Sends the batches, and returns for each whether it is marked as a retry.
    private mutating func send() -> [Bool] {
        var position: Int = 0
        _ = calls.send(&output, from: &position, &bench.view, now: bench.now, into: &bench.actions)
        output = []
        return bench.takeRequests().compactMap {
            if case .replicate(let batch) = $0.kind { batch.messages[0].isRetry } else { nil }
        }
    }

    @Test mutating func `silent owners get a batch again as a retry`() {
        startBatch()
        #expect(send() == [false, false, false])
        answer(.replicated, by: 0)
        calls.tick(now: bench.now + .seconds(1), into: &output)
        #expect(send() == [true, true])
    }

    @Test(arguments: [true, false])
    mutating func `a fetch waits for the last owner unless a majority has news`(hasNews: Bool) {
        let key = StreamKey(device: 9, stream: 7)
        start(.fetch(key, from: 3, count: 1, asker))
        let fetched = GatewayReply.Fetched(key: key, sender: bench.bob, watermark: hasNews ? 3 : 2, messages: [])
        for node in 0..<2 { answer(.fetched(fetched), by: node) }
        #expect(calls.count == (hasNews ? 0 : 1))
    }

    @Test(arguments: [true, false])
    mutating func `a reported block is read once, and empties the batch if it is decided`(isBlocked: Bool) throws {
        startBatch()
        let id = CallID(number: 1)
        let reads: [Address?] = [calls.checkBlock(id), calls.checkBlock(id)]
        #expect(reads == [bench.bob.people, nil])
        var people = People()
        if isBlocked { _ = people.add(try #require(bench.alice.user), to: .blocked) }
        let request: ReplicaRequest.Replicate? = calls.blockKnown(id, .value(people.encode()))?.0.request
        #expect(request?.floor == (isBlocked ? 5 : nil))
        #expect(request?.messages.first == nil)
        #expect(calls.count == (isBlocked ? 0 : 1))
    }
}
