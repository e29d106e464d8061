import RoostCore

/// A server that has lost data can show a name's former holder again, or an identity that was ended.
extension EncryptedSession {
    /// How many contacts are checked at a time. All devices of a restored cluster do this together.
    private static let checksAtOnce: Int = 4

    /// Whether messages to somebody wait because the server has gone back from their latest identity.
    public func hasGoneBack(_ user: UserName) -> Bool {
        people[user]?.history.hasGoneBack == true && people[user]?.hasNewIdentity == true
    }

    /// For this account: whether no backlog has arrived since the restore.
    func isUnchecked(_ user: UserName) -> Bool {
        (people[user]?.history ?? IdentityHistory()).isUnchecked(after: link.lossMark)
    }

    mutating func noteChecked(_ user: UserName, isMissing: Bool = false) {
        let mark: WallTime = isMissing ? IdentityHistory.missing(after: link.lossMark) : link.lossMark
        if isUnchecked(user) { changePerson(user) { $0.history.checkedAfter = mark } }
    }

    /// Takes the identity in an answer. Returns whether it must wait for the person.
    mutating func holdsBack(_ shown: [UInt8], of other: UserName, releasedAt: WallTime) -> Bool {
        guard other != user else { return false }
        let before: PersonState = people[other] ?? PersonState()
        var next: PersonState = before
        let waits: Bool = next.take(
            shown, used: identity(of: other), releasedAt: releasedAt, restoredAt: link.lossMark)
        if next != before { changePerson(other) { $0 = next } }
        if next.history.hasGoneBack, !before.history.hasGoneBack { sendLostIdentities(of: [other]) }
        return waits
    }

    /// Whether messages to a name wait because it was given out again.
    public func hasNewHolder(_ user: UserName) -> Bool { people[user]?.holder.isNew == true }
    /// When a name was last given out again, as far as this device knows.
    public func releaseTime(of name: Address) -> WallTime? { name.user.flatMap { people[$0]?.holder.releasedAt } }

    /// Notes that the person means whoever had a name at that time. It is saved with the next actions.
    public mutating func meet(_ other: UserName, at time: WallTime) {
        let known: NameHolder = people[other]?.holder ?? NameHolder()
        guard other != user, let met = known.meeting(at: time, hasKeys: identity(of: other) != nil) else { return }
        changePerson(other) { $0.holder = met }
        if met.isNew, !known.isNew { tell(.newIdentity(other, mustAgree: true)) }
    }

    // MARK: After a restore

    /// The backlog has arrived. A contact who is checked early can begin a new identity later, and nothing waits.
    mutating func beginChecks() {
        guard link.lossMark > 0 else { return }
        // The server may have lost these messages too.
        if isUnchecked(user) { sendLostIdentities(of: people.keys.sorted()) }
        noteChecked(user)
        link.unchecked = keys.contacts.keys.filter { people[$0]?.history.isAsked(after: link.lossMark) != true }
        link.unchecked.sort { [people] in (people[$0]?.talkedAt ?? 0, $0) < (people[$1]?.talkedAt ?? 0, $1) }
        continueChecks()
    }

    mutating func continueChecks() {
        while link.fetching.count < EncryptedSession.checksAtOnce, let other = link.unchecked.popLast() {
            guard isUnchecked(other), !link.fetching.contains(other) else { continue }
            fetchKeys(of: other)
            link.withoutPrekeys.insert(other)
            link.checking.insert(other)
        }
    }

    // MARK: Other devices of this account

    /// They may never have seen the identities that the server has lost. Without `device`, all are told.
    mutating func sendLostIdentities(of others: [UserName], to device: DeviceID? = nil) {
        let devices: [DeviceID] = device.map { [$0] } ?? keys.readers(of: user).map(\.device)
        for content in lostIdentities(of: others) where !devices.isEmpty { write(content, to: user, only: devices) }
    }

    func lostIdentities(of others: [UserName]) -> [Content] {
        let lost: [VerifiedPerson] = others.compactMap { other in
            people[other]?.history.lost.map { VerifiedPerson(user: other, identity: $0) }
        }
        return lost.inParts.map(Content.lostIdentities)
    }

    mutating func takeLostIdentities(_ lost: [VerifiedPerson], from writer: Reader) {
        guard isListedOwn(writer) else { return }
        // This device has seen the end of an identity that it lists before the latest.
        for entry in lost
        where entry.user != user && people[entry.user]?.history.identities.dropLast().contains(entry.identity) != true {
            changePerson(entry.user) { $0.history.lose(entry.identity) }
            link.fetched[entry.user] = nil
            expectNewKeys(of: entry.user)
            fetchKeys(of: entry.user)
        }
    }
}
