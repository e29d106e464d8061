import RoostCore

/// The member list of a group, as the nodes show it.
public struct MembersAnswer: Equatable, Sendable {
    /// The group.
    public let group: Address
    /// The number of the last change.
    public let version: UInt32
    /// Whether people can join by a link.
    public let isLinkOpen: Bool
    /// All members.
    public let members: [UserName]

    /// Creates an answer.
    public init(group: Address, version: UInt32, isLinkOpen: Bool, members: [UserName]) {
        self.group = group
        self.version = version
        self.isLinkOpen = isLinkOpen
        self.members = members
    }

    var hash: [UInt8] { MemberList.hash(group, version: version, isLinkOpen: isLinkOpen, members: members) }

    static func users(_ names: [String]) throws(Refused) -> [UserName] {
        let users = names.prefix(Limits.groupMembersMax).compactMap { UserName($0) }
        guard users.count == names.count else { throw Refused(.format, "these are not the members of a group") }
        return users
    }
}

extension MembersAnswer: Decodable {
    private struct Fields: Decodable {
        struct Member: Decodable {
            let user: String
        }

        let group: String
        let version: String
        let hasLink: Bool
        let members: [Member]
    }

    /// Reads the answer to `GET /v1/groups/{group}`.
    public init(from decoder: any Decoder) throws {
        let fields = try Fields(from: decoder)
        guard let group = Address(fields.group), let version = UInt32(fields.version) else {
            throw Refused(.format, "the answer has no group or no version")
        }
        let members = try MembersAnswer.users(fields.members.map(\.user))
        self.init(group: group, version: version, isLinkOpen: fields.hasLink, members: members)
    }
}
