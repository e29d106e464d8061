import NIOCore
import NIOPosix
import RoostControl
import RoostCore
import RoostPeerCodec

/// Asks which node answers at a peer address: one connection, one hello each way, then it closes. The answer proves
/// that a node runs there now, which an old datagram cannot.
public enum IdentityProbe {
    private static let answerTimeout = TimeAmount.seconds(2)

    /// Reads the hello of the node at an address; `nil` when no node answers in time.
    /// - Parameters:
    ///   - address: the address, `host:port`.
    ///   - hello: this node's own hello.
    ///   - tls: secures the connection; `nil` for a node without a cluster key.
    ///   - loop: the event loop for the connection.
    /// - Returns: the answer, within two seconds. The future never fails.
    public static func ask(
        _ address: String, hello: PeerHello, tls: PeerTLS?, on loop: any EventLoop
    ) -> EventLoopFuture<PeerHello?> {
        let answer = loop.makePromise(of: PeerHello?.self)
        let timeout = loop.scheduleTask(in: answerTimeout) { answer.succeed(nil) }
        answer.futureResult.whenComplete { _ in timeout.cancel() }
        PeerNames.system.endpoints(of: address, refreshedAfter: .zero, on: loop).whenSuccess { endpoints in
            guard let endpoint = endpoints.first else { return answer.succeed(nil) }
            connect(to: endpoint, hello: hello, tls: tls, on: loop, answer: answer)
        }
        return answer.futureResult
    }

    private static func connect(
        to endpoint: IPEndpoint, hello: PeerHello, tls: PeerTLS?, on loop: any EventLoop,
        answer: EventLoopPromise<PeerHello?>
    ) {
        ClientBootstrap(group: loop)
            .connectTimeout(answerTimeout)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    // A peer without a valid certificate is no node of this cluster, which is all that a probe asks.
                    try tls?.secure(channel, .dialling(nil)) { _, _ in }
                    try channel.pipeline.syncOperations.addHandler(
                        IdentityProbeHandler(hello: hello, tls: tls, answer: answer))
                }
            }
            .connect(to: SocketAddress(endpoint))
            .whenComplete { result in
                switch result {
                case .failure: answer.succeed(nil)
                case .success(let channel): answer.futureResult.whenComplete { _ in channel.close(promise: nil) }
                }
            }
    }
}

/// Sends the hello and waits for the answer.
private final class IdentityProbeHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let hello: PeerHello
    private let tls: PeerTLS?
    private let answer: EventLoopPromise<PeerHello?>
    private var decoder = PeerFrameDecoder()

    init(hello: PeerHello, tls: PeerTLS?, answer: EventLoopPromise<PeerHello?>) {
        self.hello = hello
        self.tls = tls
        self.answer = answer
    }

    func channelActive(context: ChannelHandlerContext) {
        var writer = ByteWriter()
        PeerFrame.write(.hello(hello), to: &writer)
        context.writeAndFlush(NIOAny(ByteBuffer(bytes: writer.bytes)), promise: nil)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        do throws(PeerFrameDecoder.Violation) {
            try decoder.feed(unwrapInboundIn(data)) { frame in
                guard case .hello(let hello) = frame else { return }
                answer.succeed(context.peerMayBe(hello.node, tls: tls) ? hello : nil)
            }
        } catch {
            answer.succeed(nil)
        }
    }

    func channelInactive(context: ChannelHandlerContext) {
        answer.succeed(nil)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        answer.succeed(nil)
        context.close(promise: nil)
    }
}
