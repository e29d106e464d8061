import RoostCore

/// The other device of a repair, and the way to it. Messages of a group are repaired through that group, until it
/// is dissolved or their author leaves.
struct RepairPeer: Hashable, Comparable, Sendable {
    let reader: Reader
    let group: Address?

    static func < (left: RepairPeer, right: RepairPeer) -> Bool {
        (left.reader, left.group?.text ?? "") < (right.reader, right.group?.text ?? "")
    }

    /// Whether the device may have a message again that went to these readers. It may have been linked after the
    /// message was encrypted, so its account counts. Somebody whom this device saw leave a group gets nothing more.
    func wasAddressed(_ readers: [Reader], in conversation: Address, _ keys: KeyStore) -> Bool {
        guard readers.contains(.anyDevice(of: reader.user)) else { return false }
        guard group == nil, conversation.isGroup else { return conversation.ifGroup == group }
        return reader.user == keys.own.user || keys[conversation]?.members.members.contains(reader.user) == true
    }
}

extension UnreadMessage {
    func peer(_ keys: KeyStore) -> RepairPeer {
        let place: Incoming.Place = incoming.place
        let isDirect: Bool = asksDirectly && keys.members(of: place.to)?.members.contains(place.from) != true
        return RepairPeer(reader: incoming.writer, group: isDirect ? nil : place.to.ifGroup)
    }

    /// Opens the direct way if the event dissolves its group, or its author leaves. Returns whether it has.
    mutating func redirect(after news: GroupNews, _ keys: KeyStore, now: WallTime) -> Bool {
        guard incoming.place.to == news.group, !asksDirectly else { return false }
        let (author, members): (UserName, [UserName]) = (incoming.place.from, keys[news.group]?.members.members ?? [])
        let wasIn: Bool = members.isEmpty || author == keys.own.user || members.contains(author)
        asksDirectly = news.kind == .dissolved && wasIn || news.kind == .left && news.author == author
        // The answer to an earlier question can no longer come.
        if asksDirectly, tries > 0 { (tries, nextTryAt) = (0, now) }
        return asksDirectly
    }
}

/// Whether everybody may write to this account. Only then may a repair write to a stranger, because that accepts them.
struct Openness: Equatable, Sendable {
    private static let lifetime: TimeSpan = .seconds(60)

    /// `nil` until the nodes have answered.
    private(set) var isOpen: Bool?
    private var askedAt: WallTime?

    /// Forgets an old answer. Returns whether to ask the nodes.
    mutating func renew(now: WallTime) -> Bool {
        if let askedAt, askedAt <= now, now.since(askedAt) < Openness.lifetime { return false }
        (isOpen, askedAt) = (nil, now)
        return true
    }

    mutating func take(_ answer: EncryptedSession.Answer) {
        if case .privacy(let isOpen) = answer { self.isOpen = isOpen }
    }
}

extension Address {
    var ifGroup: Address? { isGroup ? self : nil }
}
