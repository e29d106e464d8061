import RoostCore
import RoostFrames

/// The client's side of the protocol as a value. It numbers messages, keeps them until they are `sent`, and repeats
/// them after a reconnect. It remembers what was received, so that nothing is shown twice, and tracks the ticks.
///
/// Pure: events go in, ``Action``s come out, in the order in which the shell must carry them out. The shell owns the
/// socket, the clock and the file, and calls ``wake(now:into:)`` at ``nextDeadline``.
public struct ClientSession: Sendable {
    /// The state that must survive a restart. The shell stores it at each ``Action/save``.
    public struct State: Equatable, Sendable {
        var nextMessageID: MessageID = 1
        var outbound: [OutboundStream] = []
        var inbound: [InboundStream] = []

        /// The state of a new device.
        public init() {}
    }

    enum Link: Equatable, Sendable {
        /// No connection. Can become `greeting`.
        case offline
        /// `hello` was sent. Can become `online` or `offline`.
        case greeting
        /// Welcomed. Can become `offline`.
        case online
        /// Ended for good: there is no further connection.
        case stopped
    }

    /// The state that must survive a restart.
    public internal(set) var state: State
    var link = Link.offline
    var random: SeededRandom
    private let window: Int
    private let client: String
    private var backoff = Backoff(longest: ClientSession.reconnectWaitMax)
    private var byeHint: TimeSpan?
    private var lastReceivedAt = Instant.zero
    private var pingedAt: Instant?
    /// Whether the backlog of this connection is complete.
    var hasDrained = false
    /// Whether a message arrived again that the user has already read.
    var hasRedeliveredReadMessage = false
    /// Whether the last ping came after the last `read`.
    var isPingBehindReads = false
    /// The senders whose messages get no `ack` and no `read` for now.
    var heldSenders: Set<String> = []
    /// The id of this device; 0 until a node has reported it.
    var device: DeviceID = 0
    /// Receipts to report to the node as stored.
    var receiptsDue: [StreamReceipt] = []
    /// When to report them.
    var receiptsDueAt: Instant?
    /// The people and groups on the screen.
    var watched: [Address] = []
    /// When to repeat a `watch` that the node refused because of the rate limit.
    var watchRetryAt: Instant?
    /// The last typing notice.
    var typed: (to: Address, at: Instant)?
    private var connectedAt: Instant?
    private var wasReplaced: Bool = false

    /// Silence after which a ping is sent.
    public static let pingAfter = TimeSpan.seconds(25)
    /// Silence after which the connection counts as dead.
    public static let silenceMax = TimeSpan.seconds(60)
    /// The longest wait between two attempts to connect.
    public static let reconnectWaitMax = TimeSpan.seconds(15)
    /// Maximum number of messages in flight, below the node's limit.
    public static let inFlightMax = Limits.unsentMessagesMax / 2
    /// Maximum number of bytes in flight, below the node's limit.
    public static let inFlightBytesMax = Limits.unsentBytesMax / 2

    /// Continues from `state`. `seed` determines delays and stream numbers and must differ for each start of a device.
    public init(state: State, seed: UInt64, window: Int = 0, client: String = "roost-client") {
        self.state = state
        self.window = window
        self.client = client
        random = SeededRandom(seed: seed)
        // It is unknown whether these messages reached a node before the restart, so they count as written.
        for stream in self.state.outbound.indices {
            for index in self.state.outbound[stream].messages.indices {
                self.state.outbound[stream].messages[index].writes = 1
            }
        }
    }

    /// Whether the session is authenticated now.
    public var isOnline: Bool { link == .online }

    /// The number of messages that are not `sent` yet.
    public var unsentCount: Int {
        state.outbound.reduce(0) { $0 + $1.unsent.count }
    }

    /// When to call ``wake(now:into:)``.
    public var nextDeadline: Instant {
        guard link == .online else {
            return link == .greeting ? lastReceivedAt + ClientSession.silenceMax : .distantFuture
        }
        let silence = lastReceivedAt + (pingedAt == nil ? ClientSession.pingAfter : ClientSession.silenceMax)
        let watching = min(silence, watchRetryAt ?? .distantFuture, receiptsDueAt ?? .distantFuture)
        return state.outbound.reduce(watching) { min($0, $1.retryAt ?? .distantFuture) }
    }

    // MARK: Events

    /// A connection is open.
    public mutating func connected(now: Instant, into actions: inout [Action]) {
        guard link != .stopped else { return }
        link = .greeting
        for index in state.inbound.indices { state.inbound[index].ackDue = 0 }
        byeHint = nil
        connectedAt = now
        lastReceivedAt = now
        pingedAt = nil
        actions.append(.write(.hello(.init(window: window, client: client))))
    }

    /// The connection ended or could not be opened.
    public mutating func disconnected(_ end: SocketEnd, now: Instant, into actions: inout [Action]) {
        guard link != .stopped else { return }
        link = .offline
        let reason: StopReason? = ClientSession.stopReason(of: end)
        // An earlier session of this device can outlive its socket, and then replace this one.
        let isYoung: Bool = connectedAt.map { now < $0 + .seconds(120) } ?? false
        let triesAgain: Bool = reason == .replaced && isYoung && !wasReplaced
        if connectedAt.take() != nil { wasReplaced = triesAgain }
        if let reason, !triesAgain {
            link = .stopped
            return actions.append(.stop(reason))
        }
        actions.append(.reconnect(after: byeHint ?? backoff.next(&random)))
        byeHint = nil
    }

    /// The user quits. The shell closes the socket.
    public mutating func stop(into actions: inout [Action]) {
        guard link != .stopped else { return }
        link = .stopped
        actions.append(.stop(.closed))
    }

    /// Handles a frame from the node.
    public mutating func received(_ frame: ServerFrame, now: Instant, into actions: inout [Action]) {
        lastReceivedAt = now
        pingedAt = nil
        switch frame {
        case .welcome(let welcome): welcomed(welcome, now: now, into: &actions)
        case .accepted(_, let to, let stream, let number):
            accept(to, stream, number, into: &actions)
        case .sent(let to, let stream, let upTo, _):
            raise(to: .sent, to, stream, upTo: upTo, into: &actions)
            noteSuccess(to, stream)
            pump(now: now, into: &actions)
        case .message(let message): handle(message, into: &actions)
        case .receipt(let receipt): handle(receipt, now: now, into: &actions)
        case .read(let from, let key, let upTo): readElsewhere(from: from, key, upTo: upTo, into: &actions)
        // Receipts that were missed come again with the next connection, so the session asks for no state.
        case .state: break
        case .error(let error): refused(error, now: now, into: &actions)
        case .pong: confirmReads()
        case .drained:
            hasDrained = true
            sendReads(into: &actions)
            actions.append(.drained)
        case .bye(_, let milliseconds): byeHint = .milliseconds(UInt64(milliseconds))
        case .presence(let user, let state): actions.append(.presence(user, state))
        case .groupReceipt(let group, let progress): actions.append(.groupReceipt(group, progress))
        case .typing(let typing): actions.append(.typing(typing))
        case .request(let sender, let group): actions.append(.request(from: sender, group: group))
        }
    }

    /// ``nextDeadline`` has passed.
    public mutating func wake(now: Instant, into actions: inout [Action]) {
        guard link == .online || now >= nextDeadline else { return }
        if now >= lastReceivedAt + ClientSession.silenceMax { return actions.append(.abort) }
        if pingedAt == nil, now >= lastReceivedAt + ClientSession.pingAfter {
            pingedAt = now
            isPingBehindReads = true
            actions.append(.write(.ping(nonce: now.nanoseconds)))
        }
        retryWatch(now: now, into: &actions)
        sendReceiptsKnown(now: now, into: &actions)
        pump(now: now, into: &actions)
    }

    // MARK: The connection

    private mutating func welcomed(
        _ welcome: ServerFrame.Welcome, now: Instant, into actions: inout [Action]
    ) {
        guard link == .greeting else { return }
        link = .online
        device = welcome.device
        hasDrained = false
        isPingBehindReads = false
        hasRedeliveredReadMessage = false
        receiptsDue = []
        receiptsDueAt = nil
        backoff.reset()
        actions.append(.online(node: welcome.node))
        if !welcome.nodes.isEmpty { actions.append(.nodes(welcome.nodes)) }
        for index in state.outbound.indices {
            state.outbound[index].rewind()
            state.outbound[index].retryAt = nil
        }
        watchRetryAt = nil
        if !watched.isEmpty { sendWatch(into: &actions) }
        pump(now: now, into: &actions)
    }

    private static func stopReason(of end: SocketEnd) -> StopReason? {
        guard case .closed(_, let text) = end, let code = end.code else { return nil }
        switch code {
        case .normal, .goingAway, .internalError, .authenticationTimeout, .silent, .overloaded, .unavailable:
            return nil
        case .unauthenticated, .deviceRemoved, .accountDisabled: return .loggedOut(text)
        case .sessionReplaced: return .replaced
        case .protocolError, .unsupportedData, .invalidText, .tooBig: return .faulty(text)
        }
    }
}
