import Foundation
import RoostConnection
import RoostCore
import RoostDevice
import RoostFrameCodec
import RoostFrames
import RoostNemesis

/// A correct client: it has an outbox and watermarks, sends retries, reconnects to the next node, and records its
/// events.
actor TestClient {
    nonisolated let name: Address
    nonisolated let credentials: Credentials
    private let nodes: [NodeAddress]
    private let encoding: ClientEncoding
    private var session: ClientSession
    private var connection: ClientConnection?
    private var connectionTask: Task<Void, Never>?
    private var counting: Task<[String], Never>?
    private let began = ContinuousClock.now

    /// The bodies of all messages that it showed, in order. The watermark removes duplicates.
    private(set) var received: [String] = []
    /// The number of delivered messages, including duplicates.
    private(set) var deliveries = 0
    /// The latest receipt of each of its own messages.
    private(set) var ticks: [ClientSession.MessageID: ClientSession.Tick] = [:]
    /// All errors from nodes.
    private(set) var errors: [ErrorFrame] = []
    /// The number of frames that it sent as retries.
    private(set) var retries = 0
    /// The reasons why its connections ended.
    private(set) var ends: [SocketEnd] = []
    /// The reconnect delay of each `bye`, in milliseconds.
    private(set) var byes: [UInt32] = []
    /// The reason why it does not reconnect.
    private(set) var stopReason: ClientSession.StopReason?
    /// The current node.
    private(set) var node: String?
    private(set) var hasDrained = false
    /// The latest presence of each watched user.
    private(set) var presences: [Address: PresenceState] = [:]
    /// The latest progress of the watched groups.
    private(set) var groupProgress: [Address: GroupProgress] = [:]
    /// All received typing notices.
    private(set) var typings: [ServerFrame.Typing] = []
    /// Users with a message request, and groups with an invitation.
    private(set) var requests: [Address] = []
    private var reconnectWait: TimeSpan?

    init(_ credentials: Credentials, nodes: [NodeAddress], encoding: ClientEncoding) {
        guard let name = Address(credentials.user) else { preconditionFailure("\(credentials.user) is not a name") }
        self.name = name
        self.credentials = credentials
        self.nodes = nodes
        self.encoding = encoding
        session = ClientSession(
            state: .init(), seed: UInt64.random(in: 0...UInt64.max), window: 0, client: "roost-test")
    }

    // MARK: Actions of a test

    /// Connects to this node. Later reconnects use all nodes in turn.
    func connect(to target: ClusterNode) async throws {
        guard let first = nodes.firstIndex(of: target.address) else { return }
        await disconnect()
        hasDrained = false
        connectionTask = Task { await self.live(from: first) }
        try await wait(for: "\(name) to log in at \(target.name)") { node == target.name }
    }

    /// Connects through its first address, such as that of a proxy, to any node behind it.
    func connect() async throws {
        await disconnect()
        hasDrained = false
        connectionTask = Task { await self.live(from: 0) }
        try await wait(for: "\(name) to log in at any node") { node != nil }
    }

    /// Disconnects without a close frame.
    func disconnect() async {
        connectionTask?.cancel()
        connection?.abort()
        await connectionTask?.value
        connectionTask = nil
    }

    @discardableResult func say(_ text: String, to other: TestClient) -> ClientSession.MessageID {
        say(text, to: other.name)
    }

    @discardableResult func say(
        _ text: String, to address: Address, lifetimeSeconds: UInt32 = 0
    ) -> ClientSession.MessageID {
        var actions: [ClientSession.Action] = []
        guard
            let id = session.compose(
                to: address, body: Array(text.utf8), lifetimeSeconds: lifetimeSeconds, now: now, into: &actions)
        else {
            preconditionFailure("too long for a message: \(text.utf8.count) bytes")
        }
        perform(actions)
        return id
    }

    /// Sends 1, 2, 3 and so on to each of the others, until ``stopCounting()``. It slows down when the nodes do.
    func startCounting(to others: TestClient...) {
        counting = Task {
            var count = 0
            repeat {
                guard session.unsentCount < 32 else { continue }
                count += 1
                for other in others { say("\(count)", to: other) }
            } while (try? await Task.sleep(for: .milliseconds(size(20, long: 5)))) != nil
            return (0..<count).map { "\($0 + 1)" }
        }
    }

    /// Returns what it has sent to each of the others.
    @discardableResult func stopCounting() async -> [String] {
        counting?.cancel()
        return await counting?.value ?? []
    }

    /// Waits until this many more of its messages are `sent`.
    func sends(more: Int) async throws {
        try await some(count(.sent) + more, .sent)
    }

    func watch(_ others: [TestClient]) {
        watch(others.map(\.name))
    }

    func watch(_ addresses: [Address]) {
        step { session, _, actions in session.watch(addresses, into: &actions) }
    }

    /// Waits until the receipts show that all members have stored a group's messages up to this number, and how many
    /// have read them.
    func sees(all members: UInt32, in group: Address, upTo number: StreamNumber, read: UInt32) async throws {
        try await wait(for: "\(name) to see all in \(group) at \(number), \(read) read; sees \(groupProgress)") {
            guard let progress = groupProgress[group] else { return false }
            return progress.members == members && progress.deliveredCount(of: number) == members
                && progress.readCount(of: number) == read
        }
    }

    func type(to other: TestClient, isRecording: Bool = false) {
        step { session, now, actions in
            session.type(to: other.name, isRecording: isRecording, now: now, into: &actions)
        }
    }

    /// Waits until it sees another user online or offline.
    func sees(_ other: TestClient, online: Bool) async throws {
        try await wait(
            for: "\(name) to see \(other.name) \(online ? "online" : "offline"), sees \(presences)"
        ) {
            switch presences[other.name] {
            case .online: online
            case .offline(let milliseconds): !online && milliseconds > 0
            case .unknown, nil: false
            }
        }
    }

    /// The number of its messages with at least this receipt.
    func count(_ tick: ClientSession.Tick) -> Int {
        ticks.values.count { $0 >= tick }
    }

    /// Waits until all of its messages have at least this receipt.
    func all(_ tick: ClientSession.Tick) async throws {
        try await wait(
            for: "\(name) to see \(tick) of everything; \(session.unsentCount) are not sent, "
                + "\(count(tick)) of \(ticks.count) are \(tick), errors \(errors.suffix(2))"
        ) {
            session.unsentCount == 0 && count(tick) == ticks.count
        }
    }

    /// Waits until this many messages have arrived in total.
    func hear(_ count: Int) async throws {
        try await wait(
            for: "\(name) to hear \(count), heard \(received.count), errors \(errors.suffix(2)), at \(node ?? "none")"
        ) {
            received.count >= count
        }
    }

    /// Waits until this many of its messages have at least this receipt.
    func some(_ count: Int, _ tick: ClientSession.Tick) async throws {
        try await wait(
            for: "\(name) to see \(tick) of \(count), sees it of \(self.count(tick))"
        ) { self.count(tick) >= count }
    }

    /// The messages from one sender, with `(ended)` for expired ones.
    func heard(from other: TestClient) -> [String] {
        shown.filter { $0.from == other.name }.map { message in
            let (header, body) = message.content.parts
            return header.kind == .expired ? "(ended)" : String(decoding: body, as: UTF8.self)
        }
    }

    /// The bodies from one sender.
    func received(from other: TestClient) -> [String] {
        shown.filter { $0.from == other.name }.map { String(decoding: $0.body, as: UTF8.self) }
    }

    func drained() async throws {
        try await wait(
            for: "\(name) to be drained, heard \(received.count), errors \(errors.suffix(2)), at \(node ?? "none")"
        ) { hasDrained }
    }

    /// All messages and events of a group in order: `author: text` or `author event members`.
    func heard(in group: Address) -> [String] {
        shown.filter { $0.from == group }.map { message in
            let (header, body) = message.content.parts
            let text = String(decoding: body, as: UTF8.self)
            let author = header.origin?.author.text ?? "nobody"
            return header.kind == .groupEvent ? TestClient.event(text, by: author) : "\(author): \(text)"
        }
    }

    private struct Event: Decodable {
        let event: String
        var members: [String]?
    }

    private static func event(_ json: String, by author: String) -> String {
        do {
            let event = try JSONDecoder().decode(Event.self, from: Data(json.utf8))
            return ([author, event.event] + (event.members ?? [])).joined(separator: " ")
        } catch {
            return "\(author) cannot be read: \(json)"
        }
    }

    func markAllRead() {
        var actions: [ClientSession.Action] = []
        for message in shown {
            session.markRead(from: message.from, message.key, upTo: message.number, into: &actions)
        }
        perform(actions)
    }

    // MARK: Connection

    var shown: [ServerFrame.Message] = []

    private var now: Instant {
        let elapsed = (ContinuousClock.now - began).components
        return Instant(
            nanoseconds: UInt64(elapsed.seconds) * 1_000_000_000 + UInt64(elapsed.attoseconds / 1_000_000_000))
    }

    private func live(from first: Int) async {
        var index = first
        while !Task.isCancelled, stopReason == nil {
            let end = await connectOnce(to: nodes[index])
            connection = nil
            node = nil
            ends.append(end)
            var actions: [ClientSession.Action] = []
            session.disconnected(end, now: now, into: &actions)
            perform(actions)
            index = (index + 1) % nodes.count
            guard !Task.isCancelled, let wait = reconnectWait else { return }
            do {
                try await Task.sleep(nanoseconds: wait.nanoseconds)
            } catch {
                return
            }
        }
    }

    private func connectOnce(to address: NodeAddress) async -> SocketEnd {
        do throws(ClientError) {
            let connection = try await ClientConnection.connect(
                .init(address: address, token: credentials.token, encoding: encoding))
            self.connection = connection
            defer { connection.abort() }
            let clock = Task { await self.keepTime(of: connection) }
            defer { clock.cancel() }
            step { session, now, actions in session.connected(now: now, into: &actions) }
            for await event in connection.events {
                switch event {
                case .frame(let frame): handle(frame)
                case .ended(let end): return end
                }
            }
            return .broken(reason: "cancelled")
        } catch {
            return .broken(reason: "\(error)")
        }
    }

    private func keepTime(of connection: ClientConnection) async {
        while !Task.isCancelled, self.connection === connection {
            step { session, now, actions in
                if now >= session.nextDeadline { session.wake(now: now, into: &actions) }
            }
            do {
                try await Task.sleep(for: .milliseconds(50))
            } catch {
                return
            }
        }
    }

    private func handle(_ frame: ServerFrame) {
        switch frame {
        case .error(let error): errors.append(error)
        case .message: deliveries += 1
        case .bye(_, let milliseconds): byes.append(milliseconds)
        case .welcome, .accepted, .sent, .receipt, .state, .pong, .drained, .presence, .groupReceipt, .typing, .read,
            .request:
            break
        }
        step { session, now, actions in
            session.received(frame, now: now, into: &actions)
            session.readCycleEnded(into: &actions)
        }
    }

    private func step(_ event: (inout ClientSession, Instant, inout [ClientSession.Action]) -> Void) {
        var actions: [ClientSession.Action] = []
        event(&session, now, &actions)
        perform(actions)
    }

    private func perform(_ actions: [ClientSession.Action]) {
        for action in actions {
            switch action {
            case .write(let frame):
                if case .send(let send) = frame, send.isRetry { retries += 1 }
                connection?.send(frame)
            case .show(let message):
                shown.append(message)
                received.append(String(decoding: message.body, as: UTF8.self))
            case .tick(let id, let tick):
                ticks[id] = tick
            case .online(let node): self.node = node
            case .drained: hasDrained = true
            case .presence(let user, let state): presences[user] = state
            case .groupReceipt(let group, let progress): groupProgress[group] = progress
            case .typing(let typing): typings.append(typing)
            case .request(let sender, let group): requests.append(group ?? sender)
            case .abort: connection?.abort()
            case .reconnect(let wait): reconnectWait = wait
            case .stop(let reason):
                stopReason = reason
                reconnectWait = nil
            case .save, .note, .refused, .readElsewhere, .nodes: break
            }
        }
    }
}
