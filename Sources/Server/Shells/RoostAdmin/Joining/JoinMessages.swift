import Crypto
import Foundation

/// Why a host cannot join.
public struct JoinRefusal: Error, Codable, Sendable, CustomStringConvertible {
    /// What happened, and what to do.
    public let description: String
    /// Whether the same request may succeed later.
    public var isTemporary = false
}

/// A new host's request. The token seals it.
struct JoinRequest: Codable, Sendable {
    enum Step: String, Codable, Sendable {
        /// Use the token up, and get the cluster's keys and settings.
        case claim
        /// Make the host's waiting node a member.
        case enter
    }

    let step: Step
    /// The host's public X25519 key.
    let host: Data
    let name: String
    let replaces: Bool

    func sealed(with token: JoinToken) throws -> Data {
        try token.id + ChaChaPoly.seal(JSONEncoder().encode(self), using: token.key(for: "request")).combined
    }

    /// `nil` if the sender does not have the token.
    static func open(_ sealed: Data, with token: JoinToken) -> JoinRequest? {
        do {
            let box = try ChaChaPoly.SealedBox(combined: Data(sealed.dropFirst(JoinToken.idBytes)))
            return try JSONDecoder().decode(
                JoinRequest.self, from: ChaChaPoly.open(box, using: token.key(for: "request")))
        } catch {
            return nil
        }
    }
}

/// A member's answer, sealed with HPKE in PSK mode (RFC 9180) and bound to the request's bytes.
///
/// The token proves the member. Only the host's key opens the answer, so a token that leaks later opens no recording.
struct JoinAnswer: Codable, Sendable {
    var grant: JoinGrant?
    var refusal: JoinRefusal?

    private static let encapsulatedKeyBytes = 32

    func sealed(for host: Data, with token: JoinToken, request: Data) throws -> Data {
        var sender = try HPKE.Sender(
            recipientKey: Curve25519.KeyAgreement.PublicKey(rawRepresentation: host),
            ciphersuite: .Curve25519_SHA256_ChachaPoly, info: request, presharedKey: token.key(for: "answer"),
            presharedKeyIdentifier: token.id)
        let text: Data = try sender.seal(JSONEncoder().encode(self))
        return sender.encapsulatedKey + text
    }

    /// `nil` if the sender does not have the token.
    static func open(
        _ sealed: Data, as host: Curve25519.KeyAgreement.PrivateKey, with token: JoinToken, request: Data
    ) -> JoinAnswer? {
        guard sealed.count > encapsulatedKeyBytes + 16 else { return nil }
        do {
            var recipient = try HPKE.Recipient(
                privateKey: host, ciphersuite: .Curve25519_SHA256_ChachaPoly, info: request,
                encapsulatedKey: Data(sealed.prefix(encapsulatedKeyBytes)), presharedKey: token.key(for: "answer"),
                presharedKeyIdentifier: token.id)
            let text: Data = try recipient.open(Data(sealed.dropFirst(encapsulatedKeyBytes)))
            return try JSONDecoder().decode(JoinAnswer.self, from: text)
        } catch {
            return nil
        }
    }
}
