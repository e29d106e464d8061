import COpenSSL
import NIOSSL
import RoostCore

/// The certificate authority that every node derives from a cluster key. OpenSSL's libcrypto writes its certificates.
public struct ClusterAuthority: Sendable {
    /// How long a node's certificate lasts. Nodes renew theirs daily; the rest of the time allows for wrong clocks.
    public static let lifetimeSeconds = 30 * 86400
    /// The end of the year 9999, which means "no expiry" (RFC 5280, section 4.1.2.5).
    private static let never = 253_402_300_799

    private let master: MasterKey

    /// Creates the authority of a key.
    public init(_ key: MasterKey) {
        master = key
    }

    private var name: String { "Roost cluster key \(master.id)" }
    private var seed: [UInt8] { master.derive("roost ca 1") }

    /// The authority's own certificate. Ed25519 is deterministic, so every node gets the same bytes.
    var certificate: NIOSSLCertificate {
        withKey(seed) { key in
            sign(
                key, subject: name, serial: 1, expiry: ClusterAuthority.never,
                extensions: [(NID_basic_constraints, "critical,CA:TRUE,pathlen:0"), (NID_key_usage, "keyCertSign")])
        }
    }

    /// Issues a certificate for a new random key, which exists only in memory. `now` is in seconds since 1970.
    public func issue(to node: NodeID, now: Int) -> CertifiedKey {
        withKey((0..<32).map { _ in UInt8.random(in: 0...255) }) { key in
            let leaf = sign(
                key, subject: "\(node)", serial: .random(in: 2 ... .max),
                expiry: now + ClusterAuthority.lifetimeSeconds,
                extensions: [
                    (NID_basic_constraints, "critical,CA:FALSE"), (NID_ext_key_usage, "serverAuth,clientAuth"),
                    (NID_subject_alt_name, "URI:\(node.uri)"),
                ])
            let secret = convert({ i2d_PrivateKey(key, $0) }, to: { try NIOSSLPrivateKey(bytes: $0, format: .der) })
            return CertifiedKey(leaf: leaf, key: secret)
        }
    }

    // MARK: libcrypto

    private func sign(
        _ key: OpaquePointer, subject: String, serial: Int, expiry: Int, extensions: [(id: Int32, value: String)]
    ) -> NIOSSLCertificate {
        let certificate = X509_new()
        defer { X509_free(certificate) }
        check(X509_set_version(certificate, Int(X509_VERSION_3)) == 1)
        check(ASN1_INTEGER_set(X509_get_serialNumber(certificate), serial) == 1)
        // Valid since 1970, so that a node whose clock is behind accepts a new certificate.
        check(ASN1_TIME_set(X509_getm_notBefore(certificate), 0) != nil)
        check(ASN1_TIME_set(X509_getm_notAfter(certificate), expiry) != nil)
        check(X509_set_pubkey(certificate, key) == 1)
        for (field, text) in [(X509_get_subject_name(certificate), subject), (X509_get_issuer_name(certificate), name)]
        {
            check(X509_NAME_add_entry_by_NID(field, NID_commonName, V_ASN1_UTF8STRING, text, -1, -1, 0) == 1)
        }
        for (id, value) in extensions {
            let entry = X509V3_EXT_conf_nid(nil, nil, id, value)
            defer { X509_EXTENSION_free(entry) }
            check(entry != nil && X509_add_ext(certificate, entry, -1) == 1)
        }
        withKey(seed) { check(X509_sign(certificate, $0, nil) > 0) }
        return convert({ i2d_X509(certificate, $0) }, to: { try NIOSSLCertificate(bytes: $0, format: .der) })
    }

    private func withKey<Result>(_ seed: [UInt8], _ body: (OpaquePointer) -> Result) -> Result {
        guard let key = EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, nil, seed, seed.count) else {
            preconditionFailure("libcrypto cannot create an Ed25519 key")
        }
        defer { EVP_PKEY_free(key) }
        return body(key)
    }

    /// Passes an object from libcrypto to swift-nio-ssl, in DER.
    private func convert<Value>(
        _ encode: (UnsafeMutablePointer<UnsafeMutablePointer<UInt8>?>) -> Int32, to decode: ([UInt8]) throws -> Value
    ) -> Value {
        var bytes: UnsafeMutablePointer<UInt8>?
        let count = Int(encode(&bytes))
        check(count > 0)
        defer { CRYPTO_clear_free(bytes, count, nil, 0) }
        do {
            return try decode(Array(UnsafeBufferPointer(start: bytes, count: count)))
        } catch {
            preconditionFailure("swift-nio-ssl cannot read what libcrypto has written: \(error)")
        }
    }

    /// These calls fail only without memory.
    private func check(_ isDone: Bool) {
        precondition(isDone, "libcrypto cannot write a certificate")
    }
}
