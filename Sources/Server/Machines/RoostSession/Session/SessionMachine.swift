import OrderedCollections
import RoostCore
import RoostFrames
import RoostServerCore

/// The gateway's side of one client connection: who the client is, what it sends, and what is delivered to it.
///
/// Sending: the messages of a stream are numbered without gaps, and one batch per stream is in progress
/// (`OutboundStream`). `sent` follows once a majority has stored it. Delivering: a message is released after its
/// predecessor, within the client's window. Messages that cannot be released are dropped here and fetched later: the
/// durable mailbox is the buffer.
public struct SessionMachine: Sendable {
    /// The state of the connection.
    enum State: Equatable, Sendable {
        /// Connected, without a `hello`. Can become `authenticating` or `over`.
        case awaitingHello(deadline: Instant, bearerToken: String?)
        /// The token is being looked up. Can become `subscribing` or `over`.
        case authenticating(deadline: Instant, window: Int)
        /// Welcomed, but the backlog is not known yet. Can become `live` or `over`.
        case subscribing
        /// The backlog is known. Can become `over`.
        case live
        /// Closed: all events are ignored.
        case over
    }

    static let nameRule: String = "a user name is 1 to 64 of a-z 0-9 . _ -"

    var state: State
    let nodeName: String
    /// The client's user; `nil` until authenticated.
    public internal(set) var user: Address?
    /// The client's device; 0 until authenticated.
    public internal(set) var device: DeviceID = 0
    /// All devices of the account, including this one. This client can edit and delete what they sent.
    public internal(set) var ownDevices: [DeviceID] = []
    /// How many unacknowledged messages the client accepts.
    public internal(set) var window = 0
    /// When the client last sent anything.
    public internal(set) var lastReceivedAt: Instant
    /// What the client hears of changes of its account.
    public internal(set) var accountHints: AccountHints = AccountHints()

    // Sending.
    var outbound: OrderedDictionary<OutboundKey, OutboundStream> = [:]
    /// Idle streams with messages to send, since the last read of the client's socket.
    var readyStreams: [OutboundKey] = []
    /// The refused message of each stream, until the client sends it again.
    var refusedSends: OrderedDictionary<OutboundKey, StreamNumber> = [:]
    /// The length of the own account's device chain, if it has changed on this connection and the client was not told
    /// yet; otherwise 0.
    var ownKeys: UInt32 = 0
    /// How many new identities the gateway knew at the `hello`. The client fetches its keys later.
    var identitiesAtLogin: UInt64 = 0
    /// The number of each recipient's new identity of which the client was told.
    var reportedIdentities: OrderedDictionary<Address, UInt64> = [:]
    /// The errors of retries that are too late unless the owners have them, until their streams are open.
    var lateRetries: [ErrorFrame] = []
    var unsentMessages = 0
    var unsentBytes = 0
    /// The rate limit for messages of this device.
    let sendRate: Rate?
    var sends = TokenBucket()
    /// How long the sender can edit or delete a message.
    let changeWindows: ChangeWindows
    /// The next stream for messages that the client does not number. The first one differs for each connection.
    var nextOwnStream: StreamID
    /// The open streams that the gateway numbers, by recipient. A forgotten stream is never used again, because owners
    /// may already hold its numbers.
    var ownStreams: OrderedDictionary<Address, StreamID> = [:]

    // Receipts.
    var receiptsKnownBucket = TokenBucket()
    var questionBucket = TokenBucket()
    /// How far the client itself reported streams as read on this connection. It is not told that again.
    var reportedReads: OrderedDictionary<StreamKey, StreamNumber> = [:]

    // Presence.
    var watchBucket = TokenBucket()
    var typingBucket = TokenBucket()
    /// When the last typing notice was sent, by conversation.
    var lastTypingAt: OrderedDictionary<Address, Instant> = [:]

    // Delivering.
    var deliveries: OrderedDictionary<StreamKey, DeliveryStream> = [:]
    /// Messages that the client has received but not acknowledged.
    public internal(set) var outstanding = DeliveryLoad()
    /// Whether the client's socket accepts data. If not, delivery pauses: the mailbox is the buffer.
    var isWritable = true
    /// The streams of the backlog and their highest numbers. The client gets `drained` once all of these are released.
    var drainTargets: OrderedDictionary<StreamKey, StreamNumber> = [:]
    var hasDrained = false
    /// `nil` unless some region has lost data.
    var order: StreamOrder?
    /// Streams with known messages that are not released yet.
    var lagging: OrderedSet<StreamKey> = []
    /// The lagging streams whose last fetch brought nothing. A sender can cause these, so they must not delay others.
    var unfilled: Set<StreamKey> = []
    /// When a message was last released or a gap was last filled.
    var lastProgress: Instant
    /// The first new gap, the last released number of its stream, and when that was noted.
    var watchedGap: (key: StreamKey, released: StreamNumber, since: Instant)?
    /// How long to wait before an unfilled stream is fetched again.
    var gapPause = SessionMachine.gapTimeout
    /// The stream that is being fetched: only one fetch runs at a time.
    var fetching: StreamKey?
    /// One entry for each stream, the oldest first.
    var heldBlanks: [HeldBlanks] = []

    /// Creates the session of a new connection.
    /// - Parameters:
    ///   - nodeName: the node's name in `welcome`.
    ///   - bearerToken: the token of the upgrade request's Authorization header, if it had one.
    ///   - ownStream: a random stream from 1 to 2^63 - 1, for messages that the client does not number.
    ///   - sendRate: the rate limit for messages of this device; `nil` for no limit.
    ///   - changeWindows: how long the sender can edit or delete a message.
    ///   - now: the time of the connection.
    public init(
        nodeName: String, bearerToken: String?, ownStream: StreamID, sendRate: Rate? = nil,
        changeWindows: ChangeWindows = .standard, now: Instant
    ) {
        self.nodeName = nodeName
        self.changeWindows = changeWindows
        self.sendRate = sendRate
        nextOwnStream = ownStream
        lastReceivedAt = now
        lastProgress = now
        state = .awaitingHello(deadline: now + Limits.authenticationDeadline, bearerToken: bearerToken)
    }

    /// Whether the session has ended.
    public var isOver: Bool { state == .over }

    /// Whether the client has been welcomed.
    public var isAuthenticated: Bool { user != nil && state != .over }

    // MARK: Connection

    /// Handles a frame from the client. Call ``readEnded(into:)`` after all frames of the same read.
    public mutating func received(
        _ frame: ClientFrame, identities: NewIdentities = NewIdentities(), now: Instant, wallTime: WallTime,
        into actions: inout [SessionAction]
    ) {
        lastReceivedAt = now
        switch state {
        case .over:
            return
        case .awaitingHello(let deadline, let bearerToken):
            identitiesAtLogin = identities.count
            receivedFirst(frame, deadline: deadline, bearerToken: bearerToken, into: &actions)
        case .authenticating:
            // Nothing can be done before the client is known, and nothing is stored for later: the client must wait.
            refuse(.init(.badFrame, "wait for welcome before you send other frames"), into: &actions)
        case .subscribing, .live:
            receivedAuthenticated(frame, identities: identities, now: now, wallTime: wallTime, into: &actions)
        }
    }

    /// Handles bytes that are not a frame of the protocol. The connection continues.
    public mutating func receivedMalformed(_ error: ErrorFrame, now: Instant, into actions: inout [SessionAction]) {
        guard state != .over else { return }
        lastReceivedAt = now
        refuse(error, into: &actions)
    }

    /// The client's socket received something, even if only a control frame.
    public mutating func receivedBytes(now: Instant) {
        lastReceivedAt = now
    }

    private mutating func receivedFirst(
        _ frame: ClientFrame, deadline: Instant, bearerToken: String?, into actions: inout [SessionAction]
    ) {
        guard case .hello(let hello) = frame else {
            return expel(.init(.unauthenticated, "the first frame must be hello"), into: &actions)
        }
        let token = hello.token.isEmpty ? bearerToken ?? "" : hello.token
        guard !token.isEmpty else {
            let text: String = "the token is missing: put it into hello or the Authorization header"
            return expel(.init(.unauthenticated, text), into: &actions)
        }
        let window = hello.window <= 0 ? Limits.windowDefault : min(hello.window, Limits.windowMax)
        state = .authenticating(deadline: deadline, window: window)
        actions.append(.authenticate(token: token))
    }

    /// The token is valid.
    /// - Parameters:
    ///   - user: the token's user.
    ///   - device: the token's device.
    ///   - ownDevices: all devices of the account.
    ///   - nodes: the client addresses of all nodes in the cluster.
    ///   - endingDevices: other devices of the account that will be removed soon.
    ///   - hasLargeGroups: whether all nodes divide messages and answer `POST /v1/keys`.
    ///   - backupAt: when the backup began from which the device was restored; 0 if it was not.
    ///   - restoredAt: the time of that restore.
    ///   - lostTimes: the latest restore or rewind of each region.
    ///   - actions: receives the resulting actions.
    public mutating func authenticated(
        user: Address, device: DeviceID, ownDevices: [DeviceID] = [], nodes: [String] = [],
        endingDevices: [Account.EndingDevice] = [], hasLargeGroups: Bool = false, backupAt: WallTime = 0,
        restoredAt: WallTime = 0, lostTimes: [LostTime] = [], into actions: inout [SessionAction]
    ) {
        guard case .authenticating(_, let window) = state else { return }
        self.user = user
        self.device = device
        self.ownDevices = ownDevices + [device]
        self.window = window
        if restoredAt > 0 || !lostTimes.isEmpty { order = StreamOrder() }
        state = .subscribing
        let welcome = ServerFrame.Welcome(
            user: user, device: device, node: nodeName, window: window, nodes: nodes, endingDevices: endingDevices,
            hasLargeGroups: hasLargeGroups, backupAt: backupAt, restoredAt: restoredAt, lostTimes: lostTimes)
        actions.append(.frame(.welcome(welcome)))
        actions.append(.subscribe(window: window))
    }

    /// The token is invalid, or could not be checked.
    public mutating func refused(_ error: ErrorFrame, into actions: inout [SessionAction]) {
        if case .authenticating = state { expel(error, into: &actions) }
    }

    /// Ends the session with an error, and the close code of the same name or `unavailable`.
    public mutating func expel(_ error: ErrorFrame, into actions: inout [SessionAction]) {
        guard state != .over else { return }
        refuse(error, into: &actions)
        end(error.closeCode, into: &actions)
    }

    /// The node is stopping: sends `bye` and closes the connection.
    public mutating func drain(
        reason: String, reconnectAfterMilliseconds: UInt32, into actions: inout [SessionAction]
    ) {
        guard state != .over else { return }
        actions.append(.frame(.bye(reason: reason, reconnectAfterMilliseconds: reconnectAfterMilliseconds)))
        end(.goingAway, into: &actions)
    }

    /// Closes the connection if a deadline has passed. Call this at least every few seconds.
    public mutating func tick(now: Instant, into actions: inout [SessionAction]) {
        switch state {
        case .awaitingHello(let deadline, _), .authenticating(let deadline, _):
            if now >= deadline { end(.authenticationTimeout, into: &actions) }
        case .subscribing, .live:
            if now.since(lastReceivedAt) >= Limits.clientSilenceMax { end(.silent, into: &actions) }
        case .over:
            return
        }
    }

    mutating func refuse(_ error: ErrorFrame, into actions: inout [SessionAction]) {
        actions.append(.frame(.error(error)))
    }

    private mutating func end(_ code: CloseCode, into actions: inout [SessionAction]) {
        state = .over
        outbound.removeAll()
        readyStreams.removeAll()
        refusedSends.removeAll()
        ownStreams.removeAll()
        deliveries.removeAll()
        lagging.removeAll()
        unfilled.removeAll()
        drainTargets.removeAll()
        order = nil
        actions.append(.close(code))
    }

    private mutating func receivedAuthenticated(
        _ frame: ClientFrame, identities: NewIdentities, now: Instant, wallTime: WallTime,
        into actions: inout [SessionAction]
    ) {
        switch frame {
        case .hello:
            refuse(.init(.badFrame, "hello is only allowed as the first frame"), into: &actions)
        case .send(let send):
            receivedSend(send, identities: identities, now: now, wallTime: wallTime, into: &actions)
        case .ack(let key, let upTo):
            receivedAck(key, upTo: upTo, now: now, into: &actions)
        case .read(let from, let key, let upTo):
            receivedRead(from: from, key, upTo: upTo, now: now, into: &actions)
        case .receiptsKnown(let receipts):
            receivedReceiptsKnown(receipts, now: now, into: &actions)
        case .query(let id, let to, let stream):
            guard let to = Address(to), to.kind == .user || to.kind == .group else {
                refuse(.init(.badUserName, Self.nameRule, id: id, to: to), into: &actions)
                return
            }
            if let wait = questionBucket.take(Limits.questionRate, now: now) {
                var error = SessionMachine.rateLimited("query", wait, to: to.text)
                (error.id, error.stream) = (id, stream)
                return refuse(error, into: &actions)
            }
            // The query includes all messages that were sent before it.
            readEnded(into: &actions)
            actions.append(.query(id: id, OutboundKey(to: to, stream: stream)))
        case .ping(let nonce): actions.append(.frame(accountHints.answer(ping: nonce)))
        case .watch(let names):
            receivedWatch(names, now: now, into: &actions)
        case .typing(let to, let isRecording):
            receivedTyping(to: to, isRecording: isRecording, now: now, into: &actions)
        }
    }
}
