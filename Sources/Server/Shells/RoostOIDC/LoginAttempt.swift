import RoostCore

/// One visit to the provider. All its values derive from a secret that the browser keeps. So nodes store nothing, any
/// node can finish it, and its code is useless in another browser.
public struct LoginAttempt: Sendable {
    private let secret: [UInt8]
    /// Whether the provider must authenticate the person again, even if it remembers the browser.
    let isFresh: Bool

    /// Creates the attempt of a browser's random secret.
    public init(secret: [UInt8], isFresh: Bool) {
        self.secret = secret
        self.isFresh = isFresh
    }

    var state: String { derive("state") }
    package var nonce: String { derive("nonce") }
    /// 43 characters, as RFC 7636 section 4.1 recommends.
    var verifier: String { derive("verifier") }
    var challenge: String { Base64URL.encode(SHA256.hash(Array(verifier.utf8))) }

    private func derive(_ label: String) -> String {
        Base64URL.encode(SHA256.hash(Array("Roost 1 sign-on \(label) \(isFresh) ".utf8) + secret))
    }
}
