import Histogram
import NIOCore
import RoostConnection
import RoostCore

/// The pairs of one event loop, and their counters. Everything runs on that loop.
final class LoadShard {
    let eventLoop: any EventLoop
    let options: LoadOptions
    let target: any LoadTarget
    var counters = LoadCounters()
    /// The time from writing a message to its `sent`, in microseconds, for messages of the measured time.
    var sentLatency = Histogram<UInt64>(highestTrackableValue: 600_000_000, numberOfSignificantValueDigits: .three)
    /// The time from writing a message to its `delivered` receipt, in microseconds, for messages of the measured time.
    var deliveredLatency = Histogram<UInt64>(
        highestTrackableValue: 600_000_000, numberOfSignificantValueDigits: .three)
    /// The times at which messages are due; `nil` if each one is sent as soon as the window has room.
    private(set) var pace: Pace?
    /// Whether senders have stopped writing new messages.
    private(set) var isStopping = false
    private var measuredFrom = UInt64.max
    private var measuredUntil = UInt64.max
    private var senders: [LoadSender] = []
    private var receivers: [LoadReceiver] = []
    /// The sender of the next message, and its number.
    private var turn = (sender: 0, number: 1 as StreamNumber)

    /// The interval between two checks for due messages. Shorter ones would cause load themselves.
    static let tick = TimeAmount.microseconds(250)

    init(eventLoop: any EventLoop, options: LoadOptions, target: any LoadTarget) {
        self.eventLoop = eventLoop
        self.options = options
        self.target = target
    }

    /// Starts to connect both ends of a pair. The futures fail with the error.
    func connect(_ plan: PairPlan) -> [EventLoopFuture<Void>] {
        let sender = LoadSender(plan: plan, shard: self)
        senders.append(sender)
        return [target.connect(sender, plan, on: eventLoop), connectReceiver(plan)]
    }

    /// Starts to connect only the receiving end.
    func connectReceiver(_ plan: PairPlan) -> EventLoopFuture<Void> {
        let receiver = LoadReceiver(plan: plan, shard: self)
        receivers.append(receiver)
        return target.connect(receiver, plan, on: eventLoop)
    }

    var readyCount: Int {
        senders.count { $0.isReady } + receivers.count { $0.isReady }
    }

    func start(_ pace: Pace?) {
        self.pace = pace
        if pace != nil { return sendWhatIsDue() }
        for sender in senders { sender.send() }
    }

    func stop() {
        let now = NIODeadline.now().uptimeNanoseconds
        // Messages that became due since the last check are not overdue.
        sendWhatIsDue()
        isStopping = true
        counters.overdue += senders.reduce(0) { $0 + $1.overdue(at: now) }
    }

    /// Starts the measurement: it includes messages that are written from now on.
    func startMeasuring() {
        measuredFrom = NIODeadline.now().uptimeNanoseconds
    }

    /// Ends the measurement for new messages. Earlier ones are still measured when they arrive.
    func endMeasuring() {
        measuredUntil = NIODeadline.now().uptimeNanoseconds
    }

    func isMeasured(_ start: UInt64) -> Bool {
        start >= measuredFrom && start < measuredUntil
    }

    /// Whether every written message was reported as delivered, for all pairs that are still connected.
    var isDrained: Bool {
        zip(senders, receivers).allSatisfy { $0.isIdle || !$1.isConnected }
    }

    /// Compares the promises to senders with the messages of the receivers. Disconnected receivers are left out.
    func countLost() {
        for (sender, receiver) in zip(senders, receivers) where receiver.isConnected {
            counters.lost += Int(sender.promisedUpTo.count(after: receiver.receivedUpTo))
            counters.unanswered += sender.unanswered
        }
    }

    func close() {
        for sender in senders { sender.close() }
        for receiver in receivers { receiver.close() }
    }

    /// The senders are in the order of their pairs, and so are the times at which their messages are due.
    private func sendWhatIsDue() {
        guard !isStopping, let pace, !senders.isEmpty else { return }
        let now = NIODeadline.now()
        while pace.due(turn.number, of: senders[turn.sender].pair) <= now.uptimeNanoseconds {
            senders[turn.sender].send()
            turn.sender += 1
            if turn.sender == senders.count { turn = (0, turn.number.next) }
        }
        let next = NIODeadline.uptimeNanoseconds(pace.due(turn.number, of: senders[turn.sender].pair))
        let bound = NIOLoopBound(self, eventLoop: eventLoop)
        eventLoop.scheduleTask(deadline: max(next, now + LoadShard.tick)) { bound.value.sendWhatIsDue() }
    }
}

/// A pair, and the nodes that its two ends connect to.
struct PairPlan: Sendable {
    let index: Int
    let stream: StreamID
    let sender: Credentials
    let receiver: Credentials
    let senderNode: NodeAddress
    let receiverNode: NodeAddress
}
