import RoostConsensus
import RoostCore
import RoostMailbox
import RoostRing
import RoostSession

/// Receipts: reports what this node's readers have stored and seen to the senders, and forwards receipts to this node's
/// clients.
extension GatewayMachine {
    // MARK: Reporting

    /// Reports that a person has seen a stream up to this number. If the person hides reads, others only learn that the
    /// messages were delivered.
    mutating func reportRead(
        _ key: StreamKey, upTo: StreamNumber, sender: Address, session: GatewayToken, user: Address,
        into actions: inout [ShardAction]
    ) {
        // Copies from the user's own devices have no reader to report.
        guard !key.isCopy else { return }
        let seen = ReplicaRequest.Kind.acknowledge(
            .init(user: user, by: .person, key: key, sender: sender, upTo: upTo))
        sentReceipts.note(.init(mailbox: user, key: key, reader: nil), seen)
        sendToOwners(of: user, seen, into: &actions)
        guard !hiddenSessions.contains(session) else { return }
        let isShared = sessions.index(forKey: session).map { sessions.values[$0].sharesReads } ?? false
        notifySender(
            sender, key: key, reader: user, deliveredUpTo: upTo, readUpTo: isShared ? upTo : 0, into: &actions)
    }

    mutating func notifySender(
        _ sender: Address, key: StreamKey, reader: Address, deliveredUpTo: StreamNumber, readUpTo: StreamNumber,
        into actions: inout [ShardAction]
    ) {
        let progress = ReceiptProgress(
            deliveredUpTo: deliveredUpTo, readUpTo: readUpTo, deliveredAt: wallTime,
            readAt: readUpTo > 0 ? wallTime : 0)
        sendReceipt(progress, of: key, to: sender, reader: reader, into: &actions)
    }

    private mutating func sendReceipt(
        _ progress: ReceiptProgress, of key: StreamKey, to sender: Address, reader: Address,
        into actions: inout [ShardAction]
    ) {
        var progress = progress
        let receipt = ReplicaRequest.Receipt(user: sender, key: key, reader: reader, progress)
        sendToOwners(of: sender, .receipt(receipt, token: sentReceipts.token), into: &actions)
        let name = SentReceipts.Name(mailbox: sender, key: key, reader: reader)
        if case .receipt(let last, _) = sentReceipts.last(name) { _ = progress.merge(last.progress) }
        sentReceipts.note(
            name, .receipt(.init(user: sender, key: key, reader: reader, progress), token: sentReceipts.token))
    }

    /// Forwards a receipt that an owner reports in place of the reader's gateway.
    mutating func forward(_ notice: ReplicaMachine.Notice, into actions: inout [ShardAction]) {
        notifySender(
            notice.sender, key: notice.key, reader: notice.reader, deliveredUpTo: notice.deliveredUpTo,
            readUpTo: notice.readUpTo, into: &actions)
    }

    /// Handles a change of the user's privacy: whether everybody may learn at once when a device stores a message.
    mutating func opennessChanged(_ session: GatewayToken, isOpen: Bool, into actions: inout [ShardAction]) {
        guard isOpen else {
            if sessions.index(forKey: session) != nil { hiddenSessions.insert(session) }
            return
        }
        guard hiddenSessions.remove(session) != nil, let machine = sessions[session]?.machine, let user = machine.user
        else { return }
        // Owners that knew of the change before this gateway reported no deliveries in the meantime.
        for (key, sender, upTo) in machine.stored where !key.isCopy {
            notifySender(sender, key: key, reader: user, deliveredUpTo: upTo, readUpTo: 0, into: &actions)
        }
    }

    /// Reports messages that expired before any device stored them to the owners of their sender's mailbox.
    mutating func reportExpired(_ expired: ReplicaMachine.ExpiredMessages, into actions: inout [ShardAction]) {
        sendReceipt(
            ReceiptProgress(expired: expired.numbers), of: expired.key, to: expired.sender, reader: expired.user,
            into: &actions
        )
    }

    // MARK: Reporting again

    /// Repeats recent receipts to an owner that is reachable again: they may have been lost.
    mutating func resendReceipts(to owner: NodeID, into actions: inout [ShardAction]) {
        guard let ring else { return }
        for (mailbox, kind) in sentReceipts.all(where: { ring.owners(of: ring.slot(of: $0)).contains(owner) }) {
            let slot = ring.slot(of: mailbox)
            actions.append(
                .send(owner, .request(ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: kind))))
        }
    }

    /// Repeats recent receipts for slots with a new version: the old owners may have dropped them.
    mutating func resendReceipts(where hasChanged: (Slot) -> Bool, into actions: inout [ShardAction]) {
        guard let ring else { return }
        for (mailbox, kind) in sentReceipts.all(where: { hasChanged(ring.slot(of: $0)) }) {
            sendToOwners(of: mailbox, kind, into: &actions)
        }
    }

    /// Notes an owner that refused a receipt because it uses another version of the slot. It gets the receipt again at
    /// the next tick.
    mutating func receiptRefused(_ token: GatewayToken, by owner: NodeID) {
        if token == sentReceipts.token { sentReceipts.refusingOwners.insert(owner) }
    }

    /// Repeats refused receipts, and forgets those that all owners must have.
    mutating func tickReceipts(now: Instant, into actions: inout [ShardAction]) {
        guard let ring else { return }
        let refusingOwners = sentReceipts.refusingOwners.sorted()
        sentReceipts.refusingOwners = []
        for owner in refusingOwners { resendReceipts(to: owner, into: &actions) }
        sentReceipts.tick(now: now) { mailbox in
            ring.owners(of: ring.slot(of: mailbox)).contains { unreachable.contains($0) }
        }
    }

    // MARK: Forwarding

    /// Forwards a reader's progress on a stream of the session's user.
    mutating func receiptReported(
        _ token: GatewayToken, slot: Slot, _ receipt: StreamReceipt, by owner: NodeID, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard isKnown(token, slot: slot, owner: owner, into: &actions) else { return }
        var receipt = receipt
        // People who hide their own reads do not see those of others.
        if let index = sessions.index(forKey: token), !sessions.values[index].sharesReads { receipt.readUpTo = 0 }
        step(token, now: now, into: &actions) { machine, output in machine.receipt(receipt, into: &output) }
    }

    /// Tells the session that its person has seen a stream up to this number, on this device or another.
    mutating func seenElsewhere(
        _ token: GatewayToken, slot: Slot, _ key: StreamKey, sender: Address, upTo: StreamNumber, by owner: NodeID,
        now: Instant, into actions: inout [ShardAction]
    ) {
        guard isKnown(token, slot: slot, owner: owner, into: &actions) else { return }
        step(token, now: now, into: &actions) { machine, output in
            machine.seenElsewhere(key, from: sender, upTo: upTo, into: &output)
        }
    }

    // MARK: Whether reads are shared

    /// An owner's account settings differ from the session's. The change may not have been decided, so this reads the
    /// account.
    mutating func settingsChanged(
        _ session: GatewayToken, sharesReads: Bool, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let index = sessions.index(forKey: session), let user = sessions.values[index].machine.user,
            sessions.values[index].sharesReads != sharesReads, !sessions.values[index].isReadingSettings
        else { return }
        sessions.values[index].isReadingSettings = true
        read(user, for: .settings(session), now: now, into: &actions)
    }

    mutating func settingsRead(
        _ session: GatewayToken, _ answer: RegisterAnswer, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let index = sessions.index(forKey: session) else { return }
        sessions.values[index].isReadingSettings = false
        guard case .value(let value) = answer, let account = GatewayMachine.account(in: value) else { return }
        sessions.values[index].sharesReads = account.profile.privacy.readReceipts
    }
}
