import NIOCore
import RoostCore

/// One client's WebSocket, as the session code sees it.
///
/// It belongs to its event loop: make every call there. Calls on a closed connection do nothing, so the session code
/// need not check first.
public final class ClientConnection {
    /// The session code's identifier for the connection. The port does not use it.
    public var label: UInt64 = 0
    /// The client's IP address.
    public let clientAddress: IPAddress

    private enum State {
        /// Frames go both ways. Can become `closing` or `closed`.
        case open
        /// A close frame is on its way out; incoming bytes are discarded. Can become `closed`.
        case closing(ClientCloseReason, thrownAway: Int)
        /// The socket is gone.
        case closed
    }

    private var state = State.open
    private let opcode: WebSocketOpcode
    /// The connection's entry in the ``ConnectionGate``, until the socket is gone.
    private var place: ConnectionPlace?
    private let loop: ClientPortLoop
    /// `nil` once the socket is gone.
    private var context: ChannelHandlerContext?
    /// Frames that have not been flushed; `nil` when there are none.
    private var outgoing: ByteBuffer?
    /// Whether the client has used up its share of the loop's work for now.
    private var isPausedByShare = false
    /// Whom the work counts against: the address, and after the login the account. See ``LimitKey/tableKey``.
    private var workKey: UInt64
    /// The account's key, until the work from before the login is counted.
    private var nextWorkKey: UInt64?
    /// The longest wait for a share of work.
    private var shareWaitMax = Limits.addressShareWaitMax
    /// Work that the client has caused and that has not been counted against its share yet.
    private(set) var uncountedWork = 0
    /// Receipts that the client can send without using its share.
    private var receiptsDue = 0
    private var isReported = false

    /// Above this size, unflushed frames are written at once.
    private static let outgoingBytesMax = 64 * 1024

    init(
        loop: ClientPortLoop, isText: Bool, clientAddress: IPAddress, place: ConnectionPlace?,
        context: ChannelHandlerContext
    ) {
        opcode = isText ? .text : .binary
        self.loop = loop
        self.context = context
        self.clientAddress = clientAddress
        workKey = LimitKey.address(clientAddress.limitKey).tableKey
        self.place = place
    }

    /// Whether frames can still be sent.
    public var isOpen: Bool {
        if case .open = state { true } else { false }
    }

    /// Whether the client keeps up: false while more than `Limits.clientOutboundBytesMax` bytes wait for it.
    public var isWritable: Bool {
        context?.channel.isWritable ?? false
    }

    /// Sent bytes that the kernel has not taken yet.
    public var outboundBytes: Int {
        guard let buffered = context?.bufferedBytes else { return 0 }
        return buffered + (outgoing?.readableBytes ?? 0)
    }

    /// Queues a message. It is written at the end of this event-loop tick, or earlier by ``flush()``.
    public func send(_ payload: [UInt8]) {
        guard isOpen else { return }
        var buffer = takeOutgoing()
        buffer.writeWebSocketHead(opcode, payloadBytes: payload.count)
        buffer.writeBytes(payload)
        keep(buffer)
    }

    /// Queues a message. It is written at the end of this event-loop tick, or earlier by ``flush()``.
    public func send(_ payload: ByteBuffer) {
        send(opcode, payload)
    }

    /// Writes all queued frames now.
    public func flush() {
        write(promise: nil)
    }

    /// The client has logged in: from now on the connection is not closed to make room for others, and its work counts
    /// against the account.
    public func loggedIn(as user: UserName) {
        place?.logIn()
        nextWorkKey = LimitKey.account(user).tableKey
        // A single node logs a client in before its `hello` is counted. Counted against the account, the `hello` would
        // make every client look like a person who writes, and the loop would keep its capacity for them.
        if uncountedWork == 0 { chargeAccountFromNow() }
    }

    private func chargeAccountFromNow() {
        guard let key = nextWorkKey.take() else { return }
        (workKey, shareWaitMax) = (key, Limits.shareWaitMax)
    }

    /// Adds to the work that the client has caused besides its frames, in units of `WorkShares`.
    public func causedWork(_ units: Int) {
        uncountedWork += units
    }

    /// The client was sent a message. Its two receipts cost no work, or a flood would use up its victim's share.
    public func expectReceipts() {
        receiptsDue = min(receiptsDue + 2, 2 * Limits.windowMax)
    }

    /// The frame that the delegate has just received is a receipt.
    public func receivedReceipt() {
        guard receiptsDue > 0 else { return }
        receiptsDue -= 1
        uncountedWork -= 1
    }

    /// Flushes, sends a close frame and closes the connection. The client gets two seconds to read it.
    ///
    /// - Parameters:
    ///   - code: A close code that RFC 6455 section 7.4 lets a server send.
    ///   - reason: One line for a person, cut to 123 bytes.
    public func close(code: UInt16, reason: String) {
        end(.byNode(code: code), code: code, text: reason)
    }

    // MARK: Calls from the handler

    /// Returns the work to count, whom it counts against, how long it may wait, and whether it ended in a login. Then
    /// starts from zero.
    func takeWork() -> (units: Int, key: UInt64, waitMax: TimeSpan, isOfLogin: Bool) {
        defer { chargeAccountFromNow() }
        return (exchange(&uncountedWork, with: 0), workKey, shareWaitMax, nextWorkKey != nil)
    }

    /// Stops reading until the client may cause more work.
    func pauseForShare(_ isPaused: Bool) {
        isPausedByShare = isPaused
        adjustReading()
    }

    /// Answers a ping, unless the client does not read what it is sent: one more pong would not help.
    func answerPing(_ payload: ByteBuffer) {
        guard isWritable else { return }
        send(.pong, payload)
    }

    /// The client has sent its close frame.
    func clientClosed(code: UInt16?) {
        guard isOpen else { return }
        end(.byClient(code: code), code: code, text: "")
        report(.byClient(code: code))
    }

    /// The client broke the protocol.
    func violated(_ violation: WebSocketViolation) {
        guard isOpen else { return }
        end(.violation(violation), code: violation.closeCode, text: violation.text)
        report(.violation(violation))
    }

    /// The server is shutting down.
    func shutDown() {
        guard isOpen else { return }
        end(.shutdown, code: 1001, text: "the node is stopping")
    }

    /// Counts bytes that arrive after the close frame. A client that sends too many is disconnected.
    func throwAway(_ bytes: Int) {
        guard case .closing(let reason, let thrownAway) = state else { return }
        state = .closing(reason, thrownAway: thrownAway + bytes)
        if thrownAway + bytes > Limits.lingerBytesMax { context?.close(promise: nil) }
    }

    /// The socket is gone.
    func socketClosed() {
        let reason: ClientCloseReason
        switch state {
        case .open: reason = .lost
        case .closing(let given, _): reason = given
        case .closed: return
        }
        state = .closed
        outgoing = nil
        context = nil
        place = nil
        report(reason)
    }

    /// The client has stopped reading, or reads again.
    func writabilityChanged() {
        guard isOpen else { return }
        adjustReading()
        loop.delegate.writabilityChanged(self, isWritable: isWritable)
    }

    /// Unflushed frames. Creating the buffer schedules a flush at the end of this event-loop tick.
    private func takeOutgoing() -> ByteBuffer {
        if let buffer = outgoing.take() { return buffer }
        loop.writeLater(self)
        return loop.takeBuffer()
    }

    private func keep(_ buffer: consuming ByteBuffer) {
        let isFull = buffer.readableBytes > ClientConnection.outgoingBytesMax
        outgoing = buffer
        if isFull { flush() }
    }

    private func send(_ opcode: WebSocketOpcode, _ payload: ByteBuffer) {
        guard isOpen else { return }
        var buffer = takeOutgoing()
        buffer.writeWebSocketHead(opcode, payloadBytes: payload.readableBytes)
        buffer.writeImmutableBuffer(payload)
        keep(buffer)
    }

    private func write(promise: EventLoopPromise<Void>?) {
        guard let context, let buffer = outgoing.take() else { return }
        context.writeAndFlush(NIOAny(buffer), promise: promise)
        loop.giveBack(buffer)
    }

    private func adjustReading() {
        guard let context, isOpen else { return }
        context.set(.autoRead, to: !isPausedByShare && isWritable)
    }

    private func end(_ reason: ClientCloseReason, code: UInt16?, text: String) {
        guard isOpen, let context else { return }
        var buffer = outgoing.take() ?? loop.takeBuffer()
        buffer.writeWebSocketClose(code: code, text: text)
        outgoing = buffer
        state = .closing(reason, thrownAway: 0)
        context.set(.autoRead, to: true)

        // The client must read the close frame before the socket closes. Closing with unread bytes resets the
        // connection, and the reset overtakes the frame. So shut the sending half first and discard what still arrives.
        let written = context.eventLoop.makePromise(of: Void.self)
        let clientSpokeLast = if case .byClient = reason { true } else { false }
        written.futureResult.assumeIsolated().whenComplete { [self] _ in
            self.context?.close(mode: clientSpokeLast ? .all : .output, promise: nil)
        }
        context.eventLoop.assumeIsolated().scheduleTask(in: .roost(loop.lingerDeadline)) { [self] in
            self.context?.close(promise: nil)
        }
        write(promise: written)
    }

    private func report(_ reason: ClientCloseReason) {
        guard !isReported else { return }
        isReported = true
        loop.delegate.closed(self, reason: reason)
    }
}

@available(*, unavailable)
extension ClientConnection: Sendable {}
