import Histogram
import NIOCore
import RoostConnection
import RoostCore
import RoostDevice
import RoostSession

/// A person: writes when told to, reads messages, watches others, disconnects and comes back.
final class SimulatedUser: SessionClientOwner {
    let index: Int
    let client: SessionClient
    private let workload: MixedWorkload
    private var composedAt: [ClientSession.MessageID: Composed] = [:]
    /// The number of messages written to each conversation.
    private(set) var written: [Conversation: Int] = [:]
    /// The highest number received from each author in each conversation.
    private(set) var receivedUpTo: [Source: Int] = [:]
    private var unread: [StreamKey: (from: Address, upTo: StreamNumber)] = [:]
    private var readAt = Instant.distantFuture
    private var onlineSince = Instant.distantFuture
    /// When the person disconnects or connects the next time.
    private var movesAt = Instant.distantFuture
    private(set) var isReady = false

    /// A message of this person that is in flight or not read yet.
    private struct Composed {
        let nanoseconds: UInt64
        let isToPerson: Bool
        var isSent = false
        var isDelivered = false
    }

    struct Source: Hashable, Sendable {
        let author: Int
        let conversation: Conversation
    }

    /// The number of people whose presence is watched.
    private static let watchedCount = 5
    /// Of ten messages, this many are read by a person who sees them.
    private static let readOfTen = 7

    init(index: Int, workload: MixedWorkload) {
        self.index = index
        self.workload = workload
        client = SessionClient(
            credentials: workload.plan.people[index], nodes: workload.nodes, first: index, loop: workload.loop)
        client.attach(self)
    }

    /// Begins to connect and disconnect.
    func begin() {
        movesAt = client.now + workload.stay()
    }

    /// The end of the run: everybody connects and stays online.
    func finish() {
        movesAt = .distantFuture
        if client.isAway { client.comeBack() }
    }

    /// Runs the timers that are due.
    func wake() {
        let now = client.now
        client.wake()
        if now >= readAt { read() }
        guard now >= movesAt else { return }
        if client.isAway {
            movesAt = now + workload.stay()
            client.comeBack()
        } else {
            movesAt = now + workload.absence()
            onlineSince = .distantFuture
            workload.counts.departures += 1
            client.goAway()
        }
    }

    func type(to address: Address) {
        workload.counts.typed += 1
        client.step { session, now, actions in session.type(to: address, now: now, into: &actions) }
    }

    func write(to conversation: Conversation, at address: Address) {
        let number = written[conversation, default: 0] + 1
        written[conversation] = number
        let message = MixedMessage(
            run: workload.plan.run, author: index, conversation: conversation, number: number,
            nanoseconds: client.now.nanoseconds)
        client.step { session, now, actions in
            guard
                let id = session.compose(
                    to: address, body: message.body(padding: workload.padding), now: now, into: &actions)
            else { return }
            composedAt[id] = Composed(nanoseconds: now.nanoseconds, isToPerson: address.kind == .user)
        }
    }

    func readCycleEnded() {}

    func perform(_ action: ClientSession.Action) {
        switch action {
        case .show(let message): handle(message)
        case .tick(let id, let tick): ticked(id, tick)
        case .typing: workload.counts.typingSeen += 1
        case .presence: workload.counts.presenceSeen += 1
        case .refused(_, let code, _): workload.counts.refusals["\(code)", default: 0] += 1
        case .note(let error): workload.counts.refusals["\(error.code)", default: 0] += 1
        case .drained:
            isReady = true
            onlineSince = client.now
            lookAround()
        case .stop(.closed), .save, .write, .abort, .reconnect, .receiptElsewhere, .groupReceipt, .online, .time,
            .readElsewhere, .nodes, .request:
            break
        case .stop(let reason): workload.counts.refusals["stopped: \(reason)", default: 0] += 1
        }
    }

    private func lookAround() {
        let contacts = workload.plan.contacts[index]
        let people = (0..<SimulatedUser.watchedCount).compactMap { _ in
            Address(workload.plan.people[contacts[workload.random.below(contacts.count)]].user)
        }
        client.step { session, _, actions in session.watch(people, into: &actions) }
    }

    private func read() {
        readAt = .distantFuture
        for (key, place) in unread {
            client.step { session, _, actions in
                session.markRead(from: place.from, key, upTo: place.upTo, into: &actions)
            }
        }
        unread.removeAll(keepingCapacity: true)
    }

    private func ticked(_ id: ClientSession.MessageID, _ tick: ClientSession.Tick) {
        guard var composed = composedAt[id], tick >= .sent else { return }
        let microseconds = (client.now.nanoseconds - composed.nanoseconds) / 1000
        // One owner may report `delivered` before a majority has confirmed the message.
        if !composed.isSent {
            composed.isSent = true
            workload.counts.sent += 1
            // Messages that were written while the person was offline had to wait for the next connection.
            if composed.nanoseconds >= onlineSince.nanoseconds { workload.sentLatency.record(microseconds) }
        }
        if tick >= .delivered, !composed.isDelivered {
            composed.isDelivered = true
            workload.counts.deliveredTicks += 1
            workload.deliveredLatency.record(microseconds)
        }
        if tick == .read { workload.counts.readTicks += 1 }
        // There are no further receipts for a message to a group.
        composedAt[id] = tick == .read || !composed.isToPerson ? nil : composed
    }

    private func handle(_ message: ClientSession.ReceivedMessage) {
        let (header, body) = message.content.parts
        guard workload.plan.knows(message.from) else { return workload.counts.fromStrangers += 1 }
        guard header.kind == .plain else { return }
        guard let parsed = MixedMessage(body, padding: workload.padding) else { return workload.counts.damaged += 1 }
        guard parsed.run == workload.plan.run else { return workload.counts.stale += 1 }
        let source = Source(author: parsed.author, conversation: parsed.conversation)
        let upTo = receivedUpTo[source, default: 0]
        guard parsed.number > upTo else { return workload.counts.duplicates += 1 }
        if parsed.number != upTo + 1 { workload.counts.misordered += 1 }
        receivedUpTo[source] = parsed.number
        workload.counts.received += 1
        // The latency of a message to an offline person would only measure the absence.
        if parsed.nanoseconds >= onlineSince.nanoseconds {
            let microseconds = (client.now.nanoseconds - min(parsed.nanoseconds, client.now.nanoseconds)) / 1000
            switch parsed.conversation {
            case .person: workload.shownLatency.record(microseconds)
            case .group: workload.shownInGroupsLatency.record(microseconds)
            }
        }
        guard parsed.author != index, workload.random.below(10) < SimulatedUser.readOfTen else { return }
        unread[message.key] = (message.from, message.number)
        if readAt == .distantFuture { readAt = client.now + .milliseconds(UInt64(200 + workload.random.below(1800))) }
    }
}
