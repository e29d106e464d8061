import NIOCore
import NIOPosix
import RoostCore
import RoostMedia

/// Receives the events of media links, on their event loop.
public protocol MediaLinkDelegate: AnyObject {
    /// Secures the connections; `nil` for a node without a cluster key.
    var tls: PeerTLS? { get }
    /// This node's hello for a peer; called for each new connection.
    func mediaHello(to peer: NodeID) -> MediaHello
    /// A node has answered a request.
    func answered(_ number: UInt64, by peer: NodeID, _ answer: MediaAnswer, _ body: ByteBuffer)
    /// These requests may not have reached the node, or their answers are lost.
    func lost(_ numbers: [UInt64], to peer: NodeID)
    /// The link to a node is up.
    func mediaLinkUp(to peer: NodeID)
}

/// This node's connection to another one for media: it connects, sends requests and reconnects.
///
/// It is separate from the ``PeerLink``s, so that messages never wait behind files. It belongs to its event loop.
public final class MediaLink {
    private enum State {
        /// Waiting to connect. Can become `dialling` or `over`.
        case down
        /// Connecting. Can become `up`, `down` or `over`.
        case dialling
        /// Requests can be sent. Can become `down` or `over`.
        case up(any Channel)
        /// Closed for good.
        case over
    }

    /// Unsent bytes for one peer. Beyond this, requests fail at once, and uploads continue without the peer.
    private static let outboundBytesMax = 8 * 1024 * 1024
    /// A peer that owes answers and is silent for this long is disconnected. A slow disk needs less.
    private static let silenceMax = TimeAmount.seconds(15)

    /// The node at the other end.
    public let peer: NodeID
    /// The peer's address, `host:port`.
    public let address: String
    private let loop: any EventLoop
    private unowned let delegate: any MediaLinkDelegate
    private var state = State.down
    private var redialling = Redialling()
    /// Requests without an answer.
    private var waiting: Set<UInt64> = []
    private var receivedAt = NIODeadline.now()
    private var watch: Scheduled<Void>?

    /// Creates the link and starts to connect.
    /// - Parameters:
    ///   - peer: the node.
    ///   - address: its address, `host:port`.
    ///   - loop: the link's event loop.
    ///   - delegate: receives answers.
    public init(to peer: NodeID, at address: String, on loop: any EventLoop, delegate: any MediaLinkDelegate) {
        self.peer = peer
        self.address = address
        self.loop = loop
        self.delegate = delegate
        dial()
    }

    /// Sends a request. Returns false if the link is down or full.
    public func send(_ number: UInt64, _ request: MediaRequest, _ body: ByteBuffer) -> Bool {
        guard case .up(let channel) = state, channel.isWritable else { return false }
        if waiting.isEmpty { receivedAt = .now() }
        waiting.insert(number)
        let head = MediaFrame.request(number, request).encode(bodyBytes: body.readableBytes)
        channel.write(ByteBuffer(bytes: head), promise: nil)
        if body.readableBytes > 0 { channel.write(body, promise: nil) }
        channel.flush()
        return true
    }

    /// Closes the link for good. Requests without an answer are reported as lost.
    public func close() {
        let last = state
        state = .over
        watch?.cancel()
        if case .up(let channel) = last { channel.close(promise: nil) }
        reportLost()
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
        guard let endpoint = redialling.next(of: endpoints) else { return lostConnection() }
        let isolated = NIOLoopBound(self, eventLoop: loop)
        Redialling.bootstrap(on: loop) { channel in
            let link = isolated.value
            try channel.pipeline.syncOperations.addHandler(FirstBytesHandler(sending: MediaHello.magic))
            // The link for messages meets the same certificate, and reports what is wrong with it.
            try link.delegate.tls?.secure(channel, .dialling(link.peer)) { _, _ in }
            try channel.pipeline.syncOperations.addHandler(OutgoingMediaHandler(link: link))
        }
        .channelOption(.writeBufferWaterMark, value: .init(low: Self.outboundBytesMax / 2, high: Self.outboundBytesMax))
        .channelOption(
            .recvAllocator, value: AdaptiveRecvByteBufferAllocator(minimum: 1024, initial: 4096, maximum: 256 * 1024)
        )
        .connect(to: SocketAddress(endpoint))
        .whenFailure { _ in isolated.value.lostConnection() }
    }

    // MARK: Calls from the handler

    func connected(_ channel: any Channel) {
        guard case .dialling = state else { return channel.close(promise: nil) }
        let hello: [UInt8] = MediaFrame.hello(delegate.mediaHello(to: peer)).encode(bodyBytes: 0)
        channel.writeAndFlush(ByteBuffer(bytes: hello), promise: nil)
        state = .up(channel)
        redialling.connected()
        receivedAt = .now()
        beat()
        delegate.mediaLinkUp(to: peer)
    }

    func received(_ frame: MediaFrame, _ body: ByteBuffer, on channel: any Channel) {
        receivedAt = .now()
        redialling.answered()
        guard case .answer(let number, let answer) = frame else { return channel.close(promise: nil) }
        guard waiting.remove(number) != nil else { return }
        delegate.answered(number, by: peer, answer, body)
    }

    func lostConnection() {
        if case .over = state { return }
        state = .down
        watch?.cancel()
        loop.assumeIsolated().scheduleTask(in: redialling.nextPause()) { self.dial() }
        reportLost()
    }

    private func reportLost() {
        let numbers = waiting.sorted()
        waiting.removeAll()
        if !numbers.isEmpty { delegate.lost(numbers, to: peer) }
    }

    /// Disconnects a peer that owes answers and has been silent for too long.
    private func beat() {
        guard case .up(let channel) = state else { return }
        if !waiting.isEmpty, .now() - receivedAt > MediaLink.silenceMax { return channel.close(promise: nil) }
        watch = loop.assumeIsolated().scheduleTask(in: .seconds(1)) { self.beat() }
    }
}

@available(*, unavailable)
extension MediaLink: Sendable {}

/// The outgoing end of a media link.
private final class OutgoingMediaHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let link: MediaLink
    private var decoder = MediaFrameDecoder(isFromStranger: false)

    init(link: MediaLink) {
        self.link = link
    }

    func channelActive(context: ChannelHandlerContext) {
        link.connected(context.channel)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        do throws(MediaFrameDecoder.Violation) {
            try decoder.feed(unwrapInboundIn(data)) { link.received($0, $1, on: context.channel) }
        } catch {
            context.close(promise: nil)
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        link.lostConnection()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }
}
