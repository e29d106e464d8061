import Foundation
import NIOCore

/// Reads the one message that each side of a join sends: a length of four bytes, and that many bytes.
final class JoinFrameReader: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let message: EventLoopPromise<Data>
    private let bytesMax: Int
    private var received = ByteBuffer()

    private init(message: EventLoopPromise<Data>, bytesMax: Int) {
        self.message = message
        self.bytesMax = bytesMax
    }

    /// Call it on the channel's loop. The caller closes the channel.
    static func read(from channel: any Channel, bytesMax: Int, within limit: TimeAmount) -> EventLoopFuture<Data> {
        let message = channel.eventLoop.makePromise(of: Data.self)
        let timer = channel.eventLoop.scheduleTask(in: limit) { message.fail(ChannelError.connectTimeout(limit)) }
        message.futureResult.whenComplete { _ in timer.cancel() }
        channel.closeFuture.whenComplete { _ in message.fail(ChannelError.eof) }
        do {
            try channel.pipeline.syncOperations.addHandler(JoinFrameReader(message: message, bytesMax: bytesMax))
        } catch {
            message.fail(error)
        }
        return message.futureResult
    }

    static func frame(_ message: Data, after start: [UInt8] = []) -> ByteBuffer {
        var buffer = ByteBuffer(bytes: start)
        buffer.writeInteger(UInt32(message.count))
        buffer.writeBytes(message)
        return buffer
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        received.writeImmutableBuffer(unwrapInboundIn(data))
        guard let length = received.getInteger(at: 0, as: UInt32.self) else { return }
        guard length <= bytesMax, received.readableBytes <= 4 + Int(length) else { return context.close(promise: nil) }
        if let bytes = received.getBytes(at: 4, length: Int(length)) { message.succeed(Data(bytes)) }
    }
}
