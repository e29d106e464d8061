import Foundation
import RoostCore

/// The signatures of a request that lets people into a group.
struct ChangeSignatures: Sendable {
    /// The fields of the request. An unsigned one has none of them.
    struct Fields: Decodable {
        var version: String?
        var signature: Data?
        var invitations: [Data]?
    }

    /// Covers the list with all the people of the request.
    let list: GroupSignature
    private(set) var invitations: [UserName: GroupSignature] = [:]

    /// `nil` if the request is unsigned.
    init?(_ fields: Fields, adding users: [UserName], by device: DeviceID) throws(Denial) {
        guard fields.version != nil || fields.signature != nil || fields.invitations != nil else { return nil }
        guard let version = fields.version.flatMap({ UInt32($0) }) else {
            throw .badRequest("a signed change needs the next version of the member list, as a decimal string")
        }
        func signature(_ bytes: Data?, isInvitation: Bool) throws(Denial) -> GroupSignature {
            let read = GroupSignature(
                Array(bytes ?? Data()), device: device, version: version, isInvitation: isInvitation)
            guard let read else { throw .badRequest("a signature has \(GroupSignature.byteCount) bytes") }
            return read
        }
        list = try signature(fields.signature, isInvitation: false)
        let signed = fields.invitations ?? []
        guard signed.count == users.count else { throw .badRequest("invitations needs one signature for each member") }
        for (user, bytes) in zip(users, signed) { invitations[user] = try signature(bytes, isInvitation: true) }
    }
}
