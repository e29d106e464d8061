import Foundation
import RoostCore

/// The proof of a recent login at the provider. Clients send it in place of a password.
package struct SignOnTicket: Sendable {
    static let secretBytes = 32
    private static let prefix = "roost-sign-on."
    /// The length of 32 bytes in base64url.
    private static let partLength = 43

    /// The `SignOnPerson.key`.
    let person: String
    let text: String

    init(person: String, secret: [UInt8]) {
        self.person = person
        text = Self.prefix + person + Base64URL.encode(secret)
    }

    /// Returns `nil` for any other text, such as a password.
    package init?(_ text: String) {
        let parts = text.utf8.dropFirst(Self.prefix.utf8.count)
        guard text.utf8.starts(with: Self.prefix.utf8), parts.count == 2 * Self.partLength else { return nil }
        person = String(decoding: parts.prefix(Self.partLength), as: UTF8.self)
        self.text = text
    }

    /// The cluster stores only this.
    var hash: Data { Data(SHA256.hash(Array(text.utf8))) }

    /// A ticket's record stays after a deletion, or without any account. So only the ticket opens its personal data.
    func seal(_ details: SignOnPerson) throws -> Data {
        Data(AESGCM.seal(Array(try JSONEncoder().encode(details)), key: key, nonce: Self.nonce))
    }

    package func open(_ sealed: Data?) throws(Denial) -> SignOnPerson? {
        guard let sealed, let plain = AESGCM.open(Array(sealed), key: key, nonce: Self.nonce) else { return nil }
        return try coded(JSONDecoder().decode(SignOnPerson.self, from: Data(plain)))
    }

    /// Each key seals once.
    private static let nonce: [UInt8] = Array(repeating: 0, count: AESGCM.nonceBytes)
    private var key: [UInt8] { SHA256.hash(Array("Roost 1 sign-on details \(text)".utf8)) }
}

/// What a valid ticket says.
struct SignOnVisit: Sendable {
    /// The `SignOnPerson.key`.
    let key: String
    /// `nil` if a node of release 0.7 has written the record.
    let person: SignOnPerson?
    /// When the provider has vouched, in seconds since 1970.
    let time: Int
    /// The person's tie, which may have ended.
    var tie: SignOnIdentity.Tie?
}
