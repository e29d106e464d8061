import NIOCore
import NIOSSL
import Synchronization

/// TLS 1.3 and 1.2 for the client port. Safe on any thread; only new connections take its lock.
public final class ClientPortTLS: Sendable {
    /// For TLS 1.2, one suite for each kind of certificate, because swift-nio-ssl lets the client choose among several.
    /// Both have forward secrecy and authenticated encryption, and RFC 9325 recommends them.
    private static let cipherSuites = "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-RSA-AES128-GCM-SHA256"

    private let current: Mutex<(context: NIOSSLContext, key: CertifiedKey)>

    /// Starts with this certificate. Call it off the event loops.
    public init(_ key: CertifiedKey) throws(CertificateError) {
        let context = try ClientPortTLS.context(for: key)
        current = Mutex((context, key))
    }

    /// Shows another certificate to new connections; open ones continue. Call it off the event loops.
    public func use(_ key: CertifiedKey) throws(CertificateError) {
        let context = try ClientPortTLS.context(for: key)
        current.withLock { $0 = (context, key) }
    }

    /// What new connections get.
    public var certificate: CertifiedKey { current.withLock { $0.key } }

    /// The end of the certificate, in seconds since 1970.
    public var expiry: Int { certificate.expiry }

    /// The handlers for a new connection, in their order.
    func handlers() -> [any ChannelHandler] {
        let meter = TLSOverheadMeter()
        let engine = NIOSSLServerHandler(context: current.withLock { $0.context })
        return [PlainRequestHandler(), meter, engine, TLSOverheadMeter.Plaintext(of: meter), TLSCloseHandler()]
    }

    /// Whether a client's connection is encrypted.
    package static func secures(_ channel: any Channel) async -> Bool {
        do {
            try await channel.pipeline.containsHandler(type: NIOSSLServerHandler.self).get()
            return true
        } catch {
            return false
        }
    }

    private static func context(for key: CertifiedKey) throws(CertificateError) -> NIOSSLContext {
        try key.context { configuration in
            configuration.minimumTLSVersion = .tlsv12
            configuration.cipherSuites = cipherSuites
            configuration.applicationProtocols = ["http/1.1"]
            // The default list also has SHA-1.
            configuration.signingSignatureAlgorithms = [
                .ed25519, .ecdsaSecp256R1Sha256, .ecdsaSecp384R1Sha384, .ecdsaSecp521R1Sha512, .rsaPssRsaeSha256,
                .rsaPssRsaeSha384, .rsaPkcs1Sha256, .rsaPkcs1Sha384,
            ]
        }
    }
}
