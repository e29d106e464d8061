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

    /// Parses the contents of two PEM files, which may be the same. The certificates may have any order.
    public init(certificates: [UInt8], key: [UInt8]) throws(CertificateError) {
        let found: [NIOSSLCertificate] = try PEMFile(certificates).certificates()
        guard !found.isEmpty else { throw .noCertificate }
        let secret: NIOSSLPrivateKey = try PEMFile(key).key()
        let chain: [NIOSSLCertificate] = CertificateChain.sorted(found, for: secret)
        leaf = chain[0]
        intermediates = Array(chain.dropFirst())
        self.key = secret
    }

    /// Parses the contents of two PEM files. The certificate must be valid at `now`, in seconds since 1970.
    public init(certificates: [UInt8], key: [UInt8], now: Int) throws(CertificateError) {
        try self.init(certificates: certificates, key: key)
        guard expiry >= now else { throw .expired }
        guard start <= now else { throw .notYetValid }
    }

    /// The host names in the certificate, in lower case.
    public var domains: [String] {
        leaf._subjectAlternativeNames().filter { $0.nameType == .dnsName }.map {
            String(decoding: $0.contents, as: UTF8.self).lowercased()
        }
    }

    /// The serial number, as OpenSSL prints it.
    public var serial: String {
        hexadecimal(leaf.serialNumber).uppercased()
    }

    /// The start of the certificate's validity, in seconds since 1970.
    public var start: Int { leaf.notValidBefore }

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
        do {
            return try PEMFile(bytes).certificates()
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
