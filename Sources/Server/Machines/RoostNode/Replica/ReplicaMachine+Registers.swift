import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

extension ReplicaMachine {
    mutating func prepare(
        _ key: Address, ballot: Ballot, slot: Slot, token: GatewayToken, gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        let (state, reply) = (registers[key]?.state ?? RegisterState()).preparing(ballot)
        switch reply {
        case .promised(let accepted, let value):
            let answer = GatewayReply(token: token, kind: .registerPromised(ballot, accepted: accepted, value: value))
            keep(state, of: key, slot: slot, answer: answer, to: gateway, into: &actions)
        case .conflict(let promised):
            let answer = GatewayReply(token: token, kind: .registerConflict(ballot, promised: promised))
            actions.append(.send(gateway, .reply(answer)))
        }
    }

    mutating func accept(
        _ key: Address, ballot: Ballot, value: [UInt8], slot: Slot, token: GatewayToken, gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        let (state, reply) = (registers[key]?.state ?? RegisterState()).accepting(ballot, value: value)
        switch reply {
        case .accepted:
            let answer = GatewayReply(token: token, kind: .registerAccepted(ballot))
            announceInvitations(in: value, at: key, of: slot, into: &actions)
            tellKeys(key, value, into: &actions)
            takeRelease(key, value)
            keep(state, of: key, slot: slot, answer: answer, to: gateway, into: &actions)
            for lost in takeAccount(key, of: slot, value, isProposed: true) { actions.append(lost) }
            presenceRuleMayHaveChanged(by: key)
            releaseWithheld(afterChangeOf: key)
            note(.accountChanged, ofRegister: key)
        case .conflict(let promised):
            let answer = GatewayReply(token: token, kind: .registerConflict(ballot, promised: promised))
            actions.append(.send(gateway, .reply(answer)))
        }
    }

    /// Logs a register's new state. The answer is sent when the record is on disk.
    private mutating func keep(
        _ state: RegisterState, of key: Address, slot: Slot, answer: GatewayReply, to gateway: NodeID,
        into actions: inout [ShardAction]
    ) {
        enter(key, of: slot)
        registers[key, default: Register()].state = state
        let token = newToken()
        let version = ring?.version(of: slot) ?? 0
        appends[token] = .register(key: key, state, slot: slot, version: version, gateway: gateway, answer)
        let record = ReplicaRecord.register(key: key, state).logRecord(slot: slot)
        actions.append(.append([record], isDurable: true, token: token))
    }

    /// Applies an account's value: its devices decide what the mailbox waits for, and its state whether there is one.
    /// Returns the notices for sessions that this ends.
    ///
    /// Senders are told of a deletion only when it `isProposed`. An owner that learns of it from its log or from
    /// another owner may lack acks, and would report delivered messages as lost.
    @discardableResult
    mutating func takeAccount(_ key: Address, of slot: Slot, _ value: [UInt8], isProposed: Bool = false)
        -> [ShardAction]
    {
        var actions: [ShardAction] = []
        if key.kind == .part {
            takePeople(key, of: slot, value, into: &actions)
            takeHome(key, value, into: &actions)
        }
        if key.isGroup { takeGroup(key, of: slot, value) }
        guard key.kind == .user, let account = ReplicaMachine.account(in: value) else { return actions }
        let devices = account.devices.map(\.id)
        let index = enter(key, of: slot)
        var entry = entries.values[index]
        entry.accountState = account.state
        entry.isAccount = !account.state.isDeleted
        let (sharedReads, wasOpen) = (entry.sharesReads, entry.isOpen)
        entry.sharesReads = account.profile.privacy.readReceipts
        entry.presence = account.profile.privacy.presence
        switch account.state {
        case .active, .disabled:
            entry.mailbox.setDevices(devices, freed: &freed)
        case .closing:
            // This value may still be superseded; only the next value confirms it.
            break
        case .deleted:
            if isProposed { reportUndelivered(to: key, at: index) }
            deleteWithheld(of: key)
            entry.mailbox.release(into: &freed)
            entry.mailbox = Mailbox()
            freed.add(segment: entry.lastSeen.segment, bytes: PendingMessage.headBytesEstimate)
            entry.lastSeen = LastSeen()
        }
        let farewell = entry.accountState.farewell
        entry.subscriptions.removeAll { subscription in
            let isRemoved = !devices.contains(subscription.device)
            guard let kind = isRemoved ? .deviceRemoved : farewell else { return false }
            actions.append(
                .send(subscription.gateway, .reply(GatewayReply(token: subscription.session, kind: kind))))
            sessionUsers.removeValue(
                forKey: SessionName(node: subscription.gateway, session: subscription.session))
            return true
        }
        for subscription in entry.subscriptions { reportChangedToken(to: subscription, account, into: &actions) }
        if devices.count > 1 {
            for subscription in entry.subscriptions {
                let kind = GatewayReply.Kind.devicesChanged(count: devices.count)
                actions.append(
                    .send(subscription.gateway, .reply(GatewayReply(token: subscription.session, kind: kind))))
            }
        }
        entries.values[index] = entry
        var consent = entry.mailbox.consent
        consent.owner = account.name
        consent.firstMessages = account.profile.privacy.firstMessages
        setConsent(consent, at: index, into: &actions)
        if sharedReads != entry.sharesReads || wasOpen != entries.values[index].isOpen {
            sendSettings(at: index, wasOpen: wasOpen, into: &actions)
        }
        noteFullyAcked(at: index)
        return actions
    }

    func registers(failing test: (Address, [UInt8]) -> Bool) -> [Address] {
        registers.compactMap { test($0.key, $0.value.state.value) ? nil : $0.key }.sorted()
    }

    /// A user's account as this owner has it, whether decided or not.
    func storedAccount(of user: Address) -> Account? {
        registers[user].flatMap { ReplicaMachine.account(in: $0.state.value) }
    }

    /// Decodes a stored account; `nil` if there is none or this version cannot read it.
    static func account(in value: [UInt8]) -> Account? {
        guard !value.isEmpty else { return nil }
        do throws(ByteReaderError) {
            return try Account(decoding: value)
        } catch {
            return nil
        }
    }
}
