import NIOCore
import NIOPosix
import RoostControl
import RoostCore
import RoostMessages
import RoostPeerCodec

/// A link to one node: it connects, introduces itself, sends, detects silence and reconnects.
///
/// A link carries messages one way only; the other node has its own link back. So two connections between two nodes
/// never compete, and messages stay in order while the link is up. Messages sent while the link is down, or lost when
/// it breaks, are lost: the state machines retry.
///
/// It belongs to its event loop. Other loops send through branches of its outbox.
public final class PeerLink {
    private enum State {
        /// Waiting to connect. Can become `dialling` or `over`.
        case down
        /// Connecting, or waiting for the peer's hello. Can become `up`, `down` or `over`.
        case dialling
        /// Both nodes have introduced themselves. Can become `down` or `over`.
        case up(any Channel)
        /// Closed for good.
        case over
    }

    private static let heartbeat = TimeAmount.milliseconds(500)
    /// A link counts as dead after this many unanswered heartbeats.
    private static let silentHeartbeatsMax = 6

    /// The node at the other end.
    public let peer: NodeID
    /// The peer's address, `host:port`.
    public let address: String
    private let loop: any EventLoop
    private unowned let delegate: any PeerPortDelegate
    private var state = State.down
    private var redialling = Redialling()
    /// Whether the delegate knows that the link is down.
    private var isKnownDown = false
    /// The reason for the end of the current attempt or connection, as far as it is known.
    private var failure = LinkFailure.other
    /// Whether the process at the other end of the current connection can read questions.
    private var takesQuestions = false
    /// Takes the frames for the current connection; `nil` while the link is down.
    package private(set) var outbox: LinkOutbox?
    /// The peer's hello on the latest connection.
    package private(set) var peerHello: PeerHello?
    private let outboundBytesMax: Int
    private var scratch = ByteWriter(capacity: 4096)
    private var silentHeartbeats = 0
    private var heartbeatTask: Scheduled<Void>?

    /// Creates the link and starts to connect. Each of its `senders` adds to the bytes that may wait.
    public init(
        to peer: NodeID, at address: String, on loop: any EventLoop, delegate: any PeerPortDelegate, senders: Int = 1
    ) {
        outboundBytesMax = senders * Limits.peerOutboundBytesMax
        self.peer = peer
        self.address = address
        self.loop = loop
        self.delegate = delegate
        dial()
    }

    /// Whether the link is connected, as far as this node knows.
    public var isUp: Bool {
        if case .up = state { true } else { false }
    }

    /// Writes a message about the cluster; it is dropped while the link is down.
    public func sendNow(_ message: ControlMessage) {
        write(.control(message))
    }

    /// Writes a question or an answer. Returns `false` if the link is down, or the peer would close it at this frame.
    public func sendNow(_ question: QuestionFrame) -> Bool {
        guard isUp, takesQuestions else { return false }
        write(.question(question))
        return true
    }

    /// Writes a frame after all queued ones.
    private func write(_ frame: PeerFrame) {
        outbox?.send(frame: frame, scratch: &scratch)
        outbox?.flush()
    }

    /// Writes the queued messages and closes the link for good.
    public func close() {
        outbox?.flush()
        if case .up(let channel) = state { channel.close(promise: nil) }
        state = .over
        outbox.take()?.close()
        heartbeatTask?.cancel()
    }

    // MARK: Connecting

    private func dial() {
        guard case .down = state else { return }
        state = .dialling
        let isolated = NIOLoopBound(self, eventLoop: loop)
        PeerNames.system.endpoints(of: address, refreshedAfter: Redialling.nameAgeMax, on: loop).whenSuccess {
            isolated.value.dial($0)
        }
    }

    private func dial(_ endpoints: [IPEndpoint]) {
        guard case .dialling = state else { return }
        guard let endpoint = redialling.next(of: endpoints) else { return lost() }
        let isolated = NIOLoopBound(self, eventLoop: loop)
        Redialling.bootstrap(on: loop) { channel in
            let link = isolated.value
            try link.delegate.tls?.secure(channel, .dialling(link.peer), refused: link.delegate.peerMisbehaved)
            try channel.pipeline.syncOperations.addHandler(OutgoingLinkHandler(link: link))
        }
        .channelOption(.writeBufferWaterMark, value: .init(low: outboundBytesMax / 2, high: outboundBytesMax))
        .connect(to: SocketAddress(endpoint))
        .whenFailure { error in
            isolated.value.failure = LinkFailure(connecting: error)
            isolated.value.lost()
        }
    }

    // MARK: Calls from the handler

    func connected(_ channel: any Channel) {
        guard case .dialling = state else {
            channel.close(promise: nil)
            return
        }
        var writer = ByteWriter()
        PeerFrame.write(.hello(delegate.hello(to: peer)), to: &writer)
        channel.writeAndFlush(ByteBuffer(bytes: writer.bytes), promise: nil)
        // A peer that accepts the connection but sends no hello is dialled again.
        let isolated = NIOLoopBound(self, eventLoop: loop)
        loop.scheduleTask(in: Redialling.timeout) {
            guard !isolated.value.isUp else { return }
            if channel.isActive { isolated.value.failure = .mute }
            channel.close(promise: nil)
        }
    }

    func received(_ frame: PeerFrame, on channel: any Channel) {
        switch frame {
        case .hello(let hello):
            guard case .dialling = state else { return }
            guard hello.node == peer else { return violated("is node \(hello.node), not \(peer)", on: channel) }
            guard delegate.validate(hello) == .accepted else {
                channel.close(promise: nil)
                return
            }
            state = .up(channel)
            peerHello = hello
            takesQuestions = hello.offer.capabilities.contains(PeerCapability.questions.rawValue)
            outbox = LinkOutbox(channel, bytesMax: outboundBytesMax) { [weak delegate = delegate, address] in
                delegate?.peerMisbehaved(address, "does not read what it is sent: link reset")
            }
            redialling.connected()
            redialling.answered()
            isKnownDown = false
            silentHeartbeats = 0
            beat()
            delegate.linkUp(to: hello)
        case .pong:
            silentHeartbeats = 0
        case .ping, .message, .control, .question, .relayed:
            violated("sent \(frame) against the direction of a link", on: channel)
        }
    }

    func violated(_ text: String, on channel: any Channel) {
        delegate.peerMisbehaved(address, text)
        channel.close(promise: nil)
    }

    func lost() {
        if case .over = state { return }
        state = .down
        outbox.take()?.close()
        heartbeatTask?.cancel()
        loop.assumeIsolated().scheduleTask(in: redialling.nextPause()) { self.dial() }
        delegate.linkFailed(to: peer, exchange(&failure, with: .other))
        guard !isKnownDown else { return }
        isKnownDown = true
        delegate.linkDown(to: peer)
    }

    private func beat() {
        guard case .up(let channel) = state else { return }
        guard silentHeartbeats < PeerLink.silentHeartbeatsMax else {
            return violated("is silent: link reset", on: channel)
        }
        silentHeartbeats += 1
        write(.ping(nonce: UInt64(silentHeartbeats), position: delegate.durablePosition))
        heartbeatTask = loop.assumeIsolated().scheduleTask(in: PeerLink.heartbeat) { self.beat() }
    }
}

@available(*, unavailable)
extension PeerLink: Sendable {}

/// The outgoing end of a link.
private final class OutgoingLinkHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let link: PeerLink
    private var decoder = PeerFrameDecoder()

    init(link: PeerLink) {
        self.link = link
    }

    func channelActive(context: ChannelHandlerContext) {
        link.connected(context.channel)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        do throws(PeerFrameDecoder.Violation) {
            try decoder.feed(unwrapInboundIn(data)) { link.received($0, on: context.channel) }
        } catch {
            link.violated("\(error)", on: context.channel)
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        link.lost()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
