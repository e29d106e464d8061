import NIOCore
import NIOPosix
import RoostCore
import RoostMedia

/// The receiving end of another node's media connection. It hands requests to threads that read and write files, and
/// sends their answers.
final class IncomingMediaHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias Setup = @Sendable (any Channel, any MediaPortDelegate) throws -> Void

    /// The requests of one connection that are carried out at once. The peer's further ones wait in its socket.
    private static let requestsMax = 64
    /// Answers that the peer has not taken, in bytes. Beyond this, too, its requests wait.
    private static let outboundBytesMax = 8 * 1024 * 1024
    private static let helloDeadline = TimeAmount.seconds(5)

    private let delegate: any MediaPortDelegate
    private var decoder = MediaFrameDecoder(isFromStranger: true)
    /// The node at the other end; `nil` until it has introduced itself.
    private var peer: NodeID?
    private var requests = 0
    private var isReading = true
    private var isOver = false

    private init(delegate: any MediaPortDelegate) {
        self.delegate = delegate
    }

    /// Adds the handlers of a media connection to the end of its pipeline.
    static func add(to channel: any Channel, delegate: any MediaPortDelegate) throws {
        try delegate.tls?.secure(channel, .accepting, refused: delegate.mediaPeerMisbehaved)
        try channel.pipeline.syncOperations.addHandler(IncomingMediaHandler(delegate: delegate))
    }

    /// Takes a connected socket and serves it on the event loop for media.
    static func serve(
        _ socket: NIOBSDSocket.Handle, after start: ByteBuffer, delegate: any MediaPortDelegate,
        with add: @escaping Setup
    ) {
        ClientBootstrap(group: delegate.mediaLoop)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(
                .recvAllocator,
                value: AdaptiveRecvByteBufferAllocator(
                    minimum: 1024, initial: 4096, maximum: MediaRequest.bodyBytesMax)
            )
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(FirstBytesHandler(received: start))
                    try add(channel, delegate)
                }
            }
            .withConnectedSocket(socket)
            // The peer has closed the connection in the meantime. It connects again if it needs one.
            .whenFailure { _ in }
    }

    /// Starts the deadline for the hello.
    func channelActive(context: ChannelHandlerContext) {
        let outbound = IncomingMediaHandler.outboundBytesMax
        context.set(.writeBufferWaterMark, to: .init(low: outbound / 2, high: outbound))
        let isolated = NIOLoopBound(self, eventLoop: context.eventLoop)
        let channel = context.channel
        context.eventLoop.scheduleTask(in: IncomingMediaHandler.helloDeadline) {
            if isolated.value.peer == nil { channel.close(promise: nil) }
        }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !isOver else { return }
        do throws(MediaFrameDecoder.Violation) {
            try decoder.feed(unwrapInboundIn(data)) { received($0, $1, context) }
        } catch {
            violated("\(error)", context)
        }
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        adjustReading(context)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }

    private func received(_ frame: MediaFrame, _ body: ByteBuffer, _ context: ChannelHandlerContext) {
        guard !isOver else { return }
        switch frame {
        case .hello(let hello) where peer == nil:
            guard context.peerMayBe(hello.from, tls: delegate.tls) else {
                return violated("claims to be node \(hello.from), but its certificate names another", context)
            }
            guard delegate.accepts(hello) else {
                isOver = true
                context.close(promise: nil)
                return
            }
            peer = hello.from
        case .request(let number, let request):
            guard let peer else { return violated("did not begin with hello", context) }
            requests += 1
            adjustReading(context)
            let isolated = NIOLoopBound((self, context), eventLoop: context.eventLoop)
            let loop = context.eventLoop
            delegate.perform(request, of: peer, body: body) { answer, bytes in
                loop.execute {
                    let (handler, context) = isolated.value
                    handler.answer(number, answer, bytes, context)
                }
            }
        case .hello, .answer:
            violated("sent a frame out of turn", context)
        }
    }

    private func answer(
        _ number: UInt64, _ answer: MediaAnswer, _ body: ByteBuffer, _ context: ChannelHandlerContext
    ) {
        requests -= 1
        guard !isOver, context.channel.isActive else { return }
        adjustReading(context)
        let head = ByteBuffer(bytes: MediaFrame.answer(number, answer).encode(bodyBytes: body.readableBytes))
        guard body.readableBytes > 0 else { return context.writeAndFlush(NIOAny(head), promise: nil) }
        context.write(NIOAny(head), promise: nil)
        context.writeAndFlush(NIOAny(body), promise: nil)
    }

    private func adjustReading(_ context: ChannelHandlerContext) {
        let mayRead = requests < IncomingMediaHandler.requestsMax && context.channel.isWritable
        guard mayRead != isReading else { return }
        isReading = mayRead
        context.set(.autoRead, to: mayRead)
    }

    private func violated(_ text: String, _ context: ChannelHandlerContext) {
        isOver = true
        delegate.mediaPeerMisbehaved(context.peerAddress, text)
        context.close(promise: nil)
    }
}
