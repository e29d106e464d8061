import NIOCore

/// Handles the first bytes of a media connection, ahead of TLS: the peer port moves such a connection to another event
/// loop, and a TLS session cannot move.
final class FirstBytesHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private var outbound: ByteBuffer?
    private var inbound: ByteBuffer?

    /// Sends these bytes before all others.
    init(sending bytes: [UInt8]) {
        outbound = ByteBuffer(bytes: bytes)
    }

    /// Passes on bytes that another channel has read from the same socket.
    init(received bytes: ByteBuffer) {
        inbound = bytes
    }

    func channelActive(context: ChannelHandlerContext) {
        if let bytes = outbound.take() { context.write(NIOAny(bytes), promise: nil) }
        context.fireChannelActive()
        guard let bytes = inbound.take(), bytes.readableBytes > 0 else { return }
        context.fireChannelRead(NIOAny(bytes))
        context.fireChannelReadComplete()
    }
}
