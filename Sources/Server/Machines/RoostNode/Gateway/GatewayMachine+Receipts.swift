import RoostConsensus
import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages
import RoostRegions
import RoostRing
import RoostServerCore
import RoostSession

/// Receipts: reports what this node's readers have stored and seen to the senders, and forwards receipts to this node's
/// clients.
extension GatewayMachine {
    // MARK: Reporting

    /// Puts a client's ack or read into the basket.
    mutating func gather(
        _ report: AckBasket.Report, of session: GatewayToken, now: Instant, into actions: inout [ShardAction]
    ) {
        var report = report
        // A hidden read must not make the delivery receipt leave earlier: the sender could tell from that.
        report.isPrompt =
            !report.sender.isGroup || report.readUpTo > 0 && sessions.sharesReads(session)
        // Prompt reports wait only to share packets, and a single node sends none.
        if isAlone && report.isPrompt || isLoopIdle && !report.sender.isGroup {
            return send(report, of: session, into: &actions)
        }
        if !basket.add(report, of: session, now: now) { reportAcks(of: session, into: &actions) }
    }

    /// Sends the reports in the basket that are due.
    mutating func reportDueAcks(now: Instant, into actions: inout [ShardAction]) {
        for (session, report) in basket.takeDue(now: now) { send(report, of: session, into: &actions) }
    }

    /// Sends a session's reports without waiting any longer.
    mutating func reportAcks(of session: GatewayToken, into actions: inout [ShardAction]) {
        for report in basket.take(of: session) { send(report, of: session, into: &actions) }
    }

    /// Tells the owners of the reader's mailbox, and then those of the sender's. If the person hides reads, the sender
    /// only learns that the messages were delivered.
    private mutating func send(_ report: AckBasket.Report, of session: GatewayToken, into actions: inout [ShardAction])
    {
        // The session knows its user's slot. To compute it takes a hash.
        guard let index = sessions.index(forKey: session), let user = sessions.values[index].machine.user,
            let slot = sessions.values[index].slot ?? ring?.slot(of: user)
        else { return }
        let (key, sender) = (report.key, report.sender)
        if report.storedUpTo > 0 {
            let device = StreamReader.device(sessions.values[index].machine.device)
            let stored = ReplicaRequest.Acknowledge(
                user: user, by: device, key: key, sender: sender, upTo: report.storedUpTo)
            sendToOwners(of: slot, .acknowledge(stored), into: &actions)
        }
        if report.readUpTo > 0 {
            let seen = ReplicaRequest.Kind.acknowledge(
                .init(user: user, by: .person, key: key, sender: sender, upTo: report.readUpTo))
            sentReceipts.note(.init(mailbox: user, key: key, reader: nil), seen)
            sendToOwners(of: slot, seen, into: &actions)
        }
        // A sender needs no delivery receipt for copies of its own messages.
        guard !key.isCopy, sessions.values[index].privacy.settings.isOpen else { return }
        notifySender(
            sender, key: key, reader: user, deliveredUpTo: max(report.storedUpTo, report.readUpTo),
            readUpTo: sessions.values[index].privacy.settings.sharesReads ? report.readUpTo : 0, into: &actions)
    }

    mutating func notifySender(
        _ sender: Address, key: StreamKey, reader: Address, deliveredUpTo: StreamNumber, readUpTo: StreamNumber,
        expired: NumberRuns = NumberRuns(), into actions: inout [ShardAction]
    ) {
        let progress = ReceiptProgress(
            deliveredUpTo: deliveredUpTo, readUpTo: readUpTo, deliveredAt: wallTime,
            readAt: readUpTo > 0 ? wallTime : 0, expired: expired)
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
            readUpTo: notice.readUpTo, expired: notice.expired, into: &actions)
    }

    /// Sends a session's receipts after its user has stopped hiding. The owners may have learned of the change
    /// first, and then they left the receipts to the gateway.
    mutating func reportWithheld(by state: GatewaySession, into actions: inout [ShardAction]) {
        guard let user = state.machine.user else { return }
        for (key, sender, stored, read) in state.machine.reported where !key.isCopy {
            notifySender(
                sender, key: key, reader: user, deliveredUpTo: max(stored, read),
                readUpTo: state.privacy.settings.sharesReads ? read : 0, into: &actions)
        }
    }

    /// Reports messages that no device of the reader will get.
    mutating func report(_ loss: ReplicaMachine.LossReport, into actions: inout [ShardAction]) {
        let progress = ReceiptProgress(expired: loss.numbers)
        sendReceipt(progress, of: loss.key, to: loss.mailbox, reader: loss.reader, into: &actions)
    }

    // MARK: Reporting again

    /// Repeats recent receipts to an owner that is reachable again: they may have been lost.
    mutating func resendReceipts(to owner: NodeID, now: Instant, into actions: inout [ShardAction]) {
        sentReceipts.resend(to: .init(owners: [owner]), now: now)
        resendDueReceipts(now: now, into: &actions)
    }

    /// Repeats recent receipts for slots with a new version: the old owners may have dropped them.
    mutating func resendReceipts(where hasChanged: (Slot) -> Bool, now: Instant, into actions: inout [ShardAction]) {
        guard let ring, !sentReceipts.isEmpty else { return }
        sentReceipts.resend(to: .init(slots: Set(ring.allSlots.filter(hasChanged))), now: now)
        resendDueReceipts(now: now, into: &actions)
    }

    /// Repeats the next portion of the receipts, if it is due.
    mutating func resendDueReceipts(now: Instant, into actions: inout [ShardAction]) {
        guard let (receipts, targets) = sentReceipts.takeDue(now: now), let ring else { return }
        for (name, kind) in receipts {
            let isNamed = targets.mailboxes.contains(name.mailbox)
            guard isNamed || !targets.slots.isEmpty || !targets.owners.isEmpty else { continue }
            let slot = slot(of: name.mailbox, in: ring)
            for owner in ring.owners(of: slot)
            where isNamed || targets.slots.contains(slot) || targets.owners.contains(owner) {
                let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: kind)
                actions.append(.send(owner, .request(request)))
            }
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
        for owner in refusingOwners { resendReceipts(to: owner, now: now, into: &actions) }
        let refused = exchange(&sentReceipts.refusedMailboxes, with: [])
        sentReceipts.resend(to: .init(mailboxes: refused), now: now)
        // Moved out: the closure reads this machine.
        let placeholder = SentReceipts(token: sentReceipts.token)
        var receipts = exchange(&sentReceipts, with: placeholder)
        receipts.tick(now: now) { mailbox in
            guard !unreachable.isEmpty else { return false }
            return homes.searches.contains(mailbox)
                || ring.owners(of: slot(of: mailbox, in: ring)).contains { unreachable.contains($0) }
        }
        sentReceipts = receipts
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
        if let index = sessions.index(forKey: token), !sessions.values[index].privacy.settings.sharesReads {
            receipt.readUpTo = 0
        }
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
}
