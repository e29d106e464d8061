import Histogram
import NIOCore
import RoostConnection
import RoostCore
import RoostFrames

/// One device: it sends numbered messages to the next user, reads those of the previous user, and follows the client
/// protocol whatever happens to the nodes. It runs on the workload's event loop.
final class WorkloadClient {
    enum Link {
        /// Becomes `connecting` at this time.
        case offline(until: Instant)
        /// Becomes `greeting`, or `offline` if no node answers.
        case connecting
        /// `hello` is sent. Becomes `online` with `welcome`.
        case greeting(ClientSocket)
        /// Becomes `offline` when the connection ends.
        case online(ClientSocket)
        /// Disconnected by a nemesis. Becomes `offline` when it is released.
        case held
    }

    let index: Int
    let credentials: Credentials
    private unowned let workload: WorkloadState
    private var link = Link.offline(until: .zero)
    /// The node of the current or last connection.
    private(set) var node: NodeAddress?
    private var nodeIndex: Int
    // Events of earlier connections are ignored.
    fileprivate private(set) var attemptNumber = 0
    private var failures: UInt64 = 0
    private var byeWait: TimeSpan?
    private var lastReceivedAt = Instant.zero
    private var pingedAt: Instant?
    private var ackDue: [StreamKey: StreamNumber] = [:]
    private var nextNap = Instant.distantFuture
    /// True from the beginning of a nap until the next `welcome`.
    private(set) var isNapping: Bool = false
    /// While the reader naps, the next message waits until then, so that the mailbox becomes idle in between.
    var quietUntil = Instant.zero

    var outbox: Outbox
    var checker = StreamChecker()

    /// After this much silence a client with messages to send sends a ping; after twice that it tries another node.
    private static let silenceMax = TimeSpan.seconds(3)
    private static let reconnectWaitMax = TimeSpan.seconds(2)
    private static let reconnectWaitFirst = TimeSpan.milliseconds(500)

    init(index: Int, credentials: Credentials, workload: WorkloadState) {
        self.index = index
        self.credentials = credentials
        self.workload = workload
        nodeIndex = index
        outbox = Outbox(window: workload.options.window)
    }

    var isOnline: Bool { if case .online = link { true } else { false } }
    var isHeld: Bool { if case .held = link { true } else { false } }

    // MARK: Time

    /// Whether a nap is due or has begun. The client then writes nothing, so a nap never counts as a stall.
    func isSleepy(_ now: Instant) -> Bool { now >= nextNap }

    func tick(_ now: Instant) {
        switch link {
        case .offline(let until):
            if now >= until { connect() }
        case .greeting(let socket):
            // Nothing may be sent before `welcome`, not even a ping.
            if now.since(lastReceivedAt) > WorkloadClient.silenceMax * 2 { socket.abort() }
        case .online(let socket) where isSleepy(now) && outbox.isEmpty && workload.isComposing:
            isNapping = true
            leave(socket, until: now + workload.randomTime(milliseconds: 500...4000))
        case .online(let socket):
            guard !outbox.isEmpty, now.since(lastReceivedAt) > WorkloadClient.silenceMax else { return pump(now) }
            if let pingedAt {
                if now.since(pingedAt) > WorkloadClient.silenceMax { socket.abort() }
            } else {
                pingedAt = now
                socket.send(.ping(nonce: 1))
                socket.flush()
            }
        case .connecting, .held: break
        }
    }

    /// Sends all messages that may be sent now.
    func pump(_ now: Instant) {
        guard case .online(let socket) = link else { return }
        while let item = outbox.next(now: now) {
            socket.send(
                .send(
                    .init(
                        to: workload.reader(of: index).credentials.user, stream: workload.stream, number: item.number,
                        body: MessageBody.make(pair: index, number: item.number, count: item.bytes),
                        isRetry: item.isRetry)))
        }
        socket.flush()
    }

    // MARK: Nemeses

    /// Breaks the connection, like a phone in a tunnel.
    func cut() {
        switch link {
        case .greeting(let socket), .online(let socket): socket.abort()
        case .offline, .connecting, .held: break
        }
    }

    /// Returns to the first node, so that every node has clients again after a strike.
    func returnToFirstNode(_ now: Instant) {
        guard !isHeld, !workload.nodes.isEmpty else { return }
        nodeIndex = index
        guard node != workload.nodes[index % workload.nodes.count] else { return }
        switch link {
        case .greeting(let socket), .online(let socket): leave(socket, until: now)
        case .offline, .connecting, .held: break
        }
    }

    func hold() {
        cut()
        attemptNumber += 1
        link = .held
        outbox.gauge.stoppedWaiting()
    }

    func release(_ now: Instant) {
        guard isHeld else { return }
        link = .offline(until: now)
        if !outbox.isEmpty { outbox.gauge.beganToWait(now) }
    }

    // MARK: Connections

    private func connect() {
        guard !workload.nodes.isEmpty else { return }
        link = .connecting
        attemptNumber += 1
        let address = workload.nodes[nodeIndex % workload.nodes.count]
        node = address
        let bound = NIOLoopBound(Attempt(of: self), eventLoop: workload.eventLoop)
        ClientSocket.connect(
            .init(address: address, token: credentials.token), on: workload.eventLoop
        ) { socket in
            if let client = bound.value.client { client.opened(socket) } else { socket.abort() }
            return bound.value
        }
        .whenFailure { error in
            bound.value.client?.failed(error)
        }
    }

    private func leave(_ socket: ClientSocket, until end: Instant) {
        attemptNumber += 1
        link = .offline(until: end)
        socket.close()
    }

    fileprivate func opened(_ socket: ClientSocket) {
        lastReceivedAt = workload.now
        pingedAt = nil
        link = .greeting(socket)
        ackDue = [:]
        socket.send(.hello(.init(window: Limits.windowDefault, client: "roost-nemesis")))
    }

    fileprivate func failed(_ error: any Error) {
        if case ClientError.refused(_, 401, _, let text) = error {
            workload.totals.wrongRefusals += 1
            workload.totals.violated("\(credentials.user): a valid token was refused by \(described): \(text)")
        }
        wentOffline()
    }

    fileprivate func wentOffline() {
        guard !isHeld else { return }
        attemptNumber += 1
        workload.totals.reconnects += 1
        nodeIndex += 1
        let now = workload.now
        if let wait = byeWait.take() {
            link = .offline(until: now + wait)
            return
        }
        let most = min(
            WorkloadClient.reconnectWaitFirst * (1 << min(failures, 8)), WorkloadClient.reconnectWaitMax)
        failures += 1
        let wait = TimeSpan(nanoseconds: UInt64.random(in: 0...most.nanoseconds, using: &workload.random))
        link = .offline(until: now + wait)
    }

    private var described: String { node.map { "\($0)" } ?? "no node" }

    // MARK: Frames

    fileprivate func received(_ frame: ServerFrame, on socket: ClientSocket) {
        let now = workload.now
        lastReceivedAt = now
        pingedAt = nil
        switch frame {
        case .welcome:
            link = .online(socket)
            failures = 0
            isNapping = false
            // A node charges the address for a connection that ends within two seconds.
            if workload.options.takesNaps(index) { nextNap = now + workload.randomTime(milliseconds: 2100...3000) }
            outbox.connected()
            pump(now)
        case .sent(_, let stream, let upTo, _): sent(stream, upTo: upTo, now)
        case .message(let message): handle(message)
        case .error(let error): refused(error, now)
        case .bye(_, let milliseconds): byeWait = .milliseconds(UInt64(milliseconds))
        case .accepted, .read, .receipt, .state, .pong, .drained, .presence, .groupReceipt, .typing, .request: break
        }
    }

    fileprivate func readCycleEnded(on socket: ClientSocket) {
        // Counting a message is the equivalent of storing it here.
        for (key, upTo) in ackDue { socket.send(.ack(key, upTo: upTo)) }
        ackDue = [:]
    }

    private func sent(_ stream: StreamID, upTo: StreamNumber, _ now: Instant) {
        let before = outbox.sentUpTo
        let answer =
            stream == workload.stream
            ? outbox.sent(upTo: upTo, now: now) { workload.latency.record(max(1, $0.nanoseconds / 1000)) }
            : .neverWritten
        switch answer {
        case .progress(let count): workload.totals.acknowledged += count
        case .known: break
        case .neverWritten:
            workload.totals.wrongRefusals += 1
            workload.totals.violated(
                "\(credentials.user): \(described) reported \(upTo) of stream \(stream) as sent, after \(before)")
        }
    }

    private func handle(_ message: ServerFrame.Message) {
        let writer = workload.writer(for: index)
        ackDue[message.key] = max(ackDue[message.key] ?? 0, message.number)
        // Only hostile clients create groups and add users of the workload.
        if message.from.isGroup || message.from.text.hasPrefix(HostileClients.namePrefix) {
            return workload.totals.fromHostileClients += 1
        }
        guard message.from.text == writer.credentials.user, message.key.device == writer.credentials.device,
            message.key.stream == workload.stream
        else {
            workload.totals.foreign += 1
            return workload.totals.violated("\(credentials.user): a message of \(message.from), \(message.key)")
        }
        if !MessageBody.matches(message.body, pair: writer.index, number: message.number) {
            workload.totals.damaged += 1
            workload.totals.violated("\(credentials.user): \(message.number) came from \(described) with a wrong body")
        }
        switch checker.arrived(message.number, writtenUpTo: writer.outbox.writtenUpTo) {
        case .inOrder:
            workload.totals.received += 1
            guard let time = writer.outbox.composedAt(message.number) else { return }
            workload.shownLatency.record(max(1, workload.now.since(time).nanoseconds / 1000))
        case .again:
            if workload.options.isForgetful(index) {
                workload.totals.duplicatesShown += 1
            } else {
                workload.totals.duplicatesDiscarded += 1
            }
        case .misordered:
            workload.totals.received += 1
            workload.totals.misordered += 1
            workload.totals.violated("\(credentials.user): \(message.number) came after \(checker.highest)")
        case .early(let missing):
            workload.totals.received += 1
            workload.totals.violated(
                "\(credentials.user): \(message.number) came from \(described), \(missing) before it are missing")
        case .neverWritten:
            workload.totals.foreign += 1
            workload.totals.violated("\(credentials.user): \(message.number) came, but was never sent")
        }
    }

    private func refused(_ error: ErrorFrame, _ now: Instant) {
        let isExpected =
            switch error.code {
            case .unavailable, .diskFull, .mailboxFull, .overloaded, .tooManyUnsent, .givenUp, .sessionReplaced: true
            // The expected number must be one that was not acknowledged before.
            case .sequenceGap: error.expected > outbox.sentUpTo
            case .badFrame, .notYours, .tooLate, .unauthenticated, .bodyTooLarge, .badUserName, .unknownUser,
                .badNumber, .sequenceReused, .badAck, .deviceRemoved, .accountDisabled, .rateLimited, .tooManyWatched,
                .notAMember, .staleKeys:
                false
            }
        // Each waiting message is refused separately; the first error is enough.
        let isFirst = outbox.retryAt == nil
        if isExpected {
            if isFirst { workload.totals.refusals["\(error.code)", default: 0] += 1 }
        } else if isFirst {
            workload.totals.wrongRefusals += 1
            workload.totals.violated(
                "\(credentials.user): \(described) answered \(error.code) (\(error.text)) to number \(error.number), "
                    + "expects \(error.expected); \(outbox.sentUpTo) of \(outbox.writtenUpTo) are sent")
        }
        if error.number > 0, error.code != .badAck { outbox.refused(now: now) }
    }
}

/// One attempt to connect, and the resulting connection. Its events are ignored once the client has moved on.
private final class Attempt: ClientSocketDelegate {
    private let owner: WorkloadClient
    private let number: Int

    init(of client: WorkloadClient) {
        owner = client
        number = client.attemptNumber
    }

    /// `nil` once it has moved on.
    var client: WorkloadClient? { owner.attemptNumber == number ? owner : nil }

    func received(_ frame: ServerFrame, on socket: ClientSocket) { client?.received(frame, on: socket) }

    func readCycleEnded(on socket: ClientSocket) { client?.readCycleEnded(on: socket) }

    func ended(_ end: SocketEnd, on socket: ClientSocket) { client?.wentOffline() }
}
