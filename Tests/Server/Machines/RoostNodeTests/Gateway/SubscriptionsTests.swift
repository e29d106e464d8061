import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostServerCore
import Testing

@Suite("Subscriptions without a gateway")
struct SubscriptionsTests {
    private var bench: PartBench
    private var subscriptions = Subscriptions()
    private var sessions: Sessions

    init() throws {
        bench = try PartBench()
        sessions = bench.sessions()
        subscriptions.begin(1, of: bench.alice, &sessions, bench.view, now: bench.now, into: &bench.actions)
        #expect(bench.takeAsked() == bench.nodes)
    }

    @discardableResult
    private mutating func confirm(_ node: Int, watermark: StreamNumber = 0, top: StreamNumber = 0) -> Subscriptions
        .News?
    {
        let key = StreamKey(device: 9, stream: 7)
        let backlog = BacklogStream(key: key, sender: bench.bob, watermark: watermark, top: top)
        return subscriptions.confirmed(1, by: bench.nodes[node], [backlog], &sessions, bench.view)
    }

    private mutating func retry(after pause: TimeSpan) -> ErrorCode? {
        subscriptions.retry(1, &sessions, bench.view, now: bench.now + pause, into: &bench.actions)?.code
    }

    private mutating func supersede(at node: Int) -> ErrorCode? {
        subscriptions.superseded(
            1, by: bench.nodes[node], sessionNumber: 50, &sessions, bench.view, now: bench.now, into: &bench.actions
        )?.code
    }

    @Test mutating func `a session gets the merged backlog of a majority`() throws {
        #expect(confirm(0, watermark: 2, top: 3) == nil)
        let news: Subscriptions.News? = confirm(1, watermark: 1, top: 5)
        #expect(news?.backlog.map { [$0.watermark, $0.top] } == [[2, 5]] && news?.wasLive == false)
        #expect(subscriptions.isBusy)
        #expect(confirm(2)?.wasLive == true)
        #expect(!subscriptions.isBusy)
    }

    @Test mutating func `only silent owners are asked again, and a session without a majority ends`() {
        confirm(0)
        #expect(retry(after: .seconds(1)) == nil)
        #expect(bench.takeAsked() == Array(bench.nodes[1...]))
        #expect(retry(after: .seconds(5)) == .unavailable)
    }

    @Test mutating func `a new session outbids another one at all owners`() {
        #expect(supersede(at: 1) == nil)
        let numbers: [SessionNumber] = bench.takeRequests().compactMap {
            if case .subscribe(let subscribe) = $0.kind { subscribe.sessionNumber } else { nil }
        }
        #expect(numbers == [51, 51, 51])
    }

    @Test mutating func `an owner that had taken the session is asked once more before the session is replaced`() {
        confirm(1)
        #expect(supersede(at: 1) == nil)
        #expect(bench.takeAsked() == [bench.nodes[1]])
        #expect(supersede(at: 1) == .sessionReplaced)
    }
}
