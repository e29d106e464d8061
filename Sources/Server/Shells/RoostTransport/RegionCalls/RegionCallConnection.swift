import NIOCore
import NIOPosix
import RoostCore

/// Why a node has not answered a call.
public struct RegionCallFailure: Error, Sendable {
    /// The kinds of failures.
    public enum Kind: Sendable {
        /// The connection or the answer has not come in time.
        case silent
        /// The node has closed the connection.
        case closed
        /// TLS has failed.
        case distrusted
        /// This node has too many open calls.
        case busy
    }

    /// The kind.
    public let kind: Kind
    /// The rest of a sentence that begins with the node's address.
    public let text: String

    static let silent = RegionCallFailure(kind: .silent, text: "does not answer")
    static let closed = RegionCallFailure(kind: .closed, text: "has closed the connection")
    static let busy = RegionCallFailure(kind: .busy, text: "has too many open calls from this node")
}

/// Either end of a connection for calls between regions. The ends take turns, and each sends a length of four bytes
/// and that many bytes.
final class RegionCallConnection: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias Service = @Sendable ([UInt8]) async -> [UInt8]

    /// The first bytes, ahead of TLS.
    static let magic: [UInt8] = Array("ROOSTRC1".utf8)
    private static let questionBytesMax: Int = 1 << 20
    private static let answerBytesMax: Int = 64 << 20
    /// The caller closes an idle connection after this time, and the other end after twice as much.
    private static let idleTime: TimeAmount = .seconds(20)

    /// `nil` at the calling end.
    private let service: Service?
    private var received = ByteBuffer()
    private var answer: EventLoopPromise<[UInt8]>?
    private var isServing: Bool = false
    private var failure: RegionCallFailure = .closed
    private var timer: Scheduled<Void>?

    private init(service: Service?) { self.service = service }

    /// Adds the handlers of an accepted connection.
    static func accept(_ channel: any Channel, delegate: any MediaPortDelegate) throws {
        try delegate.tls?.secure(channel, .accepting, refused: delegate.mediaPeerMisbehaved)
        try channel.pipeline.syncOperations.addHandler(RegionCallConnection { await delegate.answerRegion($0) })
    }

    static func dial(_ endpoint: IPEndpoint, tls: PeerTLS?, on loop: any EventLoop) -> EventLoopFuture<any Channel> {
        Redialling.bootstrap(on: loop) { channel in
            let handler = RegionCallConnection(service: nil)
            try channel.pipeline.syncOperations.addHandler(FirstBytesHandler(sending: magic))
            try tls?.secure(channel, .dialling(nil)) { _, reason in
                handler.failure = RegionCallFailure(kind: .distrusted, text: reason)
            }
            try channel.pipeline.syncOperations.addHandler(handler)
        }
        .connect(to: SocketAddress(endpoint))
    }

    /// Sends a question. Call it on the channel's loop. TLS holds the bytes back until it has checked the other end.
    static func ask(_ question: [UInt8], over channel: any Channel, by end: NIODeadline) -> EventLoopFuture<[UInt8]> {
        let answer: EventLoopPromise<[UInt8]> = channel.eventLoop.makePromise()
        do {
            guard channel.isActive else { throw RegionCallFailure.closed }
            let handler = try channel.pipeline.syncOperations.handler(type: RegionCallConnection.self)
            handler.answer = answer
            handler.send(question, over: channel, closingAt: end)
        } catch {
            answer.fail(RegionCallFailure.closed)
        }
        return answer.futureResult
    }

    func handlerAdded(context: ChannelHandlerContext) { close(context.channel, at: .now() + Self.idleTime) }

    func handlerRemoved(context: ChannelHandlerContext) {
        timer?.cancel()
        answer.take()?.fail(failure)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard service == nil ? answer != nil : !isServing else { return context.close(promise: nil) }
        received.writeImmutableBuffer(unwrapInboundIn(data))
        guard let length = received.getInteger(at: 0, as: UInt32.self).map({ Int($0) }) else { return }
        let limit: Int = service == nil ? Self.answerBytesMax : Self.questionBytesMax
        guard length <= limit, received.readableBytes <= 4 + length else { return context.close(promise: nil) }
        guard let bytes = received.getBytes(at: 4, length: length) else { return }
        received = ByteBuffer()
        let channel: any Channel = context.channel
        guard let service else {
            close(channel, at: .now() + Self.idleTime)
            answer.take()?.succeed(bytes)
            return
        }
        guard channel.isWritable else { return context.close(promise: nil) }
        isServing = true
        timer?.cancel()
        context.eventLoop.makeFutureWithTask { await service(bytes) }.assumeIsolated().whenSuccess { [self] reply in
            isServing = false
            if channel.isActive { send(reply, over: channel, closingAt: .now() + Self.idleTime * 2) }
        }
    }

    private func send(_ bytes: [UInt8], over channel: any Channel, closingAt end: NIODeadline) {
        close(channel, at: end)
        var frame = ByteBuffer(integer: UInt32(bytes.count))
        frame.writeBytes(bytes)
        channel.writeAndFlush(frame, promise: nil)
    }

    private func close(_ channel: any Channel, at end: NIODeadline) {
        timer?.cancel()
        timer = channel.eventLoop.assumeIsolated().scheduleTask(deadline: end) { [self] in
            answer.take()?.fail(RegionCallFailure.silent)
            channel.close(promise: nil)
        }
    }
}
