import RoostCore

/// What a device knows of one name, and the messages and events under that name that it has yet to handle.
struct NameBacklog {
    let user: UserName
    let identity: [UInt8]?
    let isOwn: Bool
    let hasDrained: Bool
    /// Of all names.
    let waitingCount: Int
    private let chain: DeviceChain
    private let person: PersonState
    private let unread: [UnreadMessage]
    private let groupItems: [Address: [GroupItem]]

    init(of user: UserName, in session: EncryptedSession) {
        (self.user, identity, isOwn) = (user, session.identity(of: user), user == session.user)
        (chain, person) = (session.keys[user].chain, session.people[user] ?? PersonState())
        (unread, groupItems) = (session.unread, session.groupItems)
        (hasDrained, waitingCount) = (session.link.hasDrained, session.openingCount)
    }

    /// Whether an answer shows the name after a release, so that an earlier holder's messages could not be opened.
    func isEnded(by shown: KeysAnswer) -> Bool {
        guard !isOwn, shown.user == user, shown.identity != identity else { return false }
        return shown.releasedAt > person.holder.releasedAt || shown.isDeleted && person.holder.isFormer
    }

    /// Whether the whole chain of a former holder leads forwards from what is stored.
    func mayTake(_ former: DeviceChain, releasedAt: WallTime) -> Bool {
        guard let shown = former.identity else { return false }
        if shown == identity { return !person.isUndecided && former.continues(chain) && former.head != chain.head }
        return releasedAt >= person.holder.releasedAt && !person.history.identities.dropLast().contains(shown)
    }

    /// The messages to single devices that wait although the stored chain names their device.
    var known: [UnreadMessage] { direct.filter { chain.names($0.incoming.writer.device) } }

    /// Whether something can be handled with the stored chain, once its turn comes.
    var needsStoredChain: Bool { !known.isEmpty || inGroups.contains { $0.first.map(chain.names) == true } }

    var unknownDevices: Set<DeviceID> {
        Set(direct.map(\.incoming.writer.device) + inGroups.joined()).filter { !chain.names($0) }
    }

    private var direct: [UnreadMessage] { unread.filter { $0.message == nil && $0.incoming.place.from == user } }

    private var inGroups: [[DeviceID]] {
        groupItems.values.map { $0.filter { $0.sender == user }.compactMap(\.device) }
    }
}
