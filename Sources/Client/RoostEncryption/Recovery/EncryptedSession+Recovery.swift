import RoostCore

extension EncryptedSession {
    /// What a backup keeps of the person's decisions: verified and lost identities, and agreed member lists. No keys.
    public var trustForBackup: [Content] {
        verifiedMarks + lostIdentities(of: people.keys.sorted())
            + keys.groupKeysForNewDevice().filter { $0.keys.isEmpty }.map(Content.groupKeys)
    }

    /// The people whom the person has written to or accepted.
    public var acceptedPeople: [UserName] { people.filter { $0.value.isAccepted }.keys.sorted() }

    /// The messages that wait for their repair.
    public var unreadMessages: [Incoming] { unread.map(\.incoming) }

    /// Trusts the own chain if it lists the code and this device, and takes ``trustForBackup`` of the backups.
    public mutating func recover(with code: RecoveryKeys, trust: [Content], now: WallTime) -> [Action] {
        let chain: DeviceChain = keys.ownChain
        guard code.isListed(in: chain), keys.isAdded else { return [] }
        let (wasListed, own) = (isListed, Reader(user: user, device: keys.own.device))
        linking = nil
        changePerson(user) { $0.verifiedIdentity = chain.identity }
        for content in trust {
            if case .groupKeys(let groups) = content {
                apply(GroupKeys(keys: [], lists: groups.lists), from: own, now: now)
            }
            if case .verified(let marks) = content { takeVerifiedMarks(marks, from: own) }
        }
        // A backup does not say which holder of a name was accepted.
        for other in acceptedPeople { meet(other, at: 1) }
        takeLostIdentities(trust.lostIdentitiesOldestFirst, from: own)
        if !wasListed { showEarlyMessages() }
        announceChain(now: now)
        fetchKeys(of: user)
        return finish()
    }

    /// Stops waiting for this arrival of a message. Another one with the same id stays.
    public mutating func forget(arrival: Incoming) -> [Action] {
        for waiting in unread where waiting.incoming == arrival { dropUnread(waiting.id) }
        return finish()
    }
}

extension [Content] {
    /// From backups, of which the latest is first. An identity in several of them keeps only its latest place: a device
    /// ignores one that it has taken before another.
    fileprivate var lostIdentitiesOldestFirst: [VerifiedPerson] {
        var seen: Set<VerifiedPerson> = []
        var all: [VerifiedPerson] = []
        for case .lostIdentities(let lost) in self { all = lost.filter { seen.insert($0).inserted } + all }
        return all
    }
}
