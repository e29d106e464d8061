import NIOCore
import RoostCore
import RoostNode
import RoostPeerCodec
import Synchronization

/// The unwritten frames of one connection of a ``PeerLink``. Any event loop may add to it.
///
/// It ends with its connection, and drops all frames from then on. So a sender must learn that the link has broken
/// before it can use the next connection.
package final class LinkOutbox: Sendable {
    private struct State {
        var pending = ByteBuffer()
        var isOpen = true
        var hasOverflowed = false
        var isWriteScheduled = false
    }

    /// A written buffer up to this size is used again.
    private static let keptBytesMax = 16 * 1024

    private let channel: any Channel
    private let loop: any EventLoop
    private let bytesMax: Int
    private let overflowed: @Sendable () -> Void
    private let state = Mutex(State())

    /// Makes an open outbox. If more than `bytesMax` wait here, or the channel is full, the next flush calls
    /// `overflowed` on the channel's loop and closes the channel.
    package init(_ channel: any Channel, bytesMax: Int, overflowed: @escaping @Sendable () -> Void) {
        self.channel = channel
        loop = channel.eventLoop
        self.bytesMax = bytesMax
        self.overflowed = overflowed
    }

    /// Queues a message for the next ``flush()`` by anybody. The caller encodes it, in its own scratch space.
    package func send(_ message: PeerMessage, scratch: inout ByteWriter) {
        send(frame: .message(message), scratch: &scratch)
    }

    func send(frame: PeerFrame, scratch: inout ByteWriter) {
        scratch.bytes.removeAll(keepingCapacity: true)
        PeerFrame.write(frame, to: &scratch)
        state.withLock { state in
            guard state.isOpen else { return }
            state.pending.writeBytes(scratch.bytes)
            if state.pending.readableBytes > bytesMax { state = State(isOpen: false, hasOverflowed: true) }
        }
    }

    /// Writes all queued frames: at once on the connection's loop, otherwise as soon as that loop is free.
    package func flush() {
        if loop.inEventLoop { return write() }
        let isScheduled = state.withLock { exchange(&$0.isWriteScheduled, with: true) }
        if !isScheduled { loop.execute { [self] in write() } }
    }

    /// Drops the queued frames and all later ones.
    package func close() {
        state.withLock { $0 = State(isOpen: false) }
    }

    private func write() {
        var (buffer, hasOverflowed) = state.withLock { state -> (ByteBuffer, Bool) in
            state.isWriteScheduled = false
            return (exchange(&state.pending, with: ByteBuffer()), state.hasOverflowed)
        }
        if buffer.readableBytes > 0 {
            channel.writeAndFlush(buffer, promise: nil)
            hasOverflowed = !channel.isWritable
        }
        guard !hasOverflowed else {
            close()
            overflowed()
            return channel.close(promise: nil)
        }
        guard buffer.capacity <= LinkOutbox.keptBytesMax, buffer.modifyIfUniquelyOwned({ $0.clear() }) != nil else {
            return
        }
        state.withLock { [buffer] state in
            if state.pending.readableBytes == 0 { state.pending = buffer }
        }
    }
}
