import Crypto
import Foundation
import RoostCore

/// The claims of a JSON Web Token (RFC 7519), with which a node identifies itself to a push service.
struct WebToken: Encodable {
    var iss: String?
    var sub: String?
    var aud: String?
    var scope: String?
    var iat: UInt64?
    var exp: UInt64?

    func signed(header: [String: String], by sign: ([UInt8]) throws -> [UInt8]) throws -> String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        let text = try Base64URL.encode(encoder.encode(header)) + "." + Base64URL.encode(encoder.encode(self))
        return try text + "." + Base64URL.encode(sign(Array(text.utf8)))
    }

    /// Signs with ES256, whose signature has 64 plain bytes and is not DER.
    func signed(with key: P256.Signing.PrivateKey, keyID: String? = nil) throws -> String {
        var header = ["alg": "ES256", "typ": "JWT"]
        header["kid"] = keyID
        return try signed(header: header) { Array(try key.signature(for: $0).rawRepresentation) }
    }
}
