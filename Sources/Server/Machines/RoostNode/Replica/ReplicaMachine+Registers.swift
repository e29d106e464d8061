import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore

/// Where a register's new state comes from.
enum RegisterSource {
    /// A gateway, which gets the answer when the state is on disk.
    case proposal(GatewayReply, to: NodeID)
    /// Another owner or a backup. The caller logs it.
    case copy
    /// The log or a bundle. More records may follow, so the value has no effect yet.
    case record
    /// The same state again, after all records of its account.
    case lastRecord

    fileprivate var isProposal: Bool { if case .proposal = self { true } else { false } }
    fileprivate var isReplay: Bool { if case .record = self { true } else { false } }
}

extension ReplicaMachine {
    mutating func prepare(
        _ key: Address, ballot: Ballot, slot: Slot, token: GatewayToken, gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        let (state, reply) = (accounts.register(key)?.state ?? RegisterState()).preparing(ballot)
        switch reply {
        case .promised(let accepted, let value):
            let answer = GatewayReply(token: token, kind: .registerPromised(ballot, accepted: accepted, value: value))
            let index: Int = enter(key, of: slot)
            accounts[index].setRegister(state)
            keep([.register(key: key, state)], of: slot, answer: answer, to: gateway, into: &actions)
        case .conflict(let promised):
            actions.reply(.registerConflict(ballot, promised: promised), token: token, to: gateway)
        }
    }

    mutating func accept(
        _ key: Address, ballot: Ballot, value: [UInt8], slot: Slot, token: GatewayToken, gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        let (state, reply) = (accounts.register(key)?.state ?? RegisterState()).accepting(ballot, value: value)
        switch reply {
        case .accepted:
            let answer = GatewayReply(token: token, kind: .registerAccepted(ballot))
            take(state, at: key, of: slot, from: .proposal(answer, to: gateway), into: &actions)
        case .conflict(let promised):
            actions.reply(.registerConflict(ballot, promised: promised), token: token, to: gateway)
        }
    }

    func registers(failing test: (Address, [UInt8]) -> Bool) -> [Address] { accounts.registers(failing: test) }

    // MARK: New values

    /// The one way in which a register gets a value.
    mutating func take(
        _ state: RegisterState, at key: Address, of slot: Slot, from source: RegisterSource,
        into actions: inout [ShardAction]
    ) {
        let index: Int = enter(key, of: slot)
        let old: RegisterState = accounts[index].register?.state ?? RegisterState()
        let user: Address = key.whole
        let kind: StoredKind? = user.kind == .claim ? nil : key.storedKind
        accounts[index].setRegister(state)
        switch (kind, source) {
        case (.groups, .proposal):
            guard let index = accounts.index(of: user) else { break }
            accounts[index].announceInvitations(in: state.value, after: old.value, slot: slot, into: &actions)
        case (.keys, .proposal) where state.value != old.value:
            // The chain may not be decided yet.
            let length = UInt32(PublishedKeys.length(stored: state.value))
            accounts[user]?.tellAll(.keysChanged(length: length), into: &actions)
        case (.released, _):
            guard let mark = ReleaseMark(stored: state.value), mark != ReleaseMark(stored: old.value) else { break }
            let holder: Int = enter(user, of: slot)
            guard accounts[holder].forgetAll(before: mark, freed: &freed), !source.isReplay else { break }
            missing.doubtConfirmations(in: slot, of: ring, now: accounts.cache.time)
        default: break
        }
        switch source {
        case .proposal(let answer, let peer):
            keep([.register(key: key, state)], of: slot, answer: answer, to: peer, into: &actions)
        case .copy: guard state.accepted != old.accepted else { return }
        case .record: return
        case .lastRecord: break
        }
        switch kind {
        case .account: takeAccount(state.value, at: index, isProposed: source.isProposal, into: &actions)
        case .people: takePeople(state.value, of: user, in: slot, into: &actions)
        case .group: takeGroup(state.value, of: key, at: index)
        case .home, .firstHome: takeHome(state.value, of: user, into: &actions)
        default: break
        }
        if case .lastRecord = source { return }
        presence.noteRuleChange(by: key)
        if kind == .account || kind == .people { losses.releaseWithheld(of: user, &accounts, &presence) }
        if source.isProposal { waiting.note(.accountChanged, ofRegister: key, &accounts) }
    }

    /// Senders are told of a deletion only when it `isProposed`. An owner that learns of it from its log or from
    /// another owner may lack acks, and would report delivered messages as lost.
    private mutating func takeAccount(
        _ value: [UInt8], at index: Int, isProposed: Bool, into actions: inout [ShardAction]
    ) {
        guard let account = Account(stored: value) else { return }
        if account.state.isDeleted, case let user = accounts[index].address {
            if isProposed { losses.reportUndelivered(to: user, at: index, accounts) }
            if let withheld = user.withheld.flatMap({ accounts.index(of: $0) }) {
                accounts[withheld].deleteMailbox(freed: &freed)
            }
        }
        let before: (sharesReads: Bool, isOpen: Bool) = (accounts[index].sharesReads, accounts[index].isOpen)
        accounts[index].take(account, sessions: &sessions, freed: &freed, into: &actions)
        var consent: Consent = accounts[index].mailbox.consent
        (consent.owner, consent.firstMessages) = (account.name, account.profile.privacy.firstMessages)
        setConsent(consent, at: index, before: before, into: &actions)
        deletions.noteFullyAcked(&accounts[index])
    }

    private mutating func takePeople(
        _ value: [UInt8], of user: Address, in slot: Slot, into actions: inout [ShardAction]
    ) {
        // Lists of a later version are unreadable: the known ones stay.
        guard let name = user.user, let people = People(stored: value) else { return }
        let index: Int = enter(user, of: slot)
        let before: (sharesReads: Bool, isOpen: Bool) = (accounts[index].sharesReads, accounts[index].isOpen)
        var consent: Consent = accounts[index].mailbox.consent
        (consent.owner, consent.people) = (name, people)
        setConsent(consent, at: index, before: before, into: &actions)
    }

    /// Applies new lists and settings. The sessions get the message requests that are no longer held back, and this
    /// owner's view of the settings if it differs from that `before`.
    ///
    /// A replica that missed a change may hold messages back for longer; the session then gets them from the others. Or
    /// it may deliver messages that the others hold back, until it learns of the change.
    private mutating func setConsent(
        _ consent: Consent, at index: Int, before: (sharesReads: Bool, isOpen: Bool), into actions: inout [ShardAction]
    ) {
        if case let released = Set(accounts[index].mailbox.setConsent(consent)), !released.isEmpty {
            losses.noteExpired(in: released, of: accounts[index])
            for place in accounts[index].subscriptions.indices
            where accounts[index].offer(released, to: place, into: &actions) {
                pump(entry: index, subscription: place, into: &actions)
            }
        }
        guard case let entry = accounts[index], before != (entry.sharesReads, entry.isOpen) else { return }
        if entry.isOpen, !before.isOpen, !entry.subscriptions.isEmpty { recentlyOpened.insert(entry.address) }
        entry.tellAll(.settingsChanged(sharesReads: entry.sharesReads, isOpen: entry.isOpen), into: &actions)
    }

    private mutating func takeGroup(_ value: [UInt8], of group: Address, at index: Int) {
        guard let list = Group(stored: value), let id = group.group else { return }
        accounts.take(list, of: id, at: index, freed: &freed)
        if list.hasUnpublishedChanges || accounts.isOutdated(group, by: ring?.rewind) {
            unsequencedGroups.append(group)
        }
    }

    mutating func takeNewIdentity() -> Address? { newIdentities.popLast() }
}
