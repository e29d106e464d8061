import NIOCore
import NIOEmbedded
import NIOSSL
import RoostCore
import Synchronization

/// Mutual TLS 1.3 for all connections between this node and others. Safe on any thread; messages never take its lock.
public final class PeerTLS: Sendable {
    /// A node's certificate, and the authorities that it trusts. Create it off the event loops.
    public struct Credentials: Sendable {
        fileprivate let context: NIOSSLContext
        fileprivate let authorities: [NIOSSLCertificate]
        fileprivate let expiry: Int

        /// Trusts the authorities of all cluster keys.
        public init(_ own: CertifiedKey, trusting keyring: Keyring) throws(CertificateError) {
            try self.init(own, authorities: keyring.keys.map { ClusterAuthority($0).certificate })
        }

        /// Trusts the authorities in a PEM file.
        public init(_ own: CertifiedKey, trustingPEM bytes: [UInt8]) throws(CertificateError) {
            try self.init(own, authorities: NIOSSLCertificate.all(inPEM: bytes))
            // Open links continue, so a useless certificate would show only when another node restarts.
            do {
                try shakeHandsWithItself()
            } catch {
                throw .refusedByPeers
            }
        }

        private func shakeHandsWithItself() throws {
            let client = EmbeddedChannel(handler: try NIOSSLClientHandler(context: context, serverHostname: nil))
            let server = EmbeddedChannel(handler: NIOSSLServerHandler(context: context))
            defer {
                for end in [client, server] {
                    end.close(promise: nil)
                    end.embeddedEventLoop.run()
                }
            }
            for end in [client, server] { end.connect(to: try SocketAddress(ipAddress: "::1", port: 1), promise: nil) }
            for (sender, receiver) in [(client, server), (server, client), (client, server)] {
                while let bytes = try sender.readOutbound(as: ByteBuffer.self) { try receiver.writeInbound(bytes) }
            }
        }

        private init(_ own: CertifiedKey, authorities: [NIOSSLCertificate]) throws(CertificateError) {
            guard !authorities.isEmpty else { throw .noAuthority }
            self.authorities = authorities
            expiry = own.expiry
            context = try own.context { configuration in
                configuration.minimumTLSVersion = .tlsv13
                configuration.trustRoots = .certificates(authorities)
                // Both sides demand a certificate. It names a node and not a host: `PeerTLSHandler` compares that.
                configuration.certificateVerification = .noHostnameVerification
                configuration.verifySignatureAlgorithms = [
                    .ed25519, .ecdsaSecp256R1Sha256, .ecdsaSecp384R1Sha384, .ecdsaSecp521R1Sha512, .rsaPssRsaeSha256,
                ]
            }
        }
    }

    /// This node's end of a connection.
    enum Side {
        case accepting
        /// Dials this node; `nil` for whichever node is at the address.
        case dialling(NodeID?)
    }

    private let credentials: Mutex<Credentials>
    /// The longest time between two checks that an open connection is still trusted.
    let reviewInterval: TimeAmount

    /// Starts with these credentials. Tests shorten `reviewInterval`.
    public init(_ credentials: Credentials, reviewInterval: TimeAmount = .seconds(10)) {
        self.credentials = Mutex(credentials)
        self.reviewInterval = reviewInterval
    }

    /// Uses other credentials for new connections. If an authority is no longer trusted, the open connections end one
    /// by one within the review interval, and their links connect again.
    public func use(_ new: Credentials) {
        credentials.withLock { $0 = new }
    }

    /// The end of this node's certificate, in seconds since 1970.
    public var expiry: Int { credentials.withLock { $0.expiry } }

    func trusts(all authorities: [NIOSSLCertificate]) -> Bool {
        authorities.allSatisfy(credentials.withLock { $0.authorities }.contains)
    }

    /// Adds TLS to the end of a pipeline. `refused` receives the peer's address, and why the handshake has failed.
    func secure(_ channel: any Channel, _ side: Side, refused: @escaping (String, String) -> Void) throws {
        let current = credentials.withLock { $0 }
        let engine: NIOSSLHandler =
            switch side {
            case .accepting: NIOSSLServerHandler(context: current.context)
            case .dialling: try NIOSSLClientHandler(context: current.context, serverHostname: nil)
            }
        try channel.pipeline.syncOperations.addHandlers(
            engine, PeerTLSHandler(self, engine: engine, side: side, authorities: current.authorities, refused: refused)
        )
    }
}
