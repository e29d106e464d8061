import Hummingbird
import RoostCore

/// A group as one of its members sees it.
struct GroupAnswer: ResponseEncodable {
    struct Member: Encodable {
        let user: String
        let admin: Bool
        /// The number of the stream that delivers the group's messages to this member, decimal.
        let since: String
    }

    struct Writers: Encodable {
        let admins: [String]
        let sinceMs: UInt64
    }

    let group: String
    let name: String
    /// The id of the picture, or empty.
    let avatar: String
    /// The version of the member list, decimal.
    let version: String
    /// Whether messages sent from now on are ordered after the last change.
    let inForce: Bool
    let hasLink: Bool
    let members: [Member]
    /// The people whom this request invited instead of adding.
    let invited: [String]?
    /// Only in the answers to `GET`, `PATCH` and `join`, like `writers`.
    let description: String?
    let writers: Writers?

    init(_ standing: GroupAccess.Standing, settings: GroupSettings? = nil) {
        let group = standing.group
        description = settings?.description
        writers = settings?.writers(in: group)
        self.group = standing.address.text
        name = group.name.text
        avatar = group.avatar.text
        version = String(group.version)
        inForce = standing.isInEffect
        hasLink = !group.invitationHash.isEmpty
        members = group.presentMembers.map {
            Member(user: $0.address.text, admin: $0.isAdmin, since: String($0.since))
        }
        invited = standing.invited.isEmpty ? nil : standing.invited.map(\.text)
    }
}

/// A user's groups.
struct GroupListAnswer: ResponseEncodable {
    struct Entry: Encodable {
        let group: String
        let name: String
        let avatar: String
        let admin: Bool
        let members: Int
        let writers: GroupAnswer.Writers?
    }

    let groups: [Entry]
    /// The groups that could not be read. Only a partial list has this.
    let unreachable: [String]?
}

/// What the holder of a link learns before joining.
struct GroupPreviewAnswer: ResponseEncodable {
    let name: String
    let members: Int
    let description: String
}

/// A link to a group: anybody with the secret can join.
struct GroupLinkAnswer: ResponseEncodable {
    let group: String
    let secret: String
}
