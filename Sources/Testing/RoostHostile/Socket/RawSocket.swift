import NIOCore
import NIOPosix

/// A TCP connection that sends arbitrary bytes and buffers the received ones.
///
/// It closes itself at its deadline, so that no attack outlives its run, whatever the node does.
package final class RawSocket: Sendable {
    private let channel: any Channel
    private let inbox: NIOLoopBound<Inbox>

    private static let connectSecondsMax: Int64 = 5
    /// Filling megabytes that the node never reads would only take processor time from the nodes on this machine.
    private static let sendBufferBytes: SocketOptionValue = 64 * 1024
    /// The limit for buffered bytes: attackers that ignore answers must not fill their own memory.
    static let unreadBytesMax = 1 << 20

    private init(channel: any Channel, inbox: Inbox) {
        self.channel = channel
        self.inbox = NIOLoopBound(inbox, eventLoop: channel.eventLoop)
    }

    /// Connects from the IP address `source`, or from one that the system chooses. `receiveBufferBytes` sets the size
    /// of the kernel's buffer, which is small for a client that reads slowly. The connection closes at `deadline`.
    package static func connect(
        to target: HostilePlan.Node, from source: String? = nil, receiveBufferBytes: Int? = nil,
        deadline: NIODeadline, on loop: any EventLoop
    ) async throws -> RawSocket {
        var bootstrap = ClientBootstrap(group: loop).connectTimeout(.seconds(connectSecondsMax))
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.socketOption(.so_sndbuf), value: sendBufferBytes)
        if let source { bootstrap = bootstrap.bind(to: try SocketAddress(ipAddress: source, port: 0)) }
        if let receiveBufferBytes {
            bootstrap = bootstrap.channelOption(
                .socketOption(.so_rcvbuf), value: SocketOptionValue(receiveBufferBytes))
        }
        return try await bootstrap.connect(host: target.host, port: target.port).flatMapThrowing { channel in
            let inbox = Inbox()
            try channel.pipeline.syncOperations.addHandler(inbox)
            let end = channel.eventLoop.scheduleTask(deadline: deadline) { channel.close(promise: nil) }
            channel.closeFuture.whenComplete { _ in end.cancel() }
            return RawSocket(channel: channel, inbox: inbox)
        }.get()
    }

    /// Sends bytes and waits until the kernel has taken them. Returns false when the connection has ended before that.
    @discardableResult package func send(_ bytes: [UInt8]) async -> Bool {
        do {
            try await channel.writeAndFlush(ByteBuffer(bytes: bytes)).get()
            return true
        } catch {
            return false
        }
    }

    /// Sends text as UTF-8.
    @discardableResult package func send(_ text: String) async -> Bool {
        await send(Array(text.utf8))
    }

    /// Returns the bytes received since the last call: empty after a timeout, `nil` when the connection is over.
    package func receive(within milliseconds: Int64) async -> [UInt8]? {
        let (loop, inbox) = (channel.eventLoop, inbox)
        do {
            return try await loop.flatSubmit { inbox.value.take(within: .milliseconds(milliseconds), on: loop) }.get()
        } catch {
            return nil
        }
    }

    /// Stops or resumes reading from the kernel.
    package func setReading(_ isOn: Bool) async {
        do {
            try await channel.setOption(.autoRead, value: isOn).get()
        } catch {
            // The connection is over: there is nothing to read.
        }
    }

    /// Closes the connection.
    package func close() {
        channel.close(promise: nil)
    }
}

/// The received bytes of a connection, and the task that waits for them.
private final class Inbox: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private var bytes: [UInt8] = []
    private var isClosed = false
    private var waiter: EventLoopPromise<Void>?

    func take(within time: TimeAmount, on loop: any EventLoop) -> EventLoopFuture<[UInt8]?> {
        guard bytes.isEmpty, !isClosed else { return loop.makeSucceededFuture(takeNow()) }
        let promise = loop.makePromise(of: Void.self)
        waiter = promise
        let bound = NIOLoopBound(self, eventLoop: loop)
        let timer = loop.scheduleTask(in: time) { bound.value.wake() }
        return promise.futureResult.map {
            timer.cancel()
            return bound.value.takeNow()
        }
    }

    private func takeNow() -> [UInt8]? {
        defer { bytes = [] }
        return bytes.isEmpty && isClosed ? nil : bytes
    }

    private func wake() {
        waiter.take()?.succeed()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let buffer = unwrapInboundIn(data)
        if bytes.count < RawSocket.unreadBytesMax { bytes += buffer.readableBytesView }
        wake()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.close(promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) {
        isClosed = true
        wake()
    }
}
