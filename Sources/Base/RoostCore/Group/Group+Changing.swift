/// Changes of a group and who is allowed to make them.
extension Group {
    /// A requested change.
    public enum Edit: Equatable, Sendable {
        /// Rename the group.
        case rename(GroupName)
        /// Show another picture, or none.
        case setAvatar(AvatarID)
        /// Add members.
        case add([Address])
        /// Remove members.
        case remove([Address])
        /// Tell the members that somebody's invitations have ended. Its event is that of a removal, after which clients
        /// take no older invitation.
        case uninvite(Address)
        /// Leave the group.
        case leave
        /// Make a member an admin.
        case promote(Address)
        /// Make an admin an ordinary member.
        case demote(Address)
        /// Make another member an admin instead of the author.
        case handOver(to: Address)
        /// Create an invite link whose secret has this SHA-256. It replaces the previous link.
        case makeLink(hash: [UInt8])
        /// Revoke the invite link.
        case revokeLink
        /// Join with a secret that has this SHA-256.
        case join(hash: [UInt8])
        /// Dissolve the group.
        case dissolve
        /// An operator makes a member an admin.
        case promoteByOperator(Address)
        /// An operator dissolves the group.
        case dissolveByOperator

        /// No such edit may let anybody in.
        fileprivate var isByOperator: Bool {
            switch self {
            case .promoteByOperator, .dissolveByOperator: true
            default: false
            }
        }
    }

    /// Why a change is refused. The raw value is part of the register protocol.
    public enum Refusal: UInt8, Error, Equatable, Sendable, CaseIterable {
        /// The group does not exist or was dissolved.
        case unknown = 1
        /// The author is not in the group.
        case notAMember = 2
        /// Only admins can make this change.
        case notAnAdmin = 3
        /// The group would have no admin: hand over first, or dissolve the group.
        case lastAdmin = 4
        /// The user is already a member or an admin.
        case alreadyIn = 5
        /// The group has reached its maximum size.
        case full = 6
        /// Too many changes are not in order yet: retry in a moment.
        case busy = 7
        /// The invite link is wrong or was revoked.
        case badLink = 8
        /// The user is not a member or not an admin.
        case notIn = 9
        /// The change names no user, one user twice, or too many users.
        case badRequest = 10
        /// A group with this number already exists.
        case exists = 11
        /// The stored group is damaged.
        case unreadable = 12
        /// The change is signed for another version than the next one.
        case changedMeanwhile = 13
    }

    /// Creates a group. Its author becomes the first member and the admin.
    public static func create(
        by author: Address, name: GroupName, with others: [Address], id: UInt64, at: WallTime
    ) -> Result<Group, Refusal> {
        var group = Group(name: name)
        guard author.kind == .user, areUsers(others + [author], atMost: Limits.groupMembersMax) else {
            return .failure(.badRequest)
        }
        group.version = 1
        group.members = [Member(address: author, isAdmin: true, since: 1)]
        group.members += others.map { Member(address: $0, isAdmin: false, since: 1) }
        group.events = [
            GroupEvent(version: 1, id: id, kind: .created, author: author, name: name, at: at)
        ]
        group.note(id)
        return .success(group)
    }

    /// Applies a change or throws the reason why not. A repeated change is ignored. Afterwards the group has at most
    /// `membersMax` members, or as many as before.
    public mutating func make(
        _ edit: Edit, by author: Address, id: UInt64, at: WallTime,
        membersMax: Int = Limits.groupMembersMax, signature: GroupSignature? = nil
    ) throws(Refusal) {
        guard !recentChanges.contains(where: { $0.id == id }) else { return }
        guard !isDissolved else { throw .unknown }
        let isJoin = if case .join = edit { true } else { false }
        guard isJoin || edit.isByOperator || contains(author) else { throw .notAMember }
        guard events.count < Limits.groupChangesPendingMax else { throw .busy }
        // No honest group has that many versions.
        guard version < .highest else { throw .unreadable }
        var changed = self
        changed.version = changed.version.next
        var event = try changed.apply(edit, by: author)
        // A group that is too large, from times with a higher limit, can still lose members.
        guard changed.count <= max(count, membersMax) else { throw .full }
        if let signature {
            guard signature.isInvitation || signature.version == changed.version.rawValue else {
                throw .changedMeanwhile
            }
            // An invitation ends with its author's membership, so also at the event `restored`.
            guard member(author)?.since.rawValue ?? 0 <= signature.version else { throw .notAnAdmin }
            (event.signature, event.hasLink) = (signature, !changed.invitationHash.isEmpty)
        }
        event.id = id
        event.at = at
        changed.events.append(event)
        changed.note(id)
        self = changed
    }

    private mutating func apply(_ edit: Edit, by author: Address) throws(Refusal) -> GroupEvent {
        var event = GroupEvent(version: version, id: 0, kind: .renamed, author: author, at: 0)
        switch edit {
        case .rename(let name):
            try checkAdmin(author)
            self.name = name
            event.name = name
        case .setAvatar(let avatar):
            try checkAdmin(author)
            self.avatar = avatar
            (event.kind, event.avatar) = (.avatarChanged, avatar)
        case .add(let users):
            try checkAdmin(author)
            guard Group.areUsers(users, atMost: Limits.groupMembersAtOnce) else { throw .badRequest }
            for user in users { try addMember(user) }
            (event.kind, event.members) = (.added, users)
        case .remove(let users):
            try checkAdmin(author)
            guard Group.areUsers(users, atMost: Limits.groupMembersAtOnce) else { throw .badRequest }
            for user in users { try end(user) }
            (event.kind, event.members) = (.removed, users)
        case .uninvite(let user):
            try checkAdmin(author)
            guard user.kind == .user else { throw .badRequest }
            guard !contains(user) else { throw .alreadyIn }
            (event.kind, event.members) = (.removed, [user])
        case .leave:
            try end(author)
            event.kind = .left
        case .promote(let user), .promoteByOperator(let user):
            if !edit.isByOperator { try checkAdmin(author) }
            try setAdmin(user, true)
            (event.kind, event.members) = (.promoted, [user])
        case .demote(let user):
            try checkAdmin(author)
            try setAdmin(user, false)
            (event.kind, event.members) = (.demoted, [user])
        case .handOver(let user):
            try checkAdmin(author)
            try setAdmin(user, true)
            try setAdmin(author, false)
            (event.kind, event.members) = (.handedOver, [user])
        case .makeLink(let hash):
            try checkAdmin(author)
            guard hash.count == SHA256.digestBytes else { throw .badRequest }
            invitationHash = hash
            event.kind = .linkMade
        case .revokeLink:
            try checkAdmin(author)
            guard !invitationHash.isEmpty else { throw .badLink }
            invitationHash = []
            event.kind = .linkRevoked
        case .join(let hash):
            guard isOpen(to: hash) else { throw .badLink }
            guard author.kind == .user else { throw .badRequest }
            try addMember(author)
            event.kind = .joined
        case .dissolve, .dissolveByOperator:
            if !edit.isByOperator { try checkAdmin(author) }
            for index in members.indices where members[index].isPresent { members[index].until = version }
            isDissolved = true
            invitationHash = []
            event.kind = .dissolved
            // A device that was away can no longer ask for it.
            event.name = name
        }
        // The remaining members need an admin.
        guard isDissolved || members.contains(where: { $0.isPresent && $0.isAdmin }) else { throw .lastAdmin }
        return event
    }

    /// Whether a secret with this SHA-256 opens the group.
    public func isOpen(to hash: [UInt8]) -> Bool {
        !invitationHash.isEmpty && constantTimeEqual(hash, invitationHash)
    }

    private func checkAdmin(_ author: Address) throws(Refusal) {
        guard member(author)?.isAdmin == true else { throw .notAnAdmin }
    }

    private mutating func addMember(_ user: Address) throws(Refusal) {
        guard !contains(user) else { throw .alreadyIn }
        guard count < Limits.groupMembersMax else { throw .full }
        members.append(Member(address: user, isAdmin: false, since: version))
    }

    private mutating func end(_ user: Address) throws(Refusal) {
        guard let index = members.firstIndex(where: { $0.address == user && $0.isPresent }) else { throw .notIn }
        members[index].until = version
    }

    private mutating func setAdmin(_ user: Address, _ isAdmin: Bool) throws(Refusal) {
        guard let index = members.firstIndex(where: { $0.address == user && $0.isPresent }) else { throw .notIn }
        guard members[index].isAdmin != isAdmin else { throw isAdmin ? .alreadyIn : .notIn }
        members[index].isAdmin = isAdmin
    }

    /// Marks changes as published: they are in order with the messages, and their events are stored for all recipients.
    /// Older states of the member list are forgotten.
    /// - Parameter numbers: the number of each published event in the group's order.
    public mutating func markPublished(_ numbers: [(version: GroupVersion, number: StreamNumber)]) {
        guard let last = numbers.map(\.version).max(), last > publishedVersion else { return }
        for index in members.indices where members[index].firstNumber == 0 {
            if let first = numbers.first(where: { $0.version == members[index].since }) {
                members[index].firstNumber = first.number
            }
        }
        publishedVersion = min(last, version)
        events.removeAll { $0.version <= last }
        members.removeAll { !$0.isPresent && $0.until <= last }
    }

    private static func areUsers(_ users: [Address], atMost most: Int) -> Bool {
        !users.isEmpty && users.count <= most && Set(users).count == users.count
            && users.allSatisfy { $0.kind == .user }
    }
}
