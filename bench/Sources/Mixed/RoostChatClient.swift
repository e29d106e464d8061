import Histogram
import NIOCore
import RoostConnection
import RoostCore
import RoostDevice
import RoostFrames

/// A person's client on Roost.
final class RoostChatClient: ChatClient, SessionClientOwner {
    private unowned let user: SimulatedUser
    private let workload: MixedWorkload
    private let client: SessionClient
    private var composedAt: [ClientSession.MessageID: Composed] = [:]
    private var unread: [StreamKey: (from: Address, upTo: StreamNumber)] = [:]

    /// A message of this person that is in flight or not read yet.
    private struct Composed {
        let nanoseconds: UInt64
        let isToPerson: Bool
        var isSent = false
        var isDelivered = false
    }

    /// The number of people whose presence is watched.
    static let watchedCount = 5

    init(for user: SimulatedUser, in workload: MixedWorkload) {
        (self.user, self.workload) = (user, workload)
        client = SessionClient(
            credentials: workload.plan.people[user.index], nodes: workload.nodes, first: user.index, loop: workload.loop
        )
        client.attach(self)
    }

    var isOnline: Bool { client.isOnline }
    var isAway: Bool { client.isAway }
    var disconnects: Int { client.disconnects }

    func connect() -> EventLoopFuture<Void> { client.connect() }
    func goAway() { client.goAway() }
    func comeBack() { client.comeBack() }
    func close() { client.close() }
    func wake() { client.wake() }

    func type(to conversation: Conversation) {
        guard let address = workload.plan.address(of: conversation) else { return }
        client.step { session, now, actions in session.type(to: address, now: now, into: &actions) }
    }

    func write(_ body: [UInt8], to conversation: Conversation) {
        guard let address = workload.plan.address(of: conversation) else { return }
        client.step { session, now, actions in
            guard let id = session.compose(to: address, body: body, now: now, into: &actions) else { return }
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
            user.cameOnline()
            lookAround()
        case .stop(.closed), .save, .write, .abort, .reconnect, .groupReceipt, .online,
            .readElsewhere, .nodes, .request:
            break
        case .stop(let reason): workload.counts.refusals["stopped: \(reason)", default: 0] += 1
        }
    }

    private func lookAround() {
        let contacts = workload.plan.contacts[user.index]
        let people = (0..<RoostChatClient.watchedCount).compactMap { _ in
            Address(workload.plan.people[contacts[workload.random.below(contacts.count)]].user)
        }
        client.step { session, _, actions in session.watch(people, into: &actions) }
    }

    func read() {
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
            if composed.nanoseconds >= user.onlineSince.nanoseconds { workload.sentLatency.record(microseconds) }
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

    private func handle(_ message: ServerFrame.Message) {
        let (header, body) = message.content.parts
        guard workload.plan.knows(message.from) else { return workload.counts.fromStrangers += 1 }
        if header.kind == .plain, user.received(body) { unread[message.key] = (message.from, message.number) }
    }
}
