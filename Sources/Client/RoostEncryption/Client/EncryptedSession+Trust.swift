import RoostCore

/// What the person has decided about other people.
extension EncryptedSession {
    /// The person has accepted messages from somebody.
    public mutating func accept(_ user: UserName) -> [Action] {
        changePerson(user) { $0.isAccepted = true }
        return finish()
    }

    /// Whether the person has written to somebody, or has accepted them.
    public func hasAccepted(_ user: UserName) -> Bool { people[user]?.isAccepted == true }

    /// The groups of this account in whose list somebody is.
    public func groups(with user: UserName) -> [Address] {
        keys.groups.keys.filter { keys.members(of: $0)?.members.contains(user) == true }.sorted()
    }

    /// The number to compare with a contact; `nil` as long as one of the chains is unknown. If the contact has a new
    /// identity that waits for the person, it is the new number.
    public func safetyNumber(with user: UserName) -> SafetyNumber? {
        guard let own = keys.ownChain.identity, let other = people[user]?.newIdentity ?? identity(of: user) else {
            return nil
        }
        return SafetyNumber(own, other)
    }

    /// The identity that this device uses for an account. A verified one can be known before its chain.
    func identity(of user: UserName) -> [UInt8]? { keys[user].chain.identity ?? people[user]?.verifiedIdentity }

    /// The person has compared ``safetyNumber(with:)``, or takes that back. Comparing a new identity agrees to it.
    public mutating func verify(_ user: UserName, isVerified: Bool = true) -> [Action] {
        // Only linking can verify the own chain.
        guard user != self.user, let shown = people[user]?.newIdentity ?? identity(of: user) else { return [] }
        if isVerified, people[user]?.hasNewIdentity == true || hasNewHolder(user) {
            acceptNewIdentity(of: user)
            fetchKeys(of: user)
        }
        if isVerified { trust(shown, of: user) }
        // A number that differs is no reason to send the messages that wait.
        if !isVerified, people[user]?.hasNewIdentity != true { changePerson(user) { $0.verifiedIdentity = nil } }
        return finish()
    }

    private mutating func acceptNewIdentity(of user: UserName) {
        changePerson(user) { $0.holder.agree() }
        guard let identity = people[user]?.newIdentity else { return }
        changePerson(user) { $0.history.accept(identity) }
        forgetIdentity(of: user)
    }

    private mutating func trust(_ identity: [UInt8], of user: UserName) {
        if self.identity(of: user) ?? identity != identity {
            forgetIdentity(of: user)
            fetchKeys(of: user)
        }
        changePerson(user) { $0.verifiedIdentity = identity }
    }

    /// Whether the safety numbers were compared.
    public func isVerified(_ user: UserName) -> Bool {
        people[user]?.isVerified == true && people[user]?.newIdentity == nil
    }

    /// Whether messages to somebody wait until the person agrees.
    public func isBlocked(_ user: UserName) -> Bool { people[user]?.isBlocked == true || hasNewHolder(user) }

    /// Whether a new identity waits for the person.
    public func awaitsIdentity(of user: UserName) -> Bool { people[user]?.hasNewIdentity == true }

    /// The hash of the identity or the chain that ``agree(to:now:random:)`` would take.
    public func waitingKeys(of user: UserName) -> [UInt8]? {
        people[user]?.newIdentity ?? people[user]?.forks.offered?.head
    }

    /// Whether the chain that waits for the person undoes a removal; `nil` if no chain of this account waits.
    public func forkUndoesRemoval(of user: UserName) -> Bool? {
        people[user]?.forks.offered.flatMap { people[user]?.forks.undoesRemoval($0, known: keys[user].chain) }
    }

    /// The person wants to write to somebody in spite of a ``Notice/newIdentity(_:mustAgree:)`` or a
    /// ``Notice/chainsDiffer(_:)``.
    public mutating func agree(to user: UserName, now: WallTime, random: inout some Randomness) -> [Action] {
        acceptNewIdentity(of: user)
        if let offered = people[user]?.forks.offered { replaceChain(by: offered, now: now) }
        changePerson(user) { $0.mismatch = nil }
        link.agreed.insert(user)
        fetchKeys(of: user)
        pump(now: now, random: &random)
        return finish()
    }

    // MARK: New devices

    mutating func sendVerifiedMarks(to device: DeviceID) {
        for content in verifiedMarks { write(content, to: user, only: [device]) }
        sendLostIdentities(of: people.keys.sorted(), to: device)
    }

    var verifiedMarks: [Content] {
        let marks = people.sorted { $0.key < $1.key }.filter { $0.key != user }.compactMap { other, person in
            person.verifiedIdentity.map { VerifiedPerson(user: other, identity: $0) }
        }
        return marks.inParts.map(Content.verified)
    }

    mutating func takeVerifiedMarks(_ marks: [VerifiedPerson], from writer: Reader) {
        guard isListed, isListedOwn(writer) else { return }
        for mark in marks where people[mark.user]?.isVerified != true { trust(mark.identity, of: mark.user) }
    }
}
