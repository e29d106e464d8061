import RoostCore
import RoostRegisters
import RoostServerCore
import RoostTransport

/// Adds people to groups or invites them first, as their settings demand.
extension GroupAccess {
    /// What happens to a person who is added to a group.
    private enum Entrance: Sendable {
        /// Recorded as a member.
        case member
        /// Gets an invitation.
        case invited
        /// Gets no invitation. The author is told otherwise, so that it does not learn that it is blocked.
        case ignored
    }

    // MARK: Adding people

    /// Applies `change` with the people whose settings let the author add them, then invites the others. A refused
    /// change leaves nothing behind. A signature fits only if everybody is added, so a signed change adds all or none.
    func admitting(
        _ users: [UserName], into group: Address, by author: UserName, signed: ChangeSignatures? = nil,
        _ change: ([UserName]) async throws(Denial) -> Standing
    ) async throws(Denial) -> Standing {
        let entrances: [UserName: Entrance]
        let members: [UserName]
        var standing: Standing
        do throws(Denial) {
            entrances = try await forEach(users) { user async throws(Denial) in
                try await entrance(of: user, into: group, by: author)
            }
            members = users.filter { entrances[$0] == .member }
            standing = try await change(signed == nil || members == users ? members : [])
        } catch {
            // Some entries may have been written before another user turned out not to exist.
            await refused(error, users + [author], in: group)
            throw error
        }
        // The entries were written before the group's list. A concurrent leave may have removed them.
        await reconcile(members, in: group)
        standing.invited = users.filter { entrances[$0] != .member }
        _ = try await forEach(standing.invited) { user async throws(Denial) in
            try await invite(
                user, into: group, by: author, isIgnored: entrances[user] == .ignored,
                signature: signed?.invitations[user])
        }
        return standing
    }

    /// The account of somebody who can be invited; `nil` when there is none, which counts as a lookup. An author with
    /// too many lookups of unknown users does not learn whether this one exists.
    private func account(of user: UserName, for author: UserName) async throws(Denial) -> Account? {
        try await accounts.person(named: user, for: author, counting: .misses).flatMap {
            $0.state == .active ? $0 : nil
        }
    }

    /// Checks whether the user lets the author add it to groups, and records the group in its list.
    private func entrance(
        of user: UserName, into group: Address, by author: UserName
    ) async throws(Denial) -> Entrance {
        guard let account = try await account(of: user, for: author) else { throw .nobodyToTakeIn(user) }
        let people = try await accounts.people(of: user)
        guard !people.has(author, on: .blocked) else { return .ignored }
        guard people.belongs(author, to: account.profile.privacy.groups) else { return .invited }
        do throws(Denial) {
            try await note(group, for: user, isByOthers: true)
            return .member
        } catch {
            // The share of groups that others may choose is used up. From here on, the user decides.
            guard error == .tooManyGroups else { throw error }
            return .invited
        }
    }

    /// Invites a user. A user who must not be invited gets a write to the same list, so that the response time does not
    /// reveal a block.
    private func invite(
        _ user: UserName, into group: Address, by author: UserName, isIgnored: Bool, signature: GroupSignature?
    ) async throws(Denial) {
        guard let id = group.group else { throw .unknownGroup }
        let invitation = JoinedGroups.Invitation(
            group: id, author: author, sentAt: WallClock.now, signature: signature)
        try await change(user, isIgnored ? .removeInvitation(id) : .invite(invitation))
    }

    /// An admin withdraws a user's invitation to a group. The list is written even without an invitation, for the same
    /// reason.
    func withdraw(_ user: UserName, from group: Address, by author: UserName) async throws(Denial) {
        guard let id = group.group, let list = try await self.group(group), list.contains(Address(author)) else {
            throw .unknownGroup
        }
        guard list.member(Address(author))?.isAdmin == true else { throw Denial(Group.Refusal.notAnAdmin) }
        guard try await account(of: user, for: author) != nil else { throw .nobodyToTakeIn(user) }
        try await change(user, .removeInvitation(id))
    }

    /// Runs `work` for each person, a few at a time.
    private func forEach<Value: Sendable>(
        _ users: [UserName], _ work: @escaping @Sendable (UserName) async throws(Denial) -> Value
    ) async throws(Denial) -> [UserName: Value] {
        do {
            let values: [Value] = try await users.mapSideBySide { try await work($0) }
            return Dictionary(zip(users, values)) { $1 }
        } catch {
            throw error as? Denial ?? .internalError
        }
    }

    // MARK: Answering invitations

    /// The user accepts an invitation and joins the group, as if its author had added the user.
    func accept(_ group: Address, by user: UserName) async throws(Denial) -> Standing {
        guard let id = group.group, let invitation = try await accounts.joined(by: user).invitation(into: id) else {
            throw .unknownRequest
        }
        // Members do not believe a removed device, so they would give the user no keys.
        if let device = invitation.signature?.device,
            try await accounts.account(named: invitation.author)?.devices.contains(where: { $0.id == device }) != true
        {
            try await change(user, .removeInvitation(id))
            throw .unknownRequest
        }
        try await note(group, for: user)
        do throws(Denial) {
            let standing = try await edit(
                group, .add([Address(user)]), by: invitation.author, signature: invitation.signature)
            try await change(user, .removeInvitation(id))
            return standing
        } catch {
            await refused(error, [user], in: group)
            switch error.code {
            case .alreadyInGroup:
                try await change(user, .removeInvitation(id))
                return try await standing(group, seenBy: user)
            case .unknownGroup, .notAnAdmin:
                // The group is gone, or the invitation's author may not invite any more.
                try await change(user, .removeInvitation(id))
                throw .unknownRequest
            default: throw error
            }
        }
    }

    /// The user declines an invitation. Its author cannot invite the user again for a while.
    func decline(_ group: Address, by user: UserName) async throws(Denial) {
        guard let id = group.group, let invitation = try await accounts.joined(by: user).invitation(into: id) else {
            throw .unknownRequest
        }
        try await change(user, .decline(invitation.author, until: WallClock.now + Limits.declineDuration))
    }

    // MARK: A user's list of groups

    /// Records in the user's list that it may be in a group.
    func note(_ group: Address, for user: UserName, isByOthers: Bool = false) async throws(Denial) {
        guard let id = group.group else { throw .unknownGroup }
        try await change(user, .add(.init(group: id, notedAt: WallClock.now, isByOthers: isByOthers)))
    }

    /// Updates the users' own lists to match the group's, so that a group that somebody has left takes no space.
    ///
    /// Two of these can run at once, when somebody leaves and is added again. So a removed entry is restored if the
    /// group has the person by then, and an admin who adds people checks their lists afterwards. If an owner is
    /// unreachable, a stale entry stays until the user lists its groups.
    func reconcile(_ users: [UserName], in group: Address) async {
        do throws(Denial) {
            _ = try await forEach(users) { user async throws(Denial) in try await reconcile(user, in: group) }
        } catch {
            return
        }
    }

    /// Undoes the entries of these people after a refused change. If the outcome is unknown, the change may still have
    /// been made.
    func refused(_ error: Denial, _ users: [UserName], in group: Address) async {
        if error.isDueToRequest { await reconcile(users, in: group) }
    }

    private func reconcile(_ user: UserName, in address: Address) async throws(Denial) {
        guard let id = address.group else { return }
        let entry = try await accounts.joined(by: user).entry(of: id)
        let isMember = try await group(address)?.contains(Address(user)) ?? false
        switch (entry, isMember) {
        case (nil, true): try await note(address, for: user, isByOthers: true)
        case (let entry?, false):
            try await change(user, .remove(entry))
            if try await group(address)?.contains(Address(user)) == true {
                try await note(address, for: user, isByOthers: entry.isByOthers)
            }
        case (nil, false), (.some, true): return
        }
    }

    @discardableResult
    func change(_ user: UserName, _ change: JoinedGroupsChange) async throws(Denial) -> JoinedGroups {
        try GroupAccess.joined(
            in: await registers.perform(.change(Address(user).part(JoinedGroups.part), .joined(change))), by: user)
    }

    static func joined(in answer: RegisterAnswer, by user: UserName) throws(Denial) -> JoinedGroups {
        let value = try answer.value { reason in
            switch JoinedGroupsChange.Refusal(rawValue: reason) {
            case .full: .tooManyGroups
            case .closed: .nobodyToTakeIn(user)
            case .unreadable, nil: .internalError
            }
        }
        return try coded(JoinedGroups(decoding: value))
    }
}
