import RoostCore

/// Derives member lists from events, and signs changes.
extension EncryptedSession {
    /// A message can pass the check for `STALE_KEYS` and still be ordered behind an event. So new members may ask for
    /// the messages of this long before.
    private static let crossingTime = TimeSpan.seconds(10)

    // MARK: Signing

    /// Signs the request that adds people to a group. After `CHANGED_MEANWHILE`, wait for the event and sign again.
    ///
    /// - Returns: `nil` if this device has no list of the group yet.
    /// - Throws: `members` if the list is not agreed.
    public func signAdding(_ users: [UserName], to group: Address) throws(Refused) -> SignedChange? {
        try keys.members(of: group)?.sign(adding: users, isLinkOpen: nil, by: keys.own)
    }

    /// Signs the request that opens the link of a group, as ``signAdding(_:to:)`` does.
    public func signLink(of group: Address) throws(Refused) -> SignedChange? {
        try keys.members(of: group)?.sign(adding: [], isLinkOpen: true, by: keys.own)
    }

    /// The person has looked at the members of a group and agrees to them.
    public mutating func agree(toMembersOf group: Address, now: WallTime, random: inout some Randomness) -> [Action] {
        keys[group]?.members.confirmByPerson()
        pump(now: now, random: &random)
        return finish()
    }

    /// Sends an empty message, whose view confirms this device's list to the members who trust it.
    public mutating func confirmMembers(of group: Address, now: WallTime, random: inout some Randomness) -> [Action] {
        write(.answer, toGroup: group, slots: nil)
        pump(now: now, random: &random)
        return finish()
    }

    // MARK: Events

    /// Returns `false` if the event does not fit the list, which must then be fetched.
    mutating func apply(_ news: GroupNews, now: WallTime) -> Bool {
        for index in unread.indices where unread[index].redirect(after: news, keys, now: now) {
            changes.insert(.unread(unread[index].id))
        }
        let known = keys.members(of: news.group)
        if news.admits(user), known == nil || keys[news.group]?.wasAgreed == false {
            let alone = MembersAnswer(group: news.group, version: news.version, isLinkOpen: false, members: [user])
            guard let shown = news.kind == .created ? alone : news.list ?? known?.shown else { return false }
            enter(shown, by: news)
            return true
        }
        guard var list = known else { return false }
        defer { if news.isRestore { warn(news.group, ofRemovalsAfter: news.savedVersion ?? .max) } }
        // A fetched list can be ahead of the stream.
        if list.hashes.count == 1, news.version <= list.version { return true }
        if news.isRestore, let restored = news.list, news.version > list.version {
            enter(restored, by: nil)
            let differs = Set(restored.members) != Set(list.members) || restored.isLinkOpen && !list.isLinkOpen
            if list.isAgreed, differs, list.version > news.savedVersion ?? .max {
                tell(.membersRestored(known: list.shown, restored: restored))
            }
            return true
        }
        var change = news.change(for: user)
        change.signer = news.signer(keys)
        let strangers: [UserName]
        do throws(Refused) {
            strangers = try list.apply(change)
        } catch {
            return false
        }
        list.confirm(by: lists)
        keys[news.group]?.members = list
        if known?.isAgreed == true, !list.isAgreed {
            keys[news.group]?.followsAgreedList = true
            tell(.membersUnconfirmed(news.group))
        }
        if change.removed.contains(user) { keys[news.group]?.ownKey = nil }
        if !strangers.isEmpty { tell(.strangers(news.group, strangers)) }
        let added = change.added.filter { !strangers.contains($0) && known?.members.contains($0) == false }
        guard !added.isEmpty else { return true }
        welcome(added, to: news.group, now: now)
        // An invitation does not cover the list. The view of this message does.
        if change.invitedAt != nil, news.author == user { write(.answer, toGroup: news.group, slots: nil) }
        return true
    }

    /// Stops writing to a group whose list may have removed people again. Returns those who were not known as such.
    private mutating func doubt(_ users: [UserName], in group: Address) -> [UserName] {
        guard var list = keys.members(of: group), keys[group]?.followsAgreedList == true else { return [] }
        let new: [UserName] = list.doubt(users.filter { $0 != user })
        if !new.isEmpty, keys[group]?.members.isAgreed == true { tell(.membersUnconfirmed(group)) }
        keys[group]?.members = list
        return new
    }

    private mutating func warn(_ group: Address, ofRemovalsAfter saved: UInt32) {
        guard let users = keys.members(of: group)?.departed(after: saved), !users.isEmpty else { return }
        _ = doubt(users, in: group)
        _ = appendControl(ReturnWarning(users).body, to: group, slots: [], renews: false)
    }

    mutating func take(_ warning: ReturnWarning, from author: UserName, in group: Address) {
        guard keys.members(of: group)?.heedsWarning(of: author) == true else { return }
        let new: [UserName] = doubt(warning.users, in: group)
        if !new.isEmpty { tell(.membersReturned(group, new)) }
    }

    private mutating func welcome(_ added: [UserName], to group: Address, now: WallTime) {
        for member in added { expectNewKeys(of: member) }
        let readers = added.map(Reader.anyDevice)
        for index in drafts.indices where drafts[index].to == group && drafts[index].isForAllMembers {
            drafts[index].add(readers)
            changes.insert(.draft(drafts[index].id))
        }
        copies.add(readers, to: group) { now.since($0.sentAt) < EncryptedSession.crossingTime }
    }

    // MARK: Lists of the server

    /// Takes a list that was fetched.
    mutating func replaceList(by answer: MembersAnswer) {
        let news = groupItems[answer.group]?.first?.news
        enter(answer, by: news?.admits(user) == true ? news : nil)
    }

    /// `news` is the event that has let this person in, if this device has got it.
    private mutating func enter(_ shown: MembersAnswer, by news: GroupNews?) {
        let new: GroupKeyring = GroupKeyring(entering: shown, by: news, keys, lists)
        for member in new.members.members where member != user { expectNewKeys(of: member) }
        if !new.members.isAgreed, keys[shown.group]?.members != new.members { tell(.membersUnconfirmed(shown.group)) }
        keys[shown.group] = new
    }
}
