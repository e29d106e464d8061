import Histogram
import NIOCore
import RoostConnection
import RoostCore

/// All devices of a run, and their counters. Everything runs on one event loop.
final class WorkloadState {
    let eventLoop: any EventLoop
    let options: WorkloadOptions
    /// The number of every stream in the workload: each device has only one reader.
    let stream: StreamID = 1
    var nodes: [NodeAddress]
    var random: SeededRandom
    var totals = WorkloadTotals()
    /// The time from composing a message to its `sent` in this period, in microseconds.
    var latency = WorkloadState.emptyHistogram
    /// The same until its reader has it.
    var shownLatency = WorkloadState.emptyHistogram
    var bytes: Int
    /// Messages a second of all clients together; 0 for no limit.
    var rate: Int
    private(set) var clients: [WorkloadClient] = []
    private(set) var isComposing = false
    // Messages that the rate allows and that are not written yet.
    private var allowance = 0.0
    private var turn = 0
    private var lastTick = Instant.zero
    private var acknowledgedBefore = 0
    private var periodBeganAt = Instant.zero

    static let tickMilliseconds: Int64 = 5

    private static var emptyHistogram: Histogram<UInt64> {
        Histogram(highestTrackableValue: 600_000_000, numberOfSignificantValueDigits: .three)
    }

    init(eventLoop: any EventLoop, options: WorkloadOptions, nodes: [NodeAddress], users: [Credentials], seed: UInt64) {
        self.eventLoop = eventLoop
        self.options = options
        self.nodes = nodes
        random = SeededRandom(seed: seed)
        bytes = options.bytes
        rate = options.rate
        clients = users.enumerated().map { WorkloadClient(index: $0, credentials: $1, workload: self) }
    }

    var now: Instant { Instant(nanoseconds: NIODeadline.now().uptimeNanoseconds) }

    func reader(of index: Int) -> WorkloadClient { clients[(index + 1) % clients.count] }

    func writer(for index: Int) -> WorkloadClient { clients[(index + clients.count - 1) % clients.count] }

    // MARK: Time

    func randomTime(milliseconds range: ClosedRange<UInt64>) -> TimeSpan {
        .milliseconds(UInt64.random(in: range, using: &random))
    }

    func tick() {
        let now = now
        compose(now)
        for client in clients { client.tick(now) }
    }

    func setComposing(_ isOn: Bool) {
        isComposing = isOn
        lastTick = now
        allowance = 0
    }

    private func compose(_ now: Instant) {
        defer { lastTick = now }
        guard isComposing else { return }
        let seconds = Double(now.since(lastTick).nanoseconds) / 1e9
        // After a pause, missed messages are not sent all at once.
        allowance = min(allowance + seconds * Double(rate), Double(rate) / 10 + 1)
        var idle = 0
        while idle < clients.count, rate == 0 || allowance >= 1 {
            let client = clients[turn % clients.count]
            turn += 1
            guard mayCompose(client, now) else {
                idle += 1
                continue
            }
            idle = 0
            allowance -= 1
            totals.written += 1
            client.outbox.compose(bytes: bytes, now: now)
            if reader(of: client.index).isNapping { client.quietUntil = now + randomTime(milliseconds: 0...300) }
        }
    }

    private func mayCompose(_ client: WorkloadClient, _ now: Instant) -> Bool {
        guard !client.isHeld, !client.outbox.isFull, !client.isSleepy(now), now >= client.quietUntil else {
            return false
        }
        let arrived = reader(of: client.index).checker.highest
        let undelivered = client.outbox.composedUpTo.count(after: arrived)
        return undelivered < UInt64(min(WorkloadOptions.undeliveredMax, WorkloadOptions.undeliveredBytesMax / bytes))
    }

    // MARK: Periods of measurement

    func beginPeriod() {
        periodBeganAt = now
        latency = WorkloadState.emptyHistogram
        shownLatency = WorkloadState.emptyHistogram
        acknowledgedBefore = totals.acknowledged
        for client in clients { client.outbox.gauge.beginPeriod(periodBeganAt) }
    }

    func reading() -> WorkloadReading {
        let now = now
        let stalls = clients.map { $0.outbox.gauge.longestStall(now) }
        let longest = stalls.max() ?? TimeSpan(nanoseconds: 0)
        return WorkloadReading(
            seconds: Double(now.since(periodBeganAt).nanoseconds) / 1e9,
            acknowledged: totals.acknowledged - acknowledgedBefore,
            longestStallSeconds: Double(longest.nanoseconds) / 1e9,
            stalledPair: stalls.firstIndex(of: longest) ?? 0,
            p50Milliseconds: Double(latency.valueAtPercentile(50)) / 1000,
            p99Milliseconds: Double(latency.valueAtPercentile(99)) / 1000,
            pairsNotMoving: clients.count { !$0.outbox.gauge.isMoving },
            shownP50Milliseconds: Double(shownLatency.valueAtPercentile(50)) / 1000)
    }

    // MARK: The end

    /// Whether every message is sent and has arrived.
    var isDrained: Bool {
        clients.allSatisfy {
            $0.outbox.isEmpty && reader(of: $0.index).checker.lost(upTo: $0.outbox.sentUpTo) == 0
        }
    }

    func finalTotals() -> WorkloadTotals {
        var totals = totals
        for client in clients {
            let reader = reader(of: client.index)
            let lost = reader.checker.lost(upTo: client.outbox.sentUpTo)
            totals.lost += lost
            if lost > 0 {
                totals.violated(
                    "\(reader.credentials.user): \(lost) messages are lost; \(reader.checker.highest) is the highest "
                        + "that came, \(client.outbox.sentUpTo) were sent, missing below it "
                        + "\(reader.checker.missing.sorted().prefix(10))")
            }
            if !client.outbox.isEmpty {
                totals.violated(
                    "\(client.credentials.user): \(client.outbox.composedUpTo.count(after: client.outbox.sentUpTo)) "
                        + "messages did not become sent within the time for it")
            }
        }
        return totals
    }
}
