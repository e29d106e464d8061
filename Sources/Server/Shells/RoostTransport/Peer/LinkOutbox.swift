import NIOCore
import RoostCore
import RoostMessages
import RoostPeerCodec
import Synchronization

/// One event loop's unwritten frames for one connection of a ``PeerLink``. Each loop has its own, so no message takes a
/// lock.
///
/// It ends with its connection, and drops all frames from then on. So a sender must learn that the link has broken
/// before it can use the next connection.
package final class LinkOutbox: @unchecked Sendable {
    // `@unchecked`: the variables are only accessed on the sender's loop.

    /// A written buffer up to this size is used again.
    private static let keptBytesMax: Int = 16 * 1024

    private let channel: any Channel
    private let bytesMax: Int
    private let overflowed: @Sendable () -> Void
    /// Whether the sender runs on another loop than the connection.
    package let isBranch: Bool
    /// What is on its way to the connection's loop.
    private let handedBytes = Atomic<Int>(0)
    private var pending = ByteBuffer()
    private var isOpen: Bool = true

    /// Makes an open outbox. If more than `bytesMax` wait here, or the channel is full, a flush calls `overflowed` on
    /// the channel's loop and closes the channel.
    package init(
        _ channel: any Channel, bytesMax: Int, isBranch: Bool = false, overflowed: @escaping @Sendable () -> Void
    ) {
        self.channel = channel
        self.bytesMax = bytesMax
        self.isBranch = isBranch
        self.overflowed = overflowed
    }

    /// The outbox for the calling loop: this one on the connection's loop, otherwise a new one.
    package func forCurrentLoop() -> LinkOutbox {
        guard !channel.eventLoop.inEventLoop else { return self }
        return LinkOutbox(channel, bytesMax: Limits.peerOutboundBytesMax, isBranch: true, overflowed: overflowed)
    }

    /// Queues a message for the next ``flush()``. The caller's scratch space serves all its outboxes.
    package func send(_ message: PeerMessage, scratch: inout ByteWriter) {
        send(frame: .message(message), scratch: &scratch)
    }

    /// Queues a frame of another format, with its length in front.
    func send(encodedFrame bytes: [UInt8]) {
        guard isOpen, pending.readableBytes <= bytesMax else { return }
        pending.writeInteger(UInt32(bytes.count), endianness: .little)
        pending.writeBytes(bytes)
    }

    package func send(frame: PeerFrame, scratch: inout ByteWriter) {
        guard isOpen, pending.readableBytes <= bytesMax else { return }
        scratch.bytes.removeAll(keepingCapacity: true)
        PeerFrame.write(frame, to: &scratch)
        pending.writeBytes(scratch.bytes)
    }

    /// Writes all queued frames: at once on the connection's loop, otherwise as soon as that loop is free.
    package func flush() {
        guard pending.readableBytes > 0 else { return }
        var buffer: ByteBuffer = exchange(&pending, with: ByteBuffer())
        let isFull: Bool = buffer.readableBytes + handedBytes.load(ordering: .relaxed) > bytesMax
        if isFull { close() }
        guard !isBranch else {
            handedBytes.add(buffer.readableBytes, ordering: .relaxed)
            return channel.eventLoop.execute { [self, buffer] in
                handedBytes.subtract(buffer.readableBytes, ordering: .relaxed)
                write(buffer, isFull: isFull)
            }
        }
        write(buffer, isFull: isFull)
        guard pending.readableBytes == 0, buffer.capacity <= LinkOutbox.keptBytesMax else { return }
        if buffer.modifyIfUniquelyOwned({ $0.clear() }) != nil { pending = buffer }
    }

    /// Drops the queued frames and all later ones.
    package func close() { (isOpen, pending) = (false, ByteBuffer()) }

    private func write(_ buffer: ByteBuffer, isFull: Bool) {
        guard channel.isActive else { return }
        if !isFull { channel.writeAndFlush(buffer, promise: nil) }
        guard isFull || !channel.isWritable else { return }
        overflowed()
        channel.close(promise: nil)
    }
}
