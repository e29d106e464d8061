import Foundation
import RoostCore

/// A `GROUP_EVENT`, as far as it concerns the member list.
public struct GroupNews: Equatable, Sendable {
    /// The events that change more than the version.
    enum Kind: String {
        case created, added, joined, removed, left, linkMade, linkRevoked, dissolved, restored
    }

    /// The group.
    public let group: Address
    /// The version of the list after the change.
    public let version: UInt32
    /// The bytes that arrived.
    let body: [UInt8]
    let kind: Kind?
    let author: UserName
    private let members: [UserName]
    let signature: GroupSignature?
    /// The list after the change, for those whom it adds, or after a restore.
    let list: MembersAnswer?
    /// After a restore: the version in the backup.
    let savedVersion: UInt32?

    /// Whether the server was restored from a backup. No member has changed anything.
    public var isRestore: Bool { kind == .restored }

    private struct Fields: Decodable {
        let version: UInt32
        let event: String
        let by: String
        let members: [String]?
        let device: String?
        let signature: Data?
        let invitedAt: UInt32?
        let list: [String]?
        let hasLink: Bool?
        let savedVersion: UInt32?
    }

    /// Reads the body of a `GROUP_EVENT`. Pass on every event, because each one raises the version.
    public init(event body: [UInt8], in group: Address) throws(Refused) {
        let fields: Fields
        do {
            fields = try JSONDecoder().decode(Fields.self, from: Data(body))
        } catch {
            throw Refused(.format, "this is not the event of a group")
        }
        guard group.isGroup, let author = UserName(fields.by) else {
            throw Refused(.format, "the event has no group or no author")
        }
        self.group = group
        self.body = body
        self.author = author
        version = fields.version
        savedVersion = fields.savedVersion
        kind = Kind(rawValue: fields.event)
        members = try MembersAnswer.users(fields.members ?? [])
        signature = DeviceID(fields.device ?? "").flatMap {
            GroupSignature(
                Array(fields.signature ?? Data()), device: $0, version: fields.invitedAt ?? fields.version,
                isInvitation: fields.invitedAt != nil)
        }
        let all = try MembersAnswer.users(fields.list ?? [])
        let isLinkOpen = fields.hasLink == true
        list = all.isEmpty ? nil : MembersAnswer(group: group, version: version, isLinkOpen: isLinkOpen, members: all)
    }

    /// What the event does to the list of a member.
    func change(for own: UserName) -> MemberList.Change {
        var change = MemberList.Change(version: version)
        switch kind {
        case .added: change.added = members
        case .joined: change.added = [author]
        case .removed: change.removed = members
        case .left: change.removed = [author]
        case .dissolved: change.removed = [own]
        case .linkMade: change.isLinkOpen = true
        case .linkRevoked: change.isLinkOpen = false
        case .created, .restored, nil: break
        }
        if let signature, signature.isInvitation { change.invitedAt = signature.version }
        return change
    }

    func signer(_ keys: KeyStore) -> MemberList.Signer? {
        signature.map { MemberList.Signer(chain: keys[author].chain, device: $0.device, signature: $0.bytes) }
    }

    /// Whether a membership of this person begins with the event.
    func admits(_ user: UserName) -> Bool {
        kind == .created ? author == user : change(for: user).added.contains(user)
    }
}
