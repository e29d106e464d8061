import RoostCore
import RoostEncryption

/// The changes of a member list that a restore of the server has undone.
struct GroupRepair: Codable, Equatable, Sendable {
    /// The version of the restored list.
    let version: UInt32
    /// The list that this device had agreed to.
    let members: [String]
    let isLinkOpen: Bool
    let returned: [String]
    let missing: [String]

    init(from known: MembersAnswer, to restored: MembersAnswer) {
        version = restored.version
        members = known.members.map(\.text)
        isLinkOpen = known.isLinkOpen
        returned = Set(restored.members).subtracting(known.members).sorted().map(\.text)
        missing = Set(known.members).subtracting(restored.members).sorted().map(\.text)
    }

    /// Whether a list lets in nobody whom the agreed one kept out, or of whom a member has warned.
    func allows(_ list: MemberList) -> Bool {
        Set(list.members.map(\.text)).isSubset(of: members) && (isLinkOpen || !list.isLinkOpen)
            && list.returned.isEmpty
    }
}

extension History {
    private static let repairsName = "groupRepairs"

    /// The repairs that are not finished, by group.
    func groupRepairs() throws -> [String: GroupRepair] {
        try value([String: GroupRepair].self, named: History.repairsName) ?? [:]
    }

    func setRepair(_ repair: GroupRepair?, of group: String) throws {
        var repairs = try groupRepairs()
        repairs[group] = repair
        try setValue(repairs, named: History.repairsName)
    }

    func note(_ note: Message.Note, of users: [UserName], in group: Address) throws {
        for user in users { try addLine(.unknown, note: note, in: group.text, by: user.text) }
    }

    /// Keeps a repair, and shows whom it concerns.
    func receive(_ repair: GroupRepair, in group: String) throws {
        try setRepair(repair, of: group)
        for user in repair.returned { try addLine(.unknown, note: .memberReturned, in: group, by: user) }
        for user in repair.missing { try addLine(.unknown, note: .memberMissing, in: group, by: user) }
    }
}
