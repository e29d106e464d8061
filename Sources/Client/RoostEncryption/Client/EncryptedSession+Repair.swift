import RoostCore

extension EncryptedSession {
    /// Asks the authors of unread messages to send them again, each device at most once an hour.
    mutating func repair(now: WallTime, random: inout some Randomness) {
        var due: [RepairPeer: [MessageID]] = [:]
        let pending: [UnreadMessage] = unread.filter { $0.tries > 0 && now < $0.nextTryAt ?? 0 }
        let asked: Set<RepairPeer> = Set(pending.map { $0.peer(keys) })
        for index in unread.indices {
            guard let message = unread[index].message, let at = unread[index].nextTryAt, now >= at else { continue }
            if unread[index].awaitsAuthor(now: now), keys.ownChain.wasRecovered(keys.own.device) { continue }
            let (place, writer): (Incoming.Place, RepairPeer) = (unread[index].incoming.place, unread[index].peer(keys))
            guard rules.canAsk(place.from) || now.since(at) >= SentCopy.lifetime else { continue }
            guard !asked.contains(writer), due[writer, default: []].count < Content.listMax else { continue }
            let known: Bool? = rules.mayWrite(to: writer, about: place)
            if known == nil, link.openness.renew(now: now) { ask(.fetchPrivacy) }
            guard let mayWrite = known ?? link.openness.isOpen else { continue }
            unread[index].tries += 1
            unread[index].nextTryAt = now + UnreadMessage.pause
            changes.insert(.unread(unread[index].id))
            if mayWrite, unread[index].tries <= UnreadMessage.triesMax { due[writer, default: []].append(message) }
        }
        for given in unread where given.tries > UnreadMessage.triesMax {
            dropUnread(given.id)
            guard let message = given.message, !given.incoming.isControl else { continue }
            output.transaction.append(.lost(given.incoming.place, message))
        }
        for (peer, messages) in due.sorted(by: { $0.key < $1.key }) {
            let renews = now.since(link.repairedAt[peer.reader] ?? 0) >= UnreadMessage.pause
            if renews { link.repairedAt[peer.reader] = now }
            write(.resend(messages), to: peer, only: rules.devices(for: peer.reader), renews: renews)
        }
    }

    private var rules: RepairRules { RepairRules(session: self) }

    private mutating func write(_ content: Content, to peer: RepairPeer, only: [DeviceID], renews: Bool = false) {
        let user = peer.reader.user
        // Somebody who lets the own mailbox fill up must not fill this outbox too.
        let address = peer.group ?? Address(user)
        guard drafts.count(where: { $0.to == address && !$0.isComposed }) < 2 * Content.listMax else { return }
        guard let group = peer.group else { return write(content, to: user, only: only, renews: renews) }
        write(content, toGroup: group, slots: only.map { Reader(user: user, device: $0) }, renews: renews)
    }

    /// The messages that can be sent again, oldest first.
    public var keptMessages: [KeptMessage] { copies.messages(keys) }

    /// What ``keptMessages`` lacks.
    public var missingCopies: MissingCopies { copies.missing }

    /// How many messages wait to be sent again.
    public var repeatCount: Int { drafts.count { $0.turn == .again && !$0.isAhead } }

    /// Whether the nodes of this connection have lost some time, and no message waits to be sent again.
    public var hasRepeated: Bool { link.lossMark > 0 && repeatCount == 0 }

    /// The nodes may have lost these messages, and any sender key. Call it before the connection begins.
    ///
    /// - Returns: The recipients whose streams must be dropped with all bodies, which are posted again in order.
    public mutating func sendAgain(
        _ messages: Set<MessageID>, behind turns: [SecondTurn] = []
    ) -> (recipients: Set<Address>, actions: [Action]) {
        keys.retireSendingKeys()
        copies.setNotes(for: turns)
        drafts = copies.merging(messages, into: drafts + copies.drafts(for: turns) { takeID() })
        let recipients: Set<Address> = Set(drafts.filter { $0.turn == .again }.map(\.to))
        for index in drafts.indices where recipients.contains(drafts[index].to) {
            drafts[index].takeBack()
            changes.insert(.draft(drafts[index].id))
        }
        return (recipients, finish())
    }

    /// Deletes what is kept of a message that has disappeared or was deleted.
    public mutating func forget(_ message: MessageID) -> [Action] {
        let draft: DraftID? = copies.remove(message)
        if let index = drafts.firstIndex(where: { $0.id == draft && $0.posted == nil }) { drop(index) }
        for waiting in unread where waiting.message == message { dropUnread(waiting.id) }
        return finish()
    }

    /// Sends messages again to a device that could not read them, if it was meant to.
    mutating func resend(_ ids: [MessageID], to reader: Reader, in group: Address?, now: WallTime) {
        let peer = RepairPeer(reader: reader, group: group)
        let ids = ids.prefix(link.resent[peer, default: Budget(limit: Content.listMax)].take(ids.count, now: now))
        guard !ids.isEmpty else { return }
        for (index, id) in ids.enumerated() where !ids[..<index].contains(id) {
            if let answer = rules.answer(for: id, to: peer) { write(answer, to: peer, only: [reader.device]) }
        }
        if let group { resendSenderKey(of: group, to: reader) }
    }
}
