import NIOCore
import RoostControl
import RoostCore
import RoostPeerCodec

/// The receiving end of another node's link to this one.
///
/// Malformed frames, and anything before a hello of the right protocol and cluster, close the connection and are
/// counted. They never stop the port.
public final class IncomingLinkHandler: ChannelInboundHandler {
    /// Raw bytes from the socket.
    public typealias InboundIn = ByteBuffer

    private static let helloDeadline = TimeAmount.seconds(5)
    /// The link reads about two windows ahead of the node's work. The rest waits at the peer.
    package static let windowBytes = 128 * 1024

    private let delegate: any PeerPortDelegate
    private var decoder = PeerFrameDecoder()
    private var peer: PeerHello?
    private var answers = ByteWriter()
    private var isOver = false
    private let window: ReadWindow

    /// Creates the handler of one accepted connection.
    public init(delegate: any PeerPortDelegate) {
        self.delegate = delegate
        window = ReadWindow { delegate.messagesHandled() }
    }

    /// Starts the deadline for the hello.
    public func channelActive(context: ChannelHandlerContext) {
        let isolated = NIOLoopBound(self, eventLoop: context.eventLoop)
        let channel = context.channel
        context.eventLoop.scheduleTask(in: IncomingLinkHandler.helloDeadline) {
            if isolated.value.peer == nil { channel.close(promise: nil) }
        }
    }

    /// Passes on the frames of one read.
    public func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !isOver else { return }
        let buffer = unwrapInboundIn(data)
        window.readBytes += buffer.readableBytes
        do throws(PeerFrameDecoder.Violation) {
            try decoder.feed(buffer) { received($0, context: context) }
        } catch {
            violated("\(error)", context: context)
        }
    }

    /// Lets the node act on the frames of the read, and answers.
    public func channelReadComplete(context: ChannelHandlerContext) {
        flush(context)
        delegate.peerReadCycleEnded()
        window.adjust(context.channel)
    }

    private func flush(_ context: ChannelHandlerContext) {
        guard answers.count > 0 else { return }
        context.writeAndFlush(NIOAny(ByteBuffer(bytes: answers.bytes)), promise: nil)
        answers.bytes.removeAll(keepingCapacity: true)
    }

    /// Treats a broken socket as closed.
    public func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }

    private func received(_ frame: PeerFrame, context: ChannelHandlerContext) {
        guard !isOver else { return }
        guard let peer else {
            guard case .hello(let hello) = frame else {
                violated("did not begin with hello", context: context)
                return
            }
            guard context.peerMayBe(hello.node, tls: delegate.tls) else {
                return violated("claims to be node \(hello.node), but its certificate names another", context: context)
            }
            switch delegate.validate(hello) {
            case .accepted:
                peer = hello
                introduce(to: hello.node)
            case .answered:
                introduce(to: hello.node)
                end(context)
            case .refused:
                end(context)
            }
            return
        }
        switch frame {
        case .message(let message): delegate.received(message, from: peer.node)
        case .control(let message): delegate.received(message, from: peer.node)
        case .question(let question): delegate.received(question, from: peer.node)
        case .relayed(let message): delegate.received(message)
        case .ping(let nonce, let position):
            delegate.received(position: position, of: peer)
            PeerFrame.write(.pong(nonce: nonce), to: &answers)
        case .hello, .pong: violated("sent \(frame) out of turn", context: context)
        }
    }

    private func introduce(to peer: NodeID) {
        PeerFrame.write(.hello(delegate.hello(to: peer)), to: &answers)
    }

    private func end(_ context: ChannelHandlerContext) {
        isOver = true
        flush(context)
        context.close(promise: nil)
    }

    private func violated(_ text: String, context: ChannelHandlerContext) {
        isOver = true
        delegate.peerMisbehaved(context.peerAddress, text)
        context.close(promise: nil)
    }
}
