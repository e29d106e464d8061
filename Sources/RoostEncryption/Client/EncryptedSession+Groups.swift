import RoostCore

extension EncryptedSession {
    /// How many chains of members are fetched at a time.
    private static let fetchesMax = 16
    private static let listsMax = 2000

    // MARK: Changes

    /// A group has changed. Acknowledge it after the transaction.
    public mutating func takeNews(_ news: GroupNews, now: UInt64, random: inout some Randomness) -> [Action] {
        if self.news.contains(where: { $0.news.group == news.group }) || lacksSigner(of: news) {
            let id = takeID()
            self.news.append(PendingNews(id: id, news: news))
            changes.insert(.news(id))
            if let signer = news.signature?.user { fetchKeys(of: signer) }
        } else {
            apply(news)
        }
        pump(now: now, random: &random)
        return finish()
    }

    private func lacksSigner(of news: GroupNews) -> Bool {
        guard let signature = news.signature else { return false }
        let chain = keys[signature.user].chain
        return !(chain.devices + chain.removed).contains { $0.id == signature.device }
    }

    /// Applies the changes whose signers are known, or were just fetched in vain. Then opens the messages behind them.
    mutating func applyNews(fetched user: UserName, now: UInt64) {
        guard !news.isEmpty else { return }
        var held: Set<Address> = []
        for pending in news where !held.contains(pending.news.group) {
            if let signer = pending.news.signature?.user, signer != user, lacksSigner(of: pending.news) {
                held.insert(pending.news.group)
                fetchKeys(of: signer)
                continue
            }
            news.removeAll { $0.id == pending.id }
            changes.insert(.news(pending.id))
            apply(pending.news)
        }
        for waiting in unread
        where waiting.message == nil && waiting.incoming.place.to.isGroup && !held.contains(waiting.incoming.place.to) {
            dropUnread(waiting.id)
            open(waiting.incoming, now: now, mayFetch: false)
        }
    }

    private mutating func apply(_ news: GroupNews) {
        let signer = news.signature.map {
            MemberList.Signer(chain: keys[$0.user].chain, device: $0.device, signature: $0.bytes)
        }
        switch news.kind {
        case .created: enter(news, [user], isLinkOpen: false, signer: nil, isAgreed: true)
        case .entered(let members, let isLinkOpen):
            enter(news, members, isLinkOpen: isLinkOpen, signer: signer, isAgreed: false)
        case .joined(let members, let isLinkOpen):
            enter(news, members, isLinkOpen: isLinkOpen, signer: nil, isAgreed: true)
        case .changed(let added, let removed, let isLinkOpen):
            guard !removed.contains(user) else { return keys[news.group] = nil }
            let change = MemberList.Change(
                version: news.version, added: added, removed: removed, isLinkOpen: isLinkOpen, signer: signer)
            do throws(Refused) {
                guard var keyring = keys[news.group] else { throw Refused(.members, "the group is unknown") }
                let strangers = try keyring.members.apply(change)
                keys[news.group] = keyring
                if !strangers.isEmpty { tell(.strangers(news.group, strangers)) }
            } catch {
                count(error.code)
            }
        }
    }

    private mutating func enter(
        _ news: GroupNews, _ members: [UserName], isLinkOpen: Bool, signer: MemberList.Signer?, isAgreed: Bool
    ) {
        var list = MemberList(
            own: user, group: news.group, version: news.version, isLinkOpen: isLinkOpen, members: members,
            signer: signer, before: keys[news.group]?.members, hasJoinedByLink: isAgreed)
        list.confirm(by: lists)
        keys[news.group] = GroupKeyring(members: list)
        if !list.isAgreed { tell(.membersUnconfirmed(news.group)) }
    }

    /// The person has looked at the members of a group and agrees to them.
    public mutating func agree(
        toMembersOf group: Address, now: UInt64, random: inout some Randomness
    ) -> [Action] {
        keys[group]?.members.confirmByPerson()
        pump(now: now, random: &random)
        return finish()
    }

    // MARK: Writing

    func groupReadiness(of draft: Draft) -> Readiness {
        guard let members = keys[draft.to]?.members, members.isAgreed, members.version >= draft.version,
            link.fetching.isDisjoint(with: members.members), !drafts.contains(where: { $0.keyOf == draft.to })
        else { return .waits }
        let unknown = members.members.filter { keys[$0].chain.entries.isEmpty && link.refetchAt[$0] == nil }
        return unknown.isEmpty ? .ready : .lacksKeys(Array(unknown.prefix(EncryptedSession.fetchesMax)))
    }

    /// Returns whether later messages to the group may follow.
    mutating func postToGroup(_ draft: Draft, now: UInt64, random: inout some Randomness) -> Bool {
        guard let index = drafts.firstIndex(where: { $0.id == draft.id }) else { return true }
        do throws(Refused) {
            let (missing, key) = try keys.prepareSenderKey(for: draft.to, now: now, random: &random)
            guard missing.isEmpty else {
                for user in Set(missing.map(\.user)).sorted() {
                    let devices = missing.filter { $0.user == user }.map(\.device)
                    write(.groupKeys(GroupKeys(keys: [key])), to: user, only: devices, keyOf: draft.to)
                }
                return false
            }
            let sealed = try keys.seal(draft.content.bytes, toGroup: draft.to, random: &random)
            drafts[index].posted = Draft.Posted(message: sealed.id, readers: sealed.readers)
            changes.insert(.draft(draft.id))
            output.transaction.append(
                .post(
                    Post(
                        id: draft.id, message: sealed.id, to: draft.to, body: sealed.body, isControl: draft.isControl,
                        lifetimeSeconds: draft.lifetimeSeconds, seenOwn: sealed.view.own, seenOther: sealed.view.other))
            )
            return true
        } catch {
            count(error.code)
            return false
        }
    }

    // MARK: Reading

    /// Saves sender keys, and opens the messages that waited for them.
    mutating func apply(_ groupKeys: GroupKeys, from writer: Reader, now: UInt64) {
        keys.apply(groupKeys, from: writer.user, writer.device)
        if writer.user == user, !groupKeys.lists.isEmpty {
            lists = Array((lists + groupKeys.lists).suffix(EncryptedSession.listsMax))
            changes.insert(.lists)
        }
        let groups = Set(groupKeys.keys.map(\.group))
        for waiting in unread where waiting.message != nil && groups.contains(waiting.incoming.place.to) {
            guard keys.hasSenderKey(for: waiting.incoming.body, route: waiting.incoming.route) else { continue }
            dropUnread(waiting.id)
            open(waiting.incoming, now: now, mayFetch: false, hasWaited: true)
        }
    }

    /// In a group, the person is only told.
    mutating func compareGroup(_ opened: KeyStore.Opened, _ place: Incoming.Place) {
        switch opened.agreement {
        case .same, .older: break
        case .hidden: fetchKeys(of: place.from)
        case .fork: tell(.membersDiffer(place.to, place.from))
        }
    }
}
