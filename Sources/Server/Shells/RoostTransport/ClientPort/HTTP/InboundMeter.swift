import NIOCore
import NIOHTTP1

/// The first handler of an HTTP connection. It limits what a client can send without completing a request; the parser
/// alone does not, because it does not count spaces, line ends and chunk extensions. It also ends refused connections.
final class InboundMeter: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private let headBytesMax: Int
    private let lingerBytesMax: Int
    private let lingerDeadline: TimeAmount
    private var withoutProgress = 0
    private var thrownAway: Int?
    private var isSendingFile = false
    private var context: ChannelHandlerContext?

    init(configuration: ClientPortConfiguration) {
        headBytesMax = configuration.headBytesMax
        lingerBytesMax = configuration.lingerBytesMax
        lingerDeadline = .roost(configuration.lingerDeadline)
    }

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let bytes = unwrapInboundIn(data).readableBytes
        if let thrownAway {
            self.thrownAway = thrownAway + bytes
            if thrownAway + bytes > lingerBytesMax { context.close(promise: nil) }
            return
        }
        withoutProgress += bytes
        context.fireChannelRead(data)
        if withoutProgress > headBytesMax, thrownAway == nil {
            withoutProgress = 0
            context.fireErrorCaught(HTTPParserError.headerOverflow)
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        context.fireChannelReadComplete()
        // Later handlers may hold reading back, but discarded bytes take no room there.
        if thrownAway != nil { context.read() }
    }

    /// The parser has produced output.
    func progressed() {
        withoutProgress = 0
    }

    /// From now on, incoming bytes are discarded, and the connection will be closed. The time until then begins now, or
    /// with ``finishedWriting()`` if the last response is a file.
    func startLingering(isSendingFile: Bool) {
        guard thrownAway == nil, let context else { return }
        thrownAway = 0
        self.isSendingFile = isSendingFile
        if !isSendingFile { closeLater(context) }
        context.set(.autoRead, to: true)
        context.read()
    }

    /// The refusal has been written: shuts the sending half, so that the client sees the end.
    func finishedWriting() {
        guard let context else { return }
        if isSendingFile { closeLater(context) }
        context.close(mode: .output, promise: nil)
    }

    private func closeLater(_ context: ChannelHandlerContext) {
        context.eventLoop.assumeIsolated().scheduleTask(in: lingerDeadline) { [self] in
            self.context?.close(promise: nil)
        }
    }
}
