import NIOCore

/// Precedes the TLS handler of a client's connection, and closes it if most of its bytes carry no data. Key updates,
/// padding and empty records cost time, but all other limits count only decrypted bytes.
final class TLSOverheadMeter: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    /// Follows the TLS handler, and reports the decrypted bytes.
    final class Plaintext: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer

        private let meter: TLSOverheadMeter

        init(of meter: TLSOverheadMeter) {
            self.meter = meter
        }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            // Enough for a record around each small frame, and for some padding.
            meter.excessBytes = max(0, meter.excessBytes - 4 * unwrapInboundIn(data).readableBytes - 256)
            context.fireChannelRead(data)
        }
    }

    /// More than a handshake and an incomplete record together.
    private static let excessBytesMax = 64 * 1024

    private var excessBytes = 0

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        excessBytes += unwrapInboundIn(data).readableBytes
        context.fireChannelRead(data)
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        // The TLS handler passes on its plaintext in this call.
        context.fireChannelReadComplete()
        if excessBytes > TLSOverheadMeter.excessBytesMax { context.close(promise: nil) }
    }
}
