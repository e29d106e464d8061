import Foundation
import RoostCore

/// A person for whom the provider vouches.
public struct SignOnPerson: Codable, Sendable {
    /// A hash of issuer and subject. Names and e-mail addresses can pass to other people, so they identify nobody.
    let key: String
    /// A proposal for the user name. It may be empty or taken.
    let name: String
    /// These three are only shown to operators.
    let issuer: String
    let subject: String
    let email: String?
    /// A hash of the browser's session at the provider.
    let session: String?

    /// Creates a person. `name` is any text, such as an e-mail address.
    public init(issuer: String, subject: String, name: String, email: String?, session: String?) {
        key = Self.hash(subject, at: issuer)
        (self.issuer, self.subject, self.email) = (Self.shown(issuer), Self.shown(subject), email.map(Self.shown))
        self.session = session.map { Self.hash($0, at: issuer) }
        let local = String(decoding: name.utf8.prefix(256).prefix { $0 != UInt8(ascii: "@") }, as: UTF8.self)
        let words = local.decomposedStringWithCompatibilityMapping.lowercased().split(separator: " ")
        let allowed = words.joined(separator: ".").unicodeScalars.filter { UserName("a\($0)") != nil }
        self.name = String(String(allowed).prefix(UserName.lengthMax))
    }

    fileprivate static func hash(_ id: String, at issuer: String) -> String {
        Base64URL.encode(SHA256.hash(Array("\(issuer.utf8.count) \(issuer) \(id)".utf8)))
    }

    private static func shown(_ text: String) -> String {
        String(String(decoding: text.utf8.prefix(255), as: UTF8.self).unicodeScalars.filter { ShownText.allows($0) })
    }
}

/// The provider's order to end logins, with the hashes of ``SignOnPerson``.
public struct SignOnLogout: Sendable {
    let person: String?
    /// `nil` for all sessions of the person.
    let session: String?
    let id: String

    /// Creates an order.
    public init(issuer: String, subject: String?, session: String?, id: String) {
        person = subject.map { SignOnPerson.hash($0, at: issuer) }
        self.session = session.map { SignOnPerson.hash($0, at: issuer) }
        self.id = SignOnPerson.hash(id, at: issuer)
    }

    func ends(session other: String?) -> Bool { session == nil || session == other }
}
