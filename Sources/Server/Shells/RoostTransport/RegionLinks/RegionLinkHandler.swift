import NIOCore
import RoostCore
import RoostPeerCodec
import RoostRegionLinks

/// Decodes the frames of a connection between regions, and passes them to the loop of its delegate.
final class RegionLinkHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let connection: RegionConnection
    private let tls: PeerTLS?
    private let window: ReadWindow
    private var decoder = PeerFrameDecoder()
    private var isOver: Bool = false
    /// `nil` after the handshake.
    private var handshakeDeadline: NIODeadline? = .now() + Redialling.timeout

    init(_ connection: RegionConnection, tls: PeerTLS?, on loop: (any EventLoop)? = nil) {
        (self.connection, self.tls) = (connection, tls)
        // Only an accepted connection brings messages. It has a loop of its own.
        window = ReadWindow { loop.map { connection.delegate.messagesHandled().hop(to: $0) } }
    }

    /// Adds the handlers for a connection that a node of another region has opened.
    static func accept(_ channel: any Channel, for port: any PeerPortDelegate) throws {
        try port.tls?.secure(channel, .accepting, refused: port.peerMisbehaved)
        guard let regions = port.regions else {
            return try channel.pipeline.syncOperations.addHandler(NoRegionsHandler())
        }
        try channel.pipeline.syncOperations.addHandler(
            RegionLinkHandler(RegionConnection(nil, delegate: regions), tls: port.tls, on: channel.eventLoop))
    }

    func channelActive(context: ChannelHandlerContext) {
        handshakeDeadline = nil
        connection.began(context.channel)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !isOver else { return }
        let buffer: ByteBuffer = unwrapInboundIn(data)
        window.readBytes += buffer.readableBytes
        var frames: [(frame: RegionFrame, bytes: Int)] = []
        do throws(PeerFrameDecoder.Violation) {
            try decoder.split(buffer) { bytes, range throws(ByteReaderError) in
                frames.append((try RegionFrame.read(bytes, in: range), PeerFrame.lengthBytes + range.count))
            }
        } catch {
            return end(.malformed, "\(context.peerAddress) sent \(error)")
        }
        for case (.hello(let hello), _) in frames where !context.peerMayBe(hello.origin.node, tls: tls) {
            return end(.wrongKey, "\(context.peerAddress) has the certificate of another node")
        }
        guard !frames.isEmpty else { return }
        connection.delegate.loop.execute { [connection, frames] in connection.delegate.received(frames, on: connection)
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        window.adjust(context.channel)
    }

    func channelInactive(context: ChannelHandlerContext) {
        connection.ended(NIODeadline.now() >= handshakeDeadline ?? .distantFuture ? .silent : .closed)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }

    private func end(_ failure: RegionFailure, _ detail: String) {
        isOver = true
        connection.ended(failure, detail: detail)
    }
}

/// Answers for a node whose ring lists no regions.
private final class NoRegionsHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    func channelActive(context: ChannelHandlerContext) {
        var writer = ByteWriter()
        RegionFrame.refusal(.notLinked).write(to: &writer)
        let channel: any Channel = context.channel
        let outbox = LinkOutbox(channel, bytesMax: PeerFrameDecoder.helloBytesMax) {}
        outbox.send(encodedFrame: writer.bytes)
        outbox.flush()
        // The other end closes first. A close with its hello unread would reset the connection and lose the reason.
        context.eventLoop.scheduleTask(in: Redialling.timeout) { channel.close(promise: nil) }
    }
}
