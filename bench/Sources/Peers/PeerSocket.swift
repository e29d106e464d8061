import NIOCore
import NIOPosix
import RoostConnection
import RoostTLS

/// The events of a ``PeerSocket``, always on its loop.
protocol PeerSocketDelegate: AnyObject {
    /// The connection is open. Data that is written during the call is sent after it.
    func opened(_ socket: PeerSocket)
    /// Data has arrived. Take complete items from `input`; the rest stays for the next call. Data that is written
    /// meanwhile is sent after all arrived data has been handled.
    func received(_ input: inout ByteBuffer, on socket: PeerSocket) throws
    /// The connection has ended. No more events follow.
    func ended(_ why: String)
}

/// A TCP connection to a server with another protocol. As in Roost's client, data that is written during a read cycle
/// is sent in one piece at its end.
final class PeerSocket: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    /// The data to send; protocols write into it.
    var output = ByteBuffer()
    private let delegate: any PeerSocketDelegate
    private var context: ChannelHandlerContext?
    private var input = ByteBuffer()
    private var end: String?

    /// The longest incomplete item that is kept until the rest arrives.
    static let inputBytesMax = 1 << 20

    private init(delegate: any PeerSocketDelegate) {
        self.delegate = delegate
    }

    /// Connects; called on the loop. The future fails with the error.
    static func connect(
        to address: NodeAddress, _ delegate: any PeerSocketDelegate,
        on loop: any EventLoop
    ) -> EventLoopFuture<Void> {
        let bound = NIOLoopBound(delegate, eventLoop: loop)
        return ClientBootstrap(group: loop)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(
                .recvAllocator,
                value: AdaptiveRecvByteBufferAllocator(minimum: 512, initial: 2048, maximum: 65_536)
            )
            .connect(host: address.host, port: address.port)
            .flatMap { channel in
                address.usesTLS
                    ? ClientTLS.http1.secure(channel, host: address.host, timeout: .seconds(60))
                    : channel.eventLoop.makeSucceededFuture(channel)
            }
            // No byte is lost: without TLS this runs before the first read, and with TLS the client speaks first.
            .flatMapThrowing { try $0.pipeline.syncOperations.addHandler(PeerSocket(delegate: bound.value)) }
            .flatMapErrorThrowing { throw BenchFailure("\(address.authority) cannot be reached: \($0)") }
    }

    /// Sends the written data. Not needed within a call of the delegate.
    func flush() {
        guard let context, output.readableBytes > 0 else { return }
        context.writeAndFlush(wrapOutboundOut(output), promise: nil)
        output = ByteBuffer()
    }

    /// Sends the written data and closes the connection.
    func close() {
        flush()
        context?.close(promise: nil)
    }

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        delegate.opened(self)
        flush()
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        self.context = nil
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var bytes = unwrapInboundIn(data)
        if input.readableBytes == 0 { input = bytes } else { input.writeBuffer(&bytes) }
        do {
            try delegate.received(&input, on: self)
            guard input.readableBytes <= PeerSocket.inputBytesMax else {
                throw BenchFailure("the server sent an item of more than \(PeerSocket.inputBytesMax) bytes")
            }
            if input.readableBytes == 0 { input = ByteBuffer() }
        } catch {
            fail(error, context)
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        flush()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        fail(error, context)
    }

    func channelInactive(context: ChannelHandlerContext) {
        delegate.ended(end ?? "the connection was closed")
    }

    private func fail(_ error: any Error, _ context: ChannelHandlerContext) {
        if end == nil { end = "\(error)" }
        context.close(promise: nil)
    }
}
