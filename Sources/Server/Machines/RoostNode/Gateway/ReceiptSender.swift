import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore
import RoostSession

/// Reports what a gateway's readers have stored and seen to their owners and to the senders, and repeats what may have
/// been lost.
package struct ReceiptSender: Sendable {
    /// The token of all receipts, by which refusals are recognised.
    let token: GatewayToken
    /// Whether the shard's event loop is mostly idle: then the basket saves nothing worth a sender's wait.
    var isLoopIdle: Bool = false
    /// Acks and reads that wait for others.
    private var basket = AckBasket()
    private var sent = SentReceipts()
    /// Owners that have refused a receipt.
    private var refusingOwners: Set<NodeID> = []
    /// Mailboxes whose home has refused a receipt with `elsewhere`.
    private var refusedMailboxes: Set<Address> = []

    package init(token: GatewayToken) { self.token = token }

    /// When to call `reportDue` and `resendDue` next.
    var nextDeadline: Instant { min(basket.nextDeadline, sent.nextDeadline) }

    /// Whether there is something to tick for even without sessions.
    var hasRefusals: Bool { !refusedMailboxes.isEmpty }

    package var forgottenCount: Int { sent.forgotten }

    // MARK: Reporting

    /// Puts a client's ack or read into the basket.
    mutating func gather(
        _ report: AckBasket.Report, of session: GatewayToken, _ sessions: inout Sessions, _ view: inout GatewayView,
        now: Instant, into actions: inout [ShardAction]
    ) {
        var report = report
        // A hidden read must not make the delivery receipt leave earlier: the sender could tell from that.
        report.isPrompt = !report.sender.isGroup || report.readUpTo > 0 && sessions.sharesReads(session)
        // Prompt reports wait only to share packets, and a single node sends none.
        if view.isAlone && report.isPrompt || isLoopIdle && !report.sender.isGroup {
            return send(report, of: session, &sessions, &view, &actions)
        }
        if !basket.add(report, of: session, now: now) { reportAll(of: session, &sessions, &view, into: &actions) }
    }

    /// Notes that acks have lowered a session's load. Returns whether its reports may still wait.
    mutating func note(_ before: DeliveryLoad, _ after: DeliveryLoad, of session: GatewayToken, window: Int) -> Bool {
        before == after || basket.note(before, after, of: session, window: window)
    }

    /// Sends the reports in the basket that are due.
    mutating func reportDue(
        _ sessions: inout Sessions, _ view: inout GatewayView, now: Instant, into actions: inout [ShardAction]
    ) {
        let (due, start) = (basket.takeDue(now: now), actions.count)
        for (session, report) in due { send(report, of: session, &sessions, &view, &actions) }
        // A list of one report's messages saves less than it costs.
        if due.count > 1 { ListPacker.pack(&actions, from: start, &view) }
    }

    /// Sends a session's reports without waiting any longer.
    mutating func reportAll(
        of session: GatewayToken, _ sessions: inout Sessions, _ view: inout GatewayView,
        into actions: inout [ShardAction]
    ) {
        for report in basket.take(of: session) { send(report, of: session, &sessions, &view, &actions) }
    }

    /// Tells the owners of the reader's mailbox, and then those of the sender's. If the person hides reads, the sender
    /// only learns that the messages were delivered.
    private mutating func send(
        _ report: AckBasket.Report, of session: GatewayToken, _ sessions: inout Sessions, _ view: inout GatewayView,
        _ actions: inout [ShardAction]
    ) {
        // The session knows its user's slot. To compute it takes a hash.
        guard let index = sessions.index(forKey: session), let user = sessions.values[index].machine.user,
            let slot = sessions.values[index].slot ?? view.ring?.slot(of: user)
        else { return }
        let (key, sender) = (report.key, report.sender)
        if report.storedUpTo > 0 {
            let device = StreamReader.device(sessions.values[index].machine.device)
            let stored = ReplicaRequest.Acknowledge(
                user: user, by: device, key: key, sender: sender, upTo: report.storedUpTo)
            view.sendToOwners(of: slot, .acknowledge(stored), into: &actions)
        }
        if report.readUpTo > 0 {
            let seen = ReplicaRequest.Kind.acknowledge(
                .init(user: user, by: .person, key: key, sender: sender, upTo: report.readUpTo))
            sent.note(.init(mailbox: user, key: key, reader: nil), seen)
            view.sendToOwners(of: slot, seen, into: &actions)
        }
        // A sender needs no delivery receipt for copies of its own messages.
        guard !key.isCopy, sessions.values[index].privacy.settings.isOpen else { return }
        notify(
            sender, key: key, reader: user, deliveredUpTo: max(report.storedUpTo, report.readUpTo),
            readUpTo: sessions.values[index].privacy.settings.sharesReads ? report.readUpTo : 0, &view, into: &actions)
    }

    /// Tells the owners of a sender how far a reader is.
    package mutating func notify(
        _ sender: Address, key: StreamKey, reader: Address, deliveredUpTo: StreamNumber, readUpTo: StreamNumber,
        expired: NumberRuns = NumberRuns(), _ view: inout GatewayView, into actions: inout [ShardAction]
    ) {
        let progress = ReceiptProgress(
            deliveredUpTo: deliveredUpTo, readUpTo: readUpTo, deliveredAt: view.clock.wallTime,
            readAt: readUpTo > 0 ? view.clock.wallTime : 0, expired: expired)
        send(progress, of: key, to: sender, reader: reader, &view, &actions)
    }

    private mutating func send(
        _ progress: ReceiptProgress, of key: StreamKey, to sender: Address, reader: Address, _ view: inout GatewayView,
        _ actions: inout [ShardAction]
    ) {
        var progress = progress
        let receipt = ReplicaRequest.Receipt(user: sender, key: key, reader: reader, progress)
        view.sendToOwners(of: sender, .receipt(receipt, token: token), into: &actions)
        let name = SentReceipts.Name(mailbox: sender, key: key, reader: reader)
        if case .receipt(let last, _) = sent.last(name) { _ = progress.merge(last.progress) }
        sent.note(name, .receipt(.init(user: sender, key: key, reader: reader, progress), token: token))
    }

    /// Sends a session's receipts after its user has stopped hiding. The owners may have learned of the change
    /// first, and then they left the receipts to the gateway.
    mutating func reportWithheld(_ state: GatewaySession, _ view: inout GatewayView, into actions: inout [ShardAction])
    {
        guard let user = state.machine.user else { return }
        for (key, sender, stored, read) in state.machine.reported where !key.isCopy {
            notify(
                sender, key: key, reader: user, deliveredUpTo: max(stored, read),
                readUpTo: state.privacy.settings.sharesReads ? read : 0, &view, into: &actions)
        }
    }

    /// Reports messages that no device of the reader will get.
    mutating func report(
        _ loss: LossReport, _ view: inout GatewayView, into actions: inout [ShardAction]
    ) {
        send(
            ReceiptProgress(expired: loss.numbers), of: loss.key, to: loss.mailbox, reader: loss.reader, &view, &actions
        )
    }

    // MARK: Reporting again

    /// Repeats recent receipts to an owner that is reachable again: they may have been lost.
    package mutating func resend(to owner: NodeID, _ view: GatewayView, now: Instant, into actions: inout [ShardAction])
    {
        sent.resend(to: .init(owners: [owner]), now: now)
        resendDue(view, now: now, into: &actions)
    }

    /// Repeats recent receipts for slots with a new version: the old owners may have dropped them. Without an old ring,
    /// that is all of them: the log replay may have found expired messages.
    mutating func resend(after old: RingTable?, _ view: GatewayView, now: Instant, into actions: inout [ShardAction]) {
        guard let ring = view.ring, !sent.isEmpty else { return }
        let slots = ring.allSlots.filter { slot in old.map { ring.hasChanged(slot, since: $0) } ?? true }
        sent.resend(to: .init(slots: Set(slots)), now: now)
        resendDue(view, now: now, into: &actions)
    }

    /// Repeats the next portion of the receipts, if it is due.
    mutating func resendDue(_ view: GatewayView, now: Instant, into actions: inout [ShardAction]) {
        guard let (receipts, targets) = sent.takeDue(now: now), let ring = view.ring else { return }
        for (name, kind) in receipts {
            let isNamed = targets.mailboxes.contains(name.mailbox)
            guard isNamed || !targets.slots.isEmpty || !targets.owners.isEmpty else { continue }
            let slot = view.slot(of: name.mailbox, in: ring)
            for owner in ring.owners(of: slot)
            where isNamed || targets.slots.contains(slot) || targets.owners.contains(owner) {
                view.send(kind, to: owner, of: slot, into: &actions)
            }
        }
    }

    /// Notes an owner that uses another version of a receipt's slot. It gets the receipt again at the next tick.
    package mutating func refused(by owner: NodeID) { refusingOwners.insert(owner) }

    /// Repeats the receipts for a mailbox that is not where they went: at once, or at the next tick.
    mutating func refused(about mailbox: Address, isAtOnce: Bool, now: Instant) {
        if isAtOnce { sent.resend(to: .init(mailboxes: [mailbox]), now: now) } else { refusedMailboxes.insert(mailbox) }
    }

    /// Repeats refused receipts, and forgets those that all owners must have.
    package mutating func tick(
        _ view: GatewayView, now: Instant, into actions: inout [ShardAction], isSearched: (Address) -> Bool
    ) {
        guard let ring = view.ring else { return }
        for owner in exchange(&refusingOwners, with: []).sorted() { resend(to: owner, view, now: now, into: &actions) }
        sent.resend(to: .init(mailboxes: exchange(&refusedMailboxes, with: [])), now: now)
        sent.tick(now: now, keepsAny: !view.unreachable.isEmpty) { mailbox in
            isSearched(mailbox)
                || !view.unreachable.isDisjoint(with: ring.owners(of: view.slot(of: mailbox, in: ring)))
        }
    }
}
