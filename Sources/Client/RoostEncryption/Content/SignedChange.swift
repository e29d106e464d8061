import Foundation
import RoostCore

/// The body of a request that adds people to a group, or opens its link.
public struct SignedChange: Equatable, Sendable, Encodable {
    /// The people to add.
    public let members: [UserName]
    /// The version that the change creates.
    public let version: UInt32
    /// Covers the list after the change.
    public let signature: [UInt8]
    /// A signature for each of ``members``, in case the person must be asked first.
    public let invitations: [[UInt8]]

    private enum Field: CodingKey {
        case members, version, signature, invitations
    }

    /// Writes the fields of the client protocol.
    public func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: Field.self)
        try fields.encode(String(version), forKey: .version)
        try fields.encode(Data(signature), forKey: .signature)
        guard !members.isEmpty else { return }
        try fields.encode(members.map(\.text), forKey: .members)
        try fields.encode(invitations.map { Data($0) }, forKey: .invitations)
    }
}
