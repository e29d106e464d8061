import Foundation
import RoostCore

/// A contact with an identity: one whose safety number the person has compared, or one that the server has lost.
public struct VerifiedPerson: Hashable, Sendable, Codable {
    /// The contact.
    public let user: UserName
    /// The identity, 32 bytes.
    public let identity: [UInt8]

    private struct Fields: Codable {
        let user: String
        let identity: Data
    }

    init(user: UserName, identity: [UInt8]) {
        self.user = user
        self.identity = identity
    }

    /// Reads an entry of `people`.
    public init(from decoder: any Decoder) throws {
        let fields = try Fields(from: decoder)
        guard let user = UserName(fields.user), fields.identity.count == 32 else {
            throw Refused(.format, "this is no user with an identity")
        }
        self.init(user: user, identity: Array(fields.identity))
    }

    /// Writes an entry of `people`.
    public func encode(to encoder: any Encoder) throws {
        try Fields(user: user.text, identity: Data(identity)).encode(to: encoder)
    }
}

extension [VerifiedPerson] {
    /// Lists that each fit into one message.
    var inParts: [[VerifiedPerson]] {
        stride(from: 0, to: count, by: Content.listMax).map { Array(self[$0...].prefix(Content.listMax)) }
    }
}
