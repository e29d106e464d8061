import Foundation
import NIOCore
import NIOSSL
import NIOTLS
import RoostCore

/// TLS for outgoing connections to servers with ordinary certificates.
public struct ClientTLS: Sendable {
    /// For HTTP/1.1 and WebSocket.
    public static let http1 = ClientTLS("http/1.1")
    /// For HTTP/2.
    public static let http2 = ClientTLS("h2")

    /// Trusts the system's authorities, or those in the file `SSL_CERT_FILE`, as OpenSSL does.
    public static var configuration: TLSConfiguration {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.minimumTLSVersion = .tlsv12
        configuration.shutdownTimeout = .zero
        if let file = ProcessInfo.processInfo.environment["SSL_CERT_FILE"], !file.isEmpty {
            configuration.trustRoots = .file(file)
        }
        return configuration
    }

    private let context: Result<NIOSSLContext, any Error>

    private init(_ applicationProtocol: String) {
        var configuration = ClientTLS.configuration
        configuration.applicationProtocols = [applicationProtocol]
        context = Result { try NIOSSLContext(configuration: configuration) }
    }

    /// Starts TLS on a new connection. Call it on the channel's loop. Succeeds once the server has shown a valid
    /// certificate for the host, and closes the channel otherwise.
    public func secure(_ channel: any Channel, host: String, timeout: TimeAmount) -> EventLoopFuture<any Channel> {
        let secured = channel.eventLoop.makePromise(of: Void.self)
        do {
            // An IP address cannot be a server name. Without one, the certificate must name the socket's address.
            let name = IPAddress(host) == nil ? host : nil
            let engine = try NIOSSLClientHandler(context: context.get(), serverHostname: name)
            try channel.pipeline.syncOperations.addHandlers(engine, HandshakeHandler(engine, name: name, secured))
        } catch {
            secured.fail(error)
        }
        let timer = channel.eventLoop.scheduleTask(in: timeout) { secured.fail(ChannelError.connectTimeout(timeout)) }
        secured.futureResult.whenComplete { result in
            timer.cancel()
            if case .failure = result { channel.close(promise: nil) }
        }
        return secured.futureResult.map { channel }
    }
}

/// Reports the end of a TLS handshake.
private final class HandshakeHandler: ChannelInboundHandler {
    typealias InboundIn = NIOAny

    private let engine: NIOSSLHandler
    /// The host name that was dialled; `nil` for an IP address.
    private let name: String?
    private let secured: EventLoopPromise<Void>

    init(_ engine: NIOSSLHandler, name: String?, _ secured: EventLoopPromise<Void>) {
        self.engine = engine
        self.name = name
        self.secured = secured
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard case TLSUserEvent.handshakeCompleted = event else { return context.fireUserInboundEventTriggered(event) }
        if let name, engine.peerCertificate?.isFor(name: name) != true {
            return secured.fail(NIOSSLExtraError.failedToValidateHostname)
        }
        secured.succeed()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        secured.fail(error)
        // This is a lost connection, and later handlers treat it as one. HTTP and WebSocket notice truncated data.
        if case NIOSSLError.uncleanShutdown = error { return }
        context.fireErrorCaught(error)
    }
}
