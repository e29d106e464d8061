import COpenSSL
import Foundation

/// A private RSA key, used through libcrypto: swift-crypto has RSA only in a further large module.
struct RSAKey: Sendable {
    private let der: [UInt8]

    /// Parses a key in PEM; `nil` if it is invalid.
    init?(pem: String) {
        let text = pem.split(whereSeparator: \.isNewline).filter { !$0.hasPrefix("-") }.joined()
        der = Array(Data(base64Encoded: text) ?? Data())
        guard !der.isEmpty, !signature(of: [0]).isEmpty else { return nil }
    }

    /// The signature by PKCS #1 v1.5 with SHA-256; empty if the key is invalid.
    func signature(of message: [UInt8]) -> [UInt8] {
        let key = der.withUnsafeBufferPointer { bytes in
            var start = bytes.baseAddress
            return d2i_AutoPrivateKey(nil, &start, bytes.count)
        }
        let context = EVP_MD_CTX_new()
        defer {
            EVP_MD_CTX_free(context)
            EVP_PKEY_free(key)
        }
        guard let key, EVP_PKEY_get_base_id(key) == EVP_PKEY_RSA else { return [] }
        var length = Int(EVP_PKEY_get_size(key))
        var signature = [UInt8](repeating: 0, count: length)
        guard EVP_DigestSignInit(context, nil, EVP_sha256(), nil, key) == 1,
            EVP_DigestSign(context, &signature, &length, message, message.count) == 1
        else { return [] }
        return Array(signature.prefix(length))
    }
}
