import NIOCore

/// Removes the PROXY protocol header, if any, from a connection of a trusted proxy, then leaves the pipeline.
final class ProxyHeaderHandler: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private let edge: HTTPEdgeHandler
    private var collected = ByteBuffer()
    private var isDone = false

    init(edge: HTTPEdgeHandler) {
        self.edge = edge
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard !isDone else { return context.fireChannelRead(data) }
        var bytes = unwrapInboundIn(data)
        collected.writeBuffer(&bytes)
        switch ProxyHeader.read(collected.readableBytesView) {
        case .incomplete:
            return
        case .malformed:
            return context.close(promise: nil)
        case .absent:
            break
        case .present(let source, let length):
            collected.moveReaderIndex(forwardBy: length)
            if let source { edge.cameThroughProxy(from: source) }
        }
        isDone = true
        if collected.readableBytes > 0 { context.fireChannelRead(wrapInboundOut(collected)) }
        collected = ByteBuffer()
        context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
    }
}
