import Foundation
import RoostCore

/// A person for whom the provider vouches.
public struct SignOnPerson: Sendable {
    /// A hash of issuer and subject. Names and e-mail addresses can pass to other people, so they identify nobody.
    let key: String
    /// A proposal for the user name. It may be empty or taken.
    let name: String

    /// Creates a person. `name` is any text, such as an e-mail address.
    public init(issuer: String, subject: String, name: String) {
        key = Base64URL.encode(SHA256.hash(Array("\(issuer.utf8.count) \(issuer) \(subject)".utf8)))
        let local = String(decoding: name.utf8.prefix(256).prefix { $0 != UInt8(ascii: "@") }, as: UTF8.self)
        let words = local.decomposedStringWithCompatibilityMapping.lowercased().split(separator: " ")
        let allowed = words.joined(separator: ".").unicodeScalars.filter { UserName("a\($0)") != nil }
        self.name = String(String(allowed).prefix(UserName.lengthMax))
    }
}
