import NIOCore
import NIOSSL

/// Follows the TLS handler of a client's connection, and makes it end like a plain one.
final class TLSCloseHandler: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = ByteBuffer

    private var isClosingOutput = false

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        // A client may close its half without `close_notify` and still wait for the response.
        if case NIOSSLError.uncleanShutdown = error { return }
        context.fireErrorCaught(error)
    }

    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        if isClosingOutput {
            // A failed write of `close_notify` leads here. swift-nio-ssl 2.37 traps after such a nested close.
            context.eventLoop.assumeIsolated().execute { context.channel.close(mode: mode, promise: promise) }
        } else if mode == .output {
            // If the client has closed its half, swift-nio-ssl closes both at once and drops what it has not sent.
            context.writeAndFlush(NIOAny(ByteBuffer())).assumeIsolated().whenComplete { [self] _ in
                isClosingOutput = true
                context.close(mode: .output, promise: promise)
                isClosingOutput = false
            }
        } else {
            context.close(mode: mode, promise: promise)
        }
    }
}
