import NIOCore
import NIOSSL
import RoostCore

/// A private key with its certificate, followed by any intermediate certificates.
public struct CertifiedKey: Sendable {
    private let leaf: NIOSSLCertificate
    private let intermediates: [NIOSSLCertificate]
    private let key: NIOSSLPrivateKey

    init(leaf: NIOSSLCertificate, key: NIOSSLPrivateKey) {
        self.leaf = leaf
        intermediates = []
        self.key = key
    }

    /// Parses the contents of two PEM files. The certificate must be valid at `now`, in seconds since 1970.
    public init(certificates: [UInt8], key: [UInt8], now: Int) throws(CertificateError) {
        let chain = NIOSSLCertificate.all(inPEM: certificates)
        guard let leaf = chain.first else { throw .noCertificate }
        guard leaf.notValidAfter >= now else { throw .expired }
        guard leaf.notValidBefore <= now else { throw .notYetValid }
        self.leaf = leaf
        intermediates = Array(chain.dropFirst())
        guard !key.isEmpty else { throw .noKey }
        do {
            self.key = try NIOSSLPrivateKey(bytes: key, format: .pem)
        } catch {
            throw .noKey
        }
    }

    /// The end of the certificate's validity, in seconds since 1970.
    public var expiry: Int { leaf.notValidAfter }

    /// Whether the certificate belongs to this node.
    public func names(_ node: NodeID) -> Bool { leaf.names(node) }

    /// Creates a context that presents this certificate. That takes milliseconds: never call it on an event loop.
    func context(_ configure: (inout TLSConfiguration) -> Void) throws(CertificateError) -> NIOSSLContext {
        var configuration = TLSConfiguration.makeServerConfiguration(
            certificateChain: ([leaf] + intermediates).map { .certificate($0) }, privateKey: .privateKey(key))
        // A node closes connections that are silent or in the way. It must not wait for their `close_notify`.
        configuration.shutdownTimeout = .zero
        configure(&configuration)
        do {
            return try NIOSSLContext(configuration: configuration)
        } catch {
            throw .keyDoesNotMatch
        }
    }
}

extension NIOSSLCertificate {
    /// The certificates of a PEM file; none if any is malformed.
    static func all(inPEM bytes: [UInt8]) -> [NIOSSLCertificate] {
        guard !bytes.isEmpty else { return [] }
        do {
            return try fromPEMBytes(bytes)
        } catch {
            return []
        }
    }

    func names(_ node: NodeID) -> Bool {
        _subjectAlternativeNames().contains { $0.nameType == .uri && $0.contents.elementsEqual(node.uri.utf8) }
    }
}

extension NodeID {
    /// The subject alternative name in the node's certificate (RFC 9562, section 4).
    public var uri: String { "urn:uuid:\(self)" }
}
