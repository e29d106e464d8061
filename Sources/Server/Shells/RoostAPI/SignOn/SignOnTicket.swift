import Foundation
import RoostCore

/// The proof of a recent login at the provider. Clients send it in place of a password.
struct SignOnTicket: Sendable {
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
    init?(_ text: String) {
        let parts = text.utf8.dropFirst(Self.prefix.utf8.count)
        guard text.utf8.starts(with: Self.prefix.utf8), parts.count == 2 * Self.partLength else { return nil }
        person = String(decoding: parts.prefix(Self.partLength), as: UTF8.self)
        self.text = text
    }

    /// The cluster stores only this.
    var hash: Data { Data(SHA256.hash(Array(text.utf8))) }
}
