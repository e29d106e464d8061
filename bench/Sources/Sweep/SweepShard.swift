import Histogram
import NIOCore
import RoostConnection
import RoostCore

/// The pairs of one event loop, and the messages that they should send. Everything runs on that loop.
final class SweepShard {
    /// The counters, which the receivers use too.
    let load: LoadShard
    private var senders: [OpenLoopSender] = []
    private var receivers: [LoadReceiver] = []
    private var arrivals: Arrivals?
    /// Latencies are measured for messages with an intended time in this range.
    private var measured: Range<UInt64> = 0..<0
    /// The number of these messages.
    private(set) var intended = 0
    private var clock: RepeatedTask?
    private var touched: [OpenLoopSender] = []

    /// The interval for sending arrived messages: short compared with the latencies, but long enough to cost little.
    private static let tick = TimeAmount.milliseconds(1)

    init(load: LoadShard) {
        self.load = load
    }

    /// The two ends of a pair, ready to connect.
    func addPair(_ plan: PairPlan) -> (sender: OpenLoopSender, receiver: LoadReceiver) {
        let sender = OpenLoopSender(plan: plan, shard: self)
        let receiver = LoadReceiver(plan: plan, shard: load)
        senders.append(sender)
        receivers.append(receiver)
        return (sender, receiver)
    }

    var readyCount: Int {
        senders.count { $0.isReady } + receivers.count { $0.isReady }
    }

    /// Messages arrive from now on. Those in the range `measured`, in nanoseconds from now, are measured.
    func begin(_ spacing: Arrivals.Spacing, perSecond rate: Double, measured: Range<UInt64>, seed: UInt64) {
        guard !senders.isEmpty else { return }
        let now = NIODeadline.now().uptimeNanoseconds
        self.measured = now + measured.lowerBound..<now + measured.upperBound
        intended = 0
        load.sentLatency.reset()
        load.deliveredLatency.reset()
        arrivals = Arrivals(spacing, perSecond: rate, from: now, seed: seed)
        let bound = NIOLoopBound(self, eventLoop: load.eventLoop)
        clock = load.eventLoop.scheduleRepeatedTask(initialDelay: SweepShard.tick, delay: SweepShard.tick) { _ in
            bound.value.sendWhatHasCome()
        }
    }

    /// Stops the arrivals and drops the waiting messages. Returns their number.
    func end() -> Int {
        clock?.cancel()
        clock = nil
        arrivals = nil
        return senders.reduce(0) { $0 + $1.clearOutbox() }
    }

    var waiting: Int { senders.reduce(0) { $0 + $1.waiting } }
    var onTheirWay: Int { senders.reduce(0) { $0 + $1.onTheirWay } }

    func recordSent(intended at: UInt64, now: UInt64) {
        if measured.contains(at) { load.sentLatency.record((now - min(now, at)) / 1000) }
    }

    func recordDelivered(intended at: UInt64, now: UInt64) {
        if measured.contains(at) { load.deliveredLatency.record((now - min(now, at)) / 1000) }
    }

    /// Compares the promises to senders with the messages of the receivers. Disconnected receivers are left out.
    func countLost() {
        for (sender, receiver) in zip(senders, receivers) where receiver.isConnected {
            load.counters.lost += Int(sender.promisedUpTo.count(after: receiver.receivedUpTo))
        }
    }

    func close() {
        load.stop()
        for sender in senders { sender.close() }
        for receiver in receivers { receiver.close() }
    }

    private func sendWhatHasCome() {
        let now = NIODeadline.now().uptimeNanoseconds
        while let next = arrivals?.next, next <= now, let arrival = arrivals?.take(of: senders.count) {
            if measured.contains(arrival.at) { intended += 1 }
            let sender = senders[arrival.sender]
            sender.arrived(arrival.at)
            if !sender.needsFlush {
                sender.needsFlush = true
                touched.append(sender)
            }
        }
        for sender in touched { sender.flush() }
        touched.removeAll(keepingCapacity: true)
    }
}
