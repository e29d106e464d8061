import Foundation
import NIOCore
import NIOPosix
import NIOSSL
import NIOTLS
import RoostCore

extension ClientBootstrap {
    /// Trusts the system's authorities, or those in the file `SSL_CERT_FILE`, as OpenSSL does.
    private static let tls = Result {
        var configuration = TLSConfiguration.makeClientConfiguration()
        configuration.minimumTLSVersion = .tlsv12
        configuration.applicationProtocols = ["http/1.1"]
        configuration.shutdownTimeout = .zero
        if let file = ProcessInfo.processInfo.environment["SSL_CERT_FILE"], !file.isEmpty {
            configuration.trustRoots = .file(file)
        }
        return try NIOSSLContext(configuration: configuration)
    }

    /// Connects to a node. With TLS, succeeds only once the node has shown a valid certificate for its host.
    func connect(to address: NodeAddress) -> EventLoopFuture<any Channel> {
        let timeout = TimeAmount.seconds(Int64(NodeResources.connectSecondsMax))
        let connected = connectTimeout(timeout).connect(host: address.host, port: address.port)
        guard address.usesTLS else { return connected }
        let tls = ClientBootstrap.tls
        return connected.flatMap { channel in
            let secured = channel.eventLoop.makePromise(of: Void.self)
            do {
                // An IP address cannot be a server name. Without one, the certificate must name the socket's address.
                let name = IPAddress(address.host) == nil ? address.host : nil
                let engine = try NIOSSLClientHandler(context: tls.get(), serverHostname: name)
                try channel.pipeline.syncOperations.addHandlers(engine, HandshakeHandler(engine, name: name, secured))
            } catch {
                secured.fail(error)
            }
            let timer = channel.eventLoop.scheduleTask(in: timeout) {
                secured.fail(ChannelError.connectTimeout(timeout))
            }
            secured.futureResult.whenComplete { result in
                timer.cancel()
                if case .failure = result { channel.close(promise: nil) }
            }
            return secured.futureResult.map { channel }
        }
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
        guard name.map(isCertified) ?? true else { return secured.fail(NIOSSLExtraError.failedToValidateHostname) }
        secured.succeed()
    }

    /// swift-nio-ssl also accepts a certificate for the socket's address in place of the name. Then a false answer of a
    /// name server would be enough to pose as a node, because public authorities certify addresses too.
    private func isCertified(_ name: String) -> Bool {
        let labels = name.lowercased().split(separator: ".")
        let patterns = [labels, ["*"] + labels.dropFirst()].map { $0.joined(separator: ".") }
        return engine.peerCertificate?._subjectAlternativeNames().contains {
            $0.nameType == .dnsName && patterns.contains(String(decoding: $0.contents, as: UTF8.self).lowercased())
        } ?? false
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        secured.fail(error)
        // This is a lost connection, and later handlers treat it as one. HTTP and WebSocket notice truncated data.
        if case NIOSSLError.uncleanShutdown = error { return }
        context.fireErrorCaught(error)
    }
}
