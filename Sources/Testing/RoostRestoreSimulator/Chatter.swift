import RoostCore
import RoostDevice
import RoostFrames
import RoostSimulator

/// A person with one device: the shell of the client library's `ClientSession`.
final class Chatter {
    let user: Address
    private let connection: Int
    private let token: AccessToken
    private let hosts: SimulatedHosts
    private let ledger: TextLedger
    private var session: ClientSession
    /// `nil` while it has a connection.
    private var connectsAt: Instant? = .zero
    /// Frames that its node has not read yet.
    private var output: [ClientFrame] = []
    private var written: [ClientSession.MessageID: Int] = [:]
    /// Ticks do not show a `sent` that a receipt has overtaken.
    private var unsent: [ClientSession.MessageID: ClientFrame.Send] = [:]
    /// The numbers under which its own texts have come back from their groups.
    private var echoes: [(text: Int, group: Address, number: StreamNumber)] = []
    private var unread: [(text: Int, message: ServerFrame.Message)] = []

    init(connection: Int, token: AccessToken, session: ClientSession, hosts: SimulatedHosts, ledger: TextLedger) {
        (self.connection, self.token, self.session) = (connection, token, session)
        (self.hosts, self.ledger, user) = (hosts, ledger, Address(token.user))
    }

    func watch(_ groups: [Address]) { step { session, _, actions in session.watch(groups, into: &actions) } }

    func write(to: Address, readers: [Address]) {
        let text: Int = ledger.write(by: user, to: to, readers: readers)
        hosts.note("\(user) writes text \(text) to \(to)")
        step {
            if let id = $0.compose(to: to, body: TextLedger.body(of: text), now: $1, into: &$2) { written[id] = text }
        }
    }

    func read() {
        for (text, message) in exchange(&unread, with: []) {
            ledger.see(text, by: user)
            step { $0.markRead(from: message.from, message.key, upTo: message.number, into: &$2) }
        }
    }

    func stayAway(until time: Instant) {
        if connectsAt == nil { hangUp() }
        connectsAt = max(time, connectsAt ?? time)
    }

    func comeBack(at time: Instant) { connectsAt = connectsAt.map { min($0, time) } }

    /// Takes what has arrived, and does what is due.
    func turn(_ arrivals: [SimulatedCluster.Arrival], now: Instant) {
        if let connectsAt {
            guard now >= connectsAt, hosts.cluster.open(connection, token: token) else { return }
            (self.connectsAt, output) = (nil, [])
            return step { $0.connected(now: $1, into: &$2) }
        }
        if !output.isEmpty, hosts.cluster.send(output, on: connection) { output = [] }
        for arrival in arrivals {
            hosts.note("\(user) gets \(arrival)")
            switch arrival {
            case .frame(let frame):
                if case .sent(_, let stream, let upTo, _) = frame { noteSent(stream, upTo: upTo) }
                step { $0.received(frame, now: $1, into: &$2) }
            case .closed(let code):
                return step { $0.disconnected(.closed(code: code.rawValue, reason: "\(code)"), now: $1, into: &$2) }
            }
        }
        if !arrivals.isEmpty { step { $0.readCycleEnded(into: &$2) } }
        if now >= session.nextDeadline { step { $0.wake(now: $1, into: &$2) } }
    }

    private func noteSent(_ stream: StreamID, upTo: StreamNumber) {
        for (id, send) in unsent where send.stream == stream && send.number <= upTo {
            unsent[id] = nil
            if let text = written[id] { ledger.noteSent(text) }
        }
    }

    private func hangUp() {
        hosts.note("\(user) hangs up")
        hosts.cluster.close(connection)
        step { $0.disconnected(.broken(reason: "closed"), now: $1, into: &$2) }
    }

    private func step(_ event: (inout ClientSession, Instant, inout [ClientSession.Action]) -> Void) {
        var actions: [ClientSession.Action] = []
        event(&session, hosts.cluster.now, &actions)
        for action in actions { carryOut(action) }
    }

    private func carryOut(_ action: ClientSession.Action) {
        switch action {
        case .write(let frame):
            hosts.note("\(user) says \(frame)")
            output.append(frame)
            if case .send(let send) = frame { unsent[send.id] = send }
        case .show(let message): take(message)
        case .tick(let id, let tick):
            if tick >= .delivered, let text = written[id] { check(text, delivered: 1, read: tick >= .read ? 1 : 0) }
        case .groupReceipt(let group, let progress): take(progress, of: group)
        case .abort: hangUp()
        case .reconnect(let pause): connectsAt = hosts.cluster.now + pause
        case .refused, .stop: hosts.violate(.clientRules, "\(user) gets \(action)")
        case .save, .readElsewhere, .note, .presence, .typing, .request, .online, .nodes, .drained: break
        }
    }

    private func take(_ message: ServerFrame.Message) {
        guard message.content.parts.header.kind != .groupEvent else { return }
        guard let text = ledger.text(in: message, for: user) else {
            return hosts.violate(.delivery, "\(user) gets what nobody has written to it: \(message)")
        }
        hosts.note("\(user) has text \(text)")
        if let fault = ledger.receive(text, by: user) { hosts.violate(.order, fault) }
        unread.append((text, message))
        if written.values.contains(text) { echoes.append((text, message.from, message.number)) }
    }

    private func take(_ progress: GroupProgress, of group: Address) {
        for case (let text, group, let number) in echoes {
            check(text, delivered: progress.deliveredCount(of: number), read: progress.readCount(of: number))
        }
    }

    private func check(_ text: Int, delivered: UInt32, read: UInt32) {
        guard let fault = ledger.check(text, delivered: Int(delivered), read: Int(read)) else { return }
        hosts.violate(.watermark, fault)
    }
}
