import Histogram
import NIOCore
import RoostCore

/// A person: writes when told to, reads messages, disconnects and comes back.
final class SimulatedUser {
    let index: Int
    private(set) lazy var client = workload.service.client(for: self, in: workload)
    private let workload: MixedWorkload
    /// The number of messages written to each conversation.
    private(set) var written: [Conversation: Int] = [:]
    /// The highest number received from each author in each conversation.
    private(set) var receivedUpTo: [Source: Int] = [:]
    private var readAt = Instant.distantFuture
    private(set) var onlineSince = Instant.distantFuture
    /// When the person disconnects or connects the next time.
    private var movesAt = Instant.distantFuture
    private(set) var isReady = false

    struct Source: Hashable, Sendable {
        let author: Int
        let conversation: Conversation
    }

    /// Of ten messages, this many are read by a person who sees them.
    private static let readOfTen = 7

    init(index: Int, workload: MixedWorkload) {
        (self.index, self.workload) = (index, workload)
    }

    private var now: Instant { Instant(nanoseconds: NIODeadline.now().uptimeNanoseconds) }

    /// Begins to connect and disconnect.
    func begin() {
        movesAt = now + workload.stay()
    }

    /// The end of the run: everybody connects and stays online.
    func finish() {
        movesAt = .distantFuture
        if client.isAway { client.comeBack() }
    }

    /// Runs the timers that are due.
    func wake() {
        let now = now
        client.wake()
        if now >= readAt {
            readAt = .distantFuture
            client.read()
        }
        guard now >= movesAt else { return }
        if client.isAway {
            movesAt = now + workload.stay()
            client.comeBack()
        } else {
            movesAt = now + workload.absence()
            workload.counts.departures += 1
            leave()
        }
    }

    func leave() {
        onlineSince = .distantFuture
        client.goAway()
    }

    func type(to conversation: Conversation) {
        workload.counts.typed += 1
        client.type(to: conversation)
    }

    func write(to conversation: Conversation) {
        let number = written[conversation, default: 0] + 1
        written[conversation] = number
        // A person who was typing may have gone offline. Such a message has no time, so its latency does not count.
        let message = MixedMessage(
            run: workload.plan.run, author: index, conversation: conversation, number: number,
            nanoseconds: client.isOnline ? now.nanoseconds : 0)
        client.write(message.body(padding: workload.padding), to: conversation)
    }

    /// The client has received everything that waited for it.
    func cameOnline() {
        isReady = true
        onlineSince = now
    }

    /// Checks and counts a message. Returns whether the person will read it.
    func received(_ body: ArraySlice<UInt8>) -> Bool {
        guard let message = check(body) else { return false }
        workload.counts.received += 1
        // The latency of a message to an offline person would only measure the absence.
        if message.nanoseconds >= onlineSince.nanoseconds {
            let microseconds = now.since(Instant(nanoseconds: message.nanoseconds)).nanoseconds / 1000
            switch message.conversation {
            case .person: workload.shownLatency.record(microseconds)
            case .group: workload.shownInGroupsLatency.record(microseconds)
            }
        }
        guard message.author != index, workload.random.below(10) < SimulatedUser.readOfTen else { return false }
        if readAt == .distantFuture { readAt = now + .milliseconds(UInt64(200 + workload.random.below(1800))) }
        return true
    }

    /// The message, if it is new and belongs to this run.
    private func check(_ body: ArraySlice<UInt8>) -> MixedMessage? {
        guard let message = MixedMessage(body, padding: workload.padding) else {
            workload.counts.damaged += 1
            return nil
        }
        let source = Source(author: message.author, conversation: message.conversation)
        let upTo = receivedUpTo[source, default: 0]
        if message.run != workload.plan.run {
            workload.counts.stale += 1
        } else if message.number <= upTo {
            workload.counts.duplicates += 1
        } else {
            if message.number != upTo + 1 { workload.counts.misordered += 1 }
            receivedUpTo[source] = message.number
            return message
        }
        return nil
    }
}
