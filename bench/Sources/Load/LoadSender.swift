import Histogram
import NIOCore
import RoostCore
import RoostFrames

/// The sending end of a pair: it keeps the window full or sends the messages that are due, and measures the time to
/// `sent` and `delivered`.
final class LoadSender {
    /// The index of its pair.
    let pair: Int
    private let shard: LoadShard
    private let outstandingMax: Int
    private var body: LoadBody
    private var link: (any SenderLink)?
    /// When each message was written or, with a fixed rate, when it was due.
    private var startedAt: [UInt64]
    private var writtenUpTo: StreamNumber = 0
    private var sentUpTo: StreamNumber = 0
    private var deliveredUpTo: StreamNumber = 0
    private var retryIsDue = false
    private(set) var isReady = false

    init(plan: PairPlan, shard: LoadShard) {
        self.shard = shard
        pair = plan.index
        outstandingMax = shard.options.outstandingMax
        body = LoadBody(
            pair: plan.index, count: shard.options.bytes, seed: plan.stream.rawValue, form: shard.target.bodyForm)
        // `sent` may come later than `delivered`, so times are kept for more messages than the window has.
        startedAt = [UInt64](repeating: 0, count: outstandingMax * 8)
    }

    /// Writes the messages that may be written now.
    func send() {
        fill()
        link?.flush()
    }

    func close() {
        link?.close()
    }

    /// The messages that the server must deliver: those that it reported as sent or delivered. If its protocol has no
    /// such report, these are all written messages.
    var promisedUpTo: StreamNumber { shard.target.tellsSent ? max(sentUpTo, deliveredUpTo) : writtenUpTo }

    /// Messages without a receipt, on an open connection.
    var unanswered: Int { link == nil ? 0 : deliveredUpTo.distance(to: writtenUpTo) }

    var isIdle: Bool {
        link == nil || deliveredUpTo == writtenUpTo && (sentUpTo == writtenUpTo || !shard.target.tellsSent)
    }

    /// The number of messages that are due but not written, because too many are in flight.
    func overdue(at now: UInt64) -> Int {
        guard let pace = shard.pace else { return 0 }
        return Int(pace.dueCount(of: pair, at: now).count(after: writtenUpTo))
    }

    // MARK: Events of the link

    func opened(_ link: any SenderLink) {
        self.link = link
    }

    func becameReady() {
        isReady = true
    }

    /// The server has accepted all messages up to this number.
    func sent(upTo: StreamNumber) {
        shard.counters.sents += 1
        guard upTo > sentUpTo, upTo <= writtenUpTo else { return }
        record(sentUpTo.next...upTo, into: &shard.sentLatency)
        sentUpTo = upTo
        fill()
    }

    /// The receiver has all messages up to this number.
    func delivered(upTo: StreamNumber) {
        shard.counters.receipts += 1
        guard upTo > deliveredUpTo, upTo <= writtenUpTo else { return }
        record(deliveredUpTo.next...upTo, into: &shard.deliveredLatency)
        shard.counters.confirmed += deliveredUpTo.distance(to: upTo)
        deliveredUpTo = upTo
        fill()
    }

    /// The receiver has this message. In its protocol each message has its own receipt, and they come in order.
    func delivered(_ number: StreamNumber) {
        if number <= deliveredUpTo { shard.counters.duplicates += 1 }
        if number > deliveredUpTo.next { shard.counters.misordered += 1 }
        delivered(upTo: number)
    }

    func refused(_ code: ErrorCode) {
        shard.counters.errors[code, default: 0] += 1
        retryLater()
    }

    func ended(_ why: String) {
        link = nil
        guard !shard.isStopping else { return }
        shard.counters.disconnects += 1
        shard.counters.closeReasons["sender: \(why)", default: 0] += 1
    }

    // MARK: Sending

    private func fill() {
        guard let link, !shard.isStopping, !retryIsDue else { return }
        let now = NIODeadline.now().uptimeNanoseconds
        // A receipt can overtake `sent`. A message leaves the window only with both, so the disk limits the rate.
        let doneUpTo = shard.target.tellsSent ? min(sentUpTo, deliveredUpTo) : deliveredUpTo
        while doneUpTo.distance(to: writtenUpTo) < outstandingMax {
            let startsAt = shard.pace?.due(writtenUpTo.next, of: pair) ?? now
            guard startsAt <= now else { return }
            writtenUpTo = writtenUpTo.next
            startedAt[Int(writtenUpTo.rawValue) % startedAt.count] = startsAt
            shard.counters.written += 1
            link.send(writtenUpTo, body.body(number: writtenUpTo), isRetry: false)
        }
    }

    /// Sends a refused message and all later ones again, like any client.
    private func retryLater() {
        guard !retryIsDue else { return }
        retryIsDue = true
        let bound = NIOLoopBound(self, eventLoop: shard.eventLoop)
        shard.eventLoop.scheduleTask(in: .milliseconds(200)) { bound.value.retry() }
    }

    private func retry() {
        retryIsDue = false
        guard let link else { return }
        if sentUpTo < writtenUpTo {
            for number in sentUpTo.next...writtenUpTo {
                link.send(number, body.body(number: number), isRetry: true)
            }
        }
        fill()
        link.flush()
    }

    private func record(_ numbers: ClosedRange<StreamNumber>, into histogram: inout Histogram<UInt64>) {
        let now = NIODeadline.now().uptimeNanoseconds
        for number in numbers where number.distance(to: writtenUpTo) < startedAt.count {
            let start = startedAt[Int(number.rawValue) % startedAt.count]
            if shard.isMeasured(start) { histogram.record((now - start) / 1000) }
        }
    }
}
