import HTTPTypes
import HummingbirdCore
import Logging
import NIOCore
import RoostCore
import Synchronization

/// Lets a plain port also take connections with TLS, once the node has a certificate.
public final class OptionalTLS: Sendable {
    private let current = Mutex<ClientPortTLS?>(nil)
    private let proxies: TrustedProxies

    /// These proxies, and those on this machine, are believed when they say that they have ended TLS.
    public init(proxies: TrustedProxies) {
        self.proxies = proxies
    }

    /// What new connections get.
    public var tls: ClientPortTLS? {
        get { current.withLock { $0 } }
        set { current.withLock { $0 = newValue } }
    }

    /// The server for hummingbird's `Application`.
    public func server(of port: ClientPort) -> HTTPServerBuilder {
        HTTPServerBuilder { responder in
            OptionalTLSChannel(plain: ClientPortChannel(port: port, responder: responder), choice: self)
        }
    }

    /// Whether the caller has sent this request with TLS.
    public func secures(_ request: HTTPRequest, from client: IPAddress, on channel: any Channel) async -> Bool {
        let isProxy: Bool = client.isLoopback || proxies.contains(client)
        if isProxy, request.headerFields[.known("X-Forwarded-Proto")] == "https" { return true }
        return await ClientPortTLS.secures(channel)
    }
}

private struct OptionalTLSChannel: ServerChildChannel {
    let plain: ClientPortChannel
    let choice: OptionalTLS

    func setup(channel: any Channel, logger: Logger) -> EventLoopFuture<ClientPortConnection> {
        channel.eventLoop.makeCompletedFuture {
            if let tls = choice.tls { try channel.pipeline.syncOperations.addHandler(HandshakeDetector(tls)) }
            return try plain.port.configure(channel, logger: logger)
        }
    }

    func handle(value: ClientPortConnection, logger: Logger) async {
        await plain.handle(value: value, logger: logger)
    }
}

private final class HandshakeDetector: ChannelInboundHandler, RemovableChannelHandler {
    typealias InboundIn = ByteBuffer

    /// The type of the first record of TLS (RFC 8446, 5.1). No HTTP method begins with this byte.
    private static let handshake: UInt8 = 22
    private let tls: ClientPortTLS

    init(_ tls: ClientPortTLS) {
        self.tls = tls
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard let first = unwrapInboundIn(data).readableBytesView.first else { return }
        let pipeline = context.pipeline.syncOperations
        do {
            if first == Self.handshake { try pipeline.addHandlers(tls.handlers(), position: .after(self)) }
            context.fireChannelRead(data)
            pipeline.removeHandler(context: context, promise: nil)
        } catch {
            context.close(promise: nil)
        }
    }
}
