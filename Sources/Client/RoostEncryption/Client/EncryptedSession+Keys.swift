import RoostCore

/// The nodes' answer about the keys of an account.
public struct KeysAnswer: Equatable, Sendable {
    /// The account.
    public let user: UserName
    /// The hash of the chain's first entry.
    public let identity: [UInt8]
    /// The hash of its last entry; `nil` from nodes up to release 0.7.
    public let head: [UInt8]?
    /// The number of entries in the chain.
    public let length: Int
    /// The number of the first entry in ``entries``.
    public let from: Int
    /// At most 64 entries. More may follow.
    public let entries: [[UInt8]]
    /// The prekeys of the devices, if the answer reaches the end of the chain.
    public let prekeys: [DeviceID: [UInt8]]
    /// When the name was last given out again; 0 if never, and from nodes up to release 0.7.
    public var releasedAt: WallTime = 0
    /// Whether the account is deleted.
    public var isDeleted: Bool = false

    /// Creates an answer. Negative numbers count as 0.
    public init(
        user: UserName, identity: [UInt8], length: Int, from: Int, entries: [[UInt8]], prekeys: [DeviceID: [UInt8]],
        head: [UInt8]? = nil
    ) {
        self.user = user
        self.identity = identity
        self.head = head
        self.length = max(0, length)
        self.from = max(0, from)
        self.entries = entries
        self.prekeys = prekeys
    }
}

extension EncryptedSession {
    /// The pause after a request without an answer.
    static let failurePause = TimeSpan.seconds(2)
    private static let newDevicePause = TimeSpan.seconds(1)

    /// Fetches the keys of an account, if there is a connection.
    public mutating func refreshKeys(of user: UserName) -> [Action] {
        fetchKeys(of: user)
        return finish()
    }

    /// Whether a request for the keys of an account is on its way.
    public func isFetching(_ user: UserName) -> Bool { link.fetching.contains(user) }

    /// Whether the answer to that request needs the prekeys. They are most of its bytes.
    public func needsPrekeys(of user: UserName) -> Bool { !link.withoutPrekeys.contains(user) }

    /// The `formerDevices` of that request. With some, it asks for the whole chain of a former holder of the name.
    public func formerDevices(of user: UserName) -> [DeviceID] { link.former.questions[user] ?? [] }

    mutating func fetchKeys(of user: UserName) {
        guard link.isOnline else { return }
        guard link.fetching.insert(user).inserted else {
            link.fetchAgain.insert(user)
            return
        }
        link.fetchAgain.remove(user)
        link.withoutPrekeys.remove(user)
        ask(.fetchKeys(user, from: link.chains.start(after: keys[user].chain)))
    }

    mutating func keysAnswered(of user: UserName, _ answer: Answer, now: WallTime, random: inout some Randomness) {
        guard link.fetching.remove(user) != nil else { return }
        link.refetchAt[user] = nil
        let name: NameBacklog = NameBacklog(of: user, in: self)
        let step: FormerHolders.Step = link.former.judge(answer, about: name, now: now)
        if step != .take { link.chains.forget(user) }
        if step == .ask { return fetchKeys(of: user) }
        if step == .wait { readAsFormer(user, now: now) }
        defer { if step == .takeFormer, !isFetching(user), !awaitsIdentity(of: user) { fetchKeys(of: user) } }
        let mayWait: Bool = step == .take && !link.hasDrained
        let unanswered = link.unanswered.removeValue(forKey: user) ?? 0
        let isCheck: Bool = link.checking.remove(user) != nil
        switch step == .wait ? .unavailable : answer {
        // The backlog may show that another device of this account has written to the former holder.
        case .keys(let shown) where shown.releasedAt > 0 && mayWait && people[user]?.holder.isGuessed == true:
            link.scheduleRefetch(user, at: now + EncryptedSession.newDevicePause)
        case .keys(let shown) where shown.user == user:
            // The field `identity` is only the server's word.
            let identity = (shown.from == 0 ? shown.entries.first.map(Primitives.hash) : nil) ?? shown.identity
            let wasNew: Bool = hasNewHolder(user)
            let waits: Bool = holdsBack(identity, of: user, releasedAt: shown.releasedAt)
            if waits { return awaitAgreement(to: identity, of: user) }
            let isSame: Bool = self.identity(of: user) ?? identity == identity && wasNew == hasNewHolder(user)
            guard isSame else { return takeNewIdentity(identity, of: user) }
            if people[user]?.hasNewIdentity == true { changePerson(user) { $0.newIdentity = nil } }
            // The chain was forgotten or replaced while the answer was on its way.
            guard shown.from <= link.chains.start(after: keys[user].chain) || !link.fetchAgain.contains(user) else {
                return fetchKeys(of: user)
            }
            append(shown, isFormer: step == .takeFormer, now: now, random: &random)
        case .refused where link.fetchAgain.contains(user): fetchKeys(of: user)
        case .refused("NO_KEYS", _) where user == self.user:
            uploadChain(from: 0)
            link.backOff(user, now: now)
        case .refused(let code, _) where code == "NO_KEYS" || code == "UNKNOWN_USER":
            for draft in drafts where draft.to == Address(user) && draft.posted == nil {
                if code == "NO_KEYS", !draft.isQuestion { tellKeyless(user) } else { refuse(draft) }
            }
            if code == "UNKNOWN_USER" { excuseOwnDevices(about: user) }
            if code == "UNKNOWN_USER", user != self.user, identity(of: user) != nil {
                noteChecked(user, isMissing: true)
            }
            // Each question for an unknown user counts against a limit.
            if !isCheck, code == "NO_KEYS" || !keys[user].chain.entries.isEmpty { link.backOff(user, now: now) }
            if people[user]?.hasNewIdentity != true { openWaiting(from: user, now: now) }
        default:
            link.unanswered[user] = unanswered + 1
            // A group waits during the first four pauses.
            link.scheduleRefetch(
                user, at: now + EncryptedSession.failurePause * UInt64(min(max(unanswered - 2, 1), 15)))
        }
    }

    /// Tells the person once for each connection.
    mutating func tellKeyless(_ user: UserName) {
        if link.reportedKeyless.insert(user).inserted { tell(.hasNoKeys(user)) }
    }

    /// Whether the nodes have said on this connection that an account has no keys, and none have come since.
    public func hasNoKeys(_ user: UserName) -> Bool {
        link.reportedKeyless.contains(user) && keys[user].chain.identity == nil
    }

    private mutating func append(_ answer: KeysAnswer, isFormer: Bool, now: WallTime, random: inout some Randomness) {
        let user = answer.user
        let before = keys[user].chain
        let mayBeShorter = user == self.user || link.agreed.contains(user)
        var isBehind: Bool = answer.length < before.entries.count
        do throws(Refused) {
            guard let shown = try link.chains.take(answer, known: before) else { return fetchKeys(of: user) }
            if try take(shown, isEndExpected: user == self.user || !isBehind, now: now) { isBehind = false }
            guard !isBehind || mayBeShorter else { throw Refused(.chain, "the server shows a shorter chain") }
        } catch {
            count(error.code)
            distrust(user)
            link.backOff(user, now: now)
            return openWaiting(from: user, now: now)
        }
        if isFormer { return readAsFormer(user, now: now) }
        if people[user]?.holder.isFormer == true { changePerson(user) { $0.holder.isFormer = false } }
        if user == self.user, isBehind { uploadChain(from: answer.length) }
        let hasNews: Bool = !answer.entries.isEmpty && keys[user].chain.head != before.head
        let isComplete: Bool = !hasNews || keys[user].chain.entries.count >= answer.length
        guard isComplete, link.fetchAgain.remove(user) == nil else { return fetchKeys(of: user) }
        if needsPrekeys(of: user), link.takePrekeys(answer, keys, nextID: nextID, now: now) {
            link.scheduleRefetch(user, at: now + EncryptedSession.newDevicePause)
        }
        if user == self.user, !isBehind {
            checkOwnChain(now: now)
            continueChange()
            comparePrekey(answer.prekeys[keys.own.device], now: now)
            renewPrekey(now: now, random: &random)
        }
        recheckMismatches(about: user, now: now)
        openWaiting(from: user, now: now)
    }

    /// Takes the server's chain. Returns whether it is a fork: it has replaced the stored one, or waits for the person.
    private mutating func take(_ shown: DeviceChain, isEndExpected: Bool, now: WallTime) throws(Refused) -> Bool {
        let owner: UserName = shown.user
        let known: DeviceChain = keys[owner].chain
        let before: ChainForks = people[owner]?.forks ?? ChainForks()
        var forks: ChainForks = before
        let isExpected: Bool = isEndExpected && !link.lagging.contains(owner)
        let verdict: ChainForks.Verdict = forks.judge(
            shown, known: known, isVerified: isVerified(owner), isEndExpected: isExpected)
        if forks != before { changePerson(owner) { $0.forks = forks } }
        switch verdict {
        case .keep: break
        case .extend:
            keys.extendChain(to: shown)
            if !known.entries.isEmpty { noteDevices(since: known, now: now) }
        case .replace:
            replaceChain(by: shown, now: now)
            if owner != user { tell(.chainReplaced(owner)) }
        case .ask:
            if forks != before { tell(.chainsDiffer(owner)) }
            if owner != user { link.backOff(owner, now: now) }
            let removals: [[UInt8]] = owner == user ? try forks.lostRemovals(known: known, by: keys.own) : []
            guard !removals.isEmpty, link.uploadedFrom != shown.entries.count else { break }
            link.uploadedFrom = shown.entries.count
            ask(.appendEntries(removals, at: shown.entries.count))
        }
        return verdict == .replace || verdict == .ask
    }

    mutating func replaceChain(by chain: DeviceChain, now: WallTime) {
        let known: DeviceChain = keys[chain.user].chain
        changePerson(chain.user) { $0.forks.replace(known, by: chain) }
        keys.replaceChain(by: chain)
        link.fetched[chain.user] = nil
        excuseOwnDevices(about: chain.user)
        noteDevices(since: known, now: now)
        // What the new devices have written is opened with the next answer.
        for (index, waiting) in unread.enumerated()
        where waiting.incoming.place.from == chain.user && !waiting.incoming.place.to.isGroup {
            if known.keys(of: waiting.incoming.writer.device) == nil { unread[index].message = nil }
            changes.insert(.unread(waiting.id))
        }
    }

    private mutating func noteDevices(since before: DeviceChain, now: WallTime) {
        let chain: DeviceChain = keys[before.user].chain
        for device in chain.devices where !before.devices.contains(device) {
            link.learnedAt[Reader(user: chain.user, device: device.id)] = now
            if chain.user == user, device.id != keys.own.device { tell(.deviceAdded(device.id)) }
        }
        let signers: [DeviceID] = chain.entries.dropFirst(before.entries.count).map(DeviceChain.signer)
        if chain.user == user, signers.contains(keys.own.device) || !chain.continues(before) { announceChain(now: now) }
    }

    /// A chain that breaks the rules is never taken. The person decides whether to go on.
    private mutating func distrust(_ user: UserName) {
        guard people[user]?.mismatch?.isReported != true else { return }
        let view = ChainView(of: keys[user].chain, keys[user].chain)
        changePerson(user) { $0.mismatch = PersonState.Mismatch(view: view, to: user, isReported: true) }
        tell(.chainsDiffer(user))
    }

    /// The prekeys of those devices with which a session must begin. A bad one leaves out only its device.
    mutating func checkedPrekeys(of readers: [Reader], renews: Bool, now: WallTime) -> [Reader: CheckedPrekey] {
        var checked: [Reader: CheckedPrekey] = [:]
        for reader in readers where renews || keys.lacksSession(with: reader, now: now) {
            guard let published = link.fetched[reader.user]?.prekeys[reader] else { continue }
            do throws(Refused) {
                checked[reader] = try CheckedPrekey(published, of: try keys.party(reader))
            } catch {
                count(error.code)
            }
        }
        return checked
    }

    /// Opens the messages that waited for this account's chain.
    private mutating func openWaiting(from user: UserName, now: WallTime) {
        for waiting in unread where waiting.message == nil && waiting.incoming.place.from == user {
            openAgain(waiting, now: now)
        }
        keysArrived(of: user)
    }

    /// Opens what the stored chain can open, and encrypts nothing more for it.
    private mutating func readAsFormer(_ user: UserName, now: WallTime) {
        link.fetched[user] = nil
        if keys[user].chain.identity != nil { changePerson(user) { $0.holder.isFormer = true } }
        for waiting in NameBacklog(of: user, in: self).known { openAgain(waiting, now: now) }
    }

    /// Whether a device belongs to the stored chain of a former holder. No answer can add to what is known of it.
    func isFormer(_ writer: Reader) -> Bool {
        people[writer.user]?.holder.isFormer == true && keys[writer.user].chain.names(writer.device)
    }

    // MARK: New identities

    private mutating func takeNewIdentity(_ identity: [UInt8], of user: UserName) {
        if user == self.user, isVerified(user) {
            tell(.removed)
            link.scheduleRefetch(user, at: .highest)
        } else if user != self.user, people[user]?.isVerified == true || people[user]?.hasNewIdentity == true {
            awaitAgreement(to: identity, of: user)
        } else {
            forgetIdentity(of: user)
            if user != self.user { tell(.newIdentity(user, mustAgree: hasNewHolder(user))) }
            fetchKeys(of: user)
        }
    }

    private mutating func awaitAgreement(to identity: [UInt8], of user: UserName) {
        excuseOwnDevices(about: user)
        guard people[user]?.newIdentity != identity else { return }
        changePerson(user) { $0.newIdentity = identity }
        tell(.newIdentity(user, mustAgree: true))
    }

    /// Another device of this account may have seen the chain of another identity, or of an account that is deleted.
    private mutating func excuseOwnDevices(about other: UserName) {
        guard let mismatch = people[user]?.mismatch, mismatch.to == other, !mismatch.isReported else { return }
        changePerson(user) { $0.mismatch = nil }
    }

    mutating func forgetIdentity(of user: UserName) {
        keys.forget(user)
        link.chains.forget(user)
        link.groups.claims[user] = nil
        // A view of the old chain can never agree with the new one.
        if people[self.user]?.mismatch?.to == user { changePerson(self.user) { $0.mismatch = nil } }
        // The server can make a new identity, so it must not be able to ask for what the old one got.
        copies.removeReader(user)
        for index in drafts.indices where drafts[index].posted != nil || !drafts[index].isComposed {
            if drafts[index].to.user == user { drafts[index].only?.removeAll() }
            drafts[index].posted?.readers.removeAll { $0.user == user }
            drafts[index].slots?.removeAll { $0.user == user }
            changes.insert(.draft(drafts[index].id))
        }
        link.fetched[user] = nil
        changePerson(user) { $0.forgetIdentity() }
    }
}
