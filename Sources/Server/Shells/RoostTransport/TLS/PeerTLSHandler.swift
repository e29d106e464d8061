import NIOCore
import NIOSSL
import NIOTLS
import RoostCore

/// Follows the TLS handler of a connection between nodes. Later handlers see the connection become active only when the
/// peer has shown a valid certificate, and the connection ends when that certificate is no longer valid.
final class PeerTLSHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private let tls: PeerTLS
    private let engine: NIOSSLHandler
    private let side: PeerTLS.Side
    /// The authorities at the time of the handshake. One of them has signed the peer's certificate.
    private let authorities: [NIOSSLCertificate]
    private let refused: (String, String) -> Void
    /// The peer's certificate, while it is accepted.
    fileprivate private(set) var certificate: NIOSSLCertificate?
    /// Kept from the start, because a closed socket has no address.
    private var address = ""
    private var timer: Scheduled<Void>?

    init(
        _ tls: PeerTLS, engine: NIOSSLHandler, side: PeerTLS.Side, authorities: [NIOSSLCertificate],
        refused: @escaping (String, String) -> Void
    ) {
        self.tls = tls
        self.engine = engine
        self.side = side
        self.authorities = authorities
        self.refused = refused
    }

    /// Starts the deadline for the handshake.
    func channelActive(context: ChannelHandlerContext) {
        address = context.peerAddress
        review(in: Redialling.timeout, context)
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        timer?.cancel()
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard case TLSUserEvent.handshakeCompleted = event, let shown = engine.peerCertificate else {
            return context.fireUserInboundEventTriggered(event)
        }
        if case .dialling(let node?) = side, !shown.names(node) {
            return refuse("is not node \(node): its certificate names another one", context)
        }
        certificate = shown
        context.fireChannelActive()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if certificate != nil { context.fireChannelRead(data) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        guard let reason = reason(for: error) else { return context.fireErrorCaught(error) }
        refuse(reason, context)
    }

    private func review(in delay: TimeAmount, _ context: ChannelHandlerContext) {
        timer = context.eventLoop.assumeIsolated().scheduleTask(in: delay) { [self] in
            guard let certificate, certificate.notValidAfter >= WallClock.seconds, tls.trusts(all: authorities) else {
                return context.close(promise: nil)
            }
            // At random times, so that the removal of a key does not end all links of a node at once.
            let longest = tls.reviewInterval.nanoseconds
            review(in: .nanoseconds(.random(in: longest / 2...longest)), context)
        }
    }

    private func refuse(_ reason: String, _ context: ChannelHandlerContext) {
        certificate = nil
        refused(address, reason)
        context.close(promise: nil)
    }

    /// An error of TLS in an operator's words; `nil` if the connection has merely ended.
    private func reason(for error: any Error) -> String? {
        let stack: NIOBoringSSLErrorStack
        switch error {
        case NIOSSLError.handshakeFailed(.sslError(let errors)), BoringSSLError.sslError(let errors): stack = errors
        default: return nil
        }
        guard stack != [.eofDuringHandshake] else { return nil }
        // swift-nio-ssl has BoringSSL's reasons only as text.
        let text = "\(stack)"
        if text.contains("CERTIFICATE_VERIFY_FAILED") {
            if let shown = engine.peerCertificate,
                shown.notValidAfter < WallClock.seconds || shown.notValidBefore > WallClock.seconds
            {
                return "has a certificate that has expired or is not valid yet: renew it, or correct the clocks"
            }
            return "has a self-signed or foreign certificate: compare --cluster-key and --peer-ca on both nodes"
        }
        if text.contains("PEER_DID_NOT_RETURN_A_CERTIFICATE") { return "has no certificate, so it is not a node" }
        if text.contains("_ALERT_") { return "refuses this node's certificate or its bytes: see the peer's log" }
        return "does not speak TLS 1.3: if it is a node, give it the --cluster-key"
    }
}

extension ChannelHandlerContext {
    /// The address of the other end, for the log.
    var peerAddress: String { remoteAddress.flatMap { IPEndpoint($0) }?.description ?? "a peer" }

    /// Whether the peer may introduce itself as `node`: its certificate names that node, or this node has no `tls`.
    func peerMayBe(_ node: NodeID, tls: PeerTLS?) -> Bool {
        guard tls != nil else { return true }
        do {
            return try pipeline.syncOperations.handler(type: PeerTLSHandler.self).certificate?.names(node) ?? false
        } catch {
            return false
        }
    }
}
