import Foundation
import RoostCore

/// The proof of a recent login at the provider or the app. Clients send it in place of a password.
package struct SignOnTicket: Sendable {
    static let secretBytes = 32
    /// The length of 32 bytes in base64url.
    private static let partLength = 43

    /// Who has vouched. The raw value begins the text, so the stored hash covers it.
    enum Source: String, CaseIterable, Sendable {
        case provider = "roost-sign-on."
        case app = "roost-app-login."
    }

    let source: Source
    /// The `SignOnPerson.key`.
    let person: String
    let text: String

    init(from source: Source, person: String, secret: [UInt8]) {
        (self.source, self.person) = (source, person)
        text = source.rawValue + person + Base64URL.encode(secret)
    }

    /// Returns `nil` for any other text, such as a password.
    package init?(_ text: String) {
        guard let source = Source.allCases.first(where: { text.utf8.starts(with: $0.rawValue.utf8) }) else {
            return nil
        }
        let parts = text.utf8.dropFirst(source.rawValue.utf8.count)
        guard parts.count == 2 * Self.partLength else { return nil }
        self.source = source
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
    var source: SignOnTicket.Source = .provider
}
