import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Receipts: each of the sender's devices learns how far readers are. It gets a receipt again at every subscription
/// until it says that it knows it.
///
/// The receipt's log record also says which devices know it. A record is written each time the maxima rise, with the
/// knowledge at that time. Later knowledge waits for the next record, or at most for ``receiptPause``. A crash can lose
/// that much of it, and some receipts are then sent twice.
extension ReplicaMachine {
    /// How long the knowledge of a device may be only in memory.
    static let receiptPause = TimeSpan.seconds(60)

    /// Handles a receipt from a reader's gateway.
    mutating func apply(_ receipt: ReplicaRequest.Receipt, slot: Slot, into actions: inout [ShardAction]) {
        let index = enter(receipt.user, of: slot)
        guard !entries.values[index].accountState.isDeleted else { return }
        if let merged = merge(receipt, of: slot, into: &actions) {
            logMark(.receipt(merged), slot: slot, into: &actions)
        }
    }

    /// Merges a receipt from a gateway or another owner, and sends the sessions what is new.
    /// - Returns: the merged receipt, to be logged; `nil` if it contained nothing new.
    mutating func merge(
        _ receipt: ReplicaRequest.Receipt, of slot: Slot, into actions: inout [ShardAction]
    ) -> ReplicaRequest.Receipt? {
        let index = enter(receipt.user, of: slot)
        let key = ReceiptTable.Key(stream: receipt.key, reader: receipt.reader)
        let withholding = entries.values[index].isOfWithheld ? receipt.user.withholdingUser : nil
        if let withholding, entries[withholding]?.accountState.isDeleted == true { return nil }
        let rise = store(receipt.progress, as: key, inEntry: index)
        guard rise.isAny else { return nil }
        if let withholding, let lowest = receipt.progress.expired.runs.first?.from {
            releaseWithheld(receipt.key, from: receipt.reader, to: withholding, above: lowest.previous)
        }
        if receipt.user.isGroup { presenceMayHaveChanged(of: receipt.user) }
        // People who hide their own reads do not see those of others.
        let isNews = rise.isOfDelivered || rise.isOfReads && entries.values[index].sharesReads
        if isNews, let progress = entries.values[index].mailbox.receipts.entries[key]?.progress {
            for subscription in entries.values[index].subscriptions where subscription.mode == .full {
                sendReceipt(key, progress, to: subscription, slot: slot, into: &actions)
            }
        }
        return logged(receipt)
    }

    /// Merges progress into the receipts of a mailbox, and returns what has risen.
    mutating func store(
        _ progress: ReceiptProgress, as key: ReceiptTable.Key, inEntry index: Int
    ) -> ReceiptProgress.Rise {
        // The receipts of a group are its members' positions, which must stay.
        if entries.values[index].mailbox.receipts.isFull, !entries.keys[index].isGroup {
            entries.values[index].mailbox.receipts.makeRoom(for: key, freed: &freed)
        }
        return entries.values[index].mailbox.receipts.merge(key, progress)
    }

    /// A receipt's current value, for a record that is about to be written.
    mutating func logged(_ receipt: ReplicaRequest.Receipt) -> ReplicaRequest.Receipt? {
        let mark = Mark.receipt(receipt.user, receipt.key, reader: receipt.reader)
        guard case .receipt(let latest) = current(mark)?.record else { return nil }
        if unloggedReceipts.index(forKey: mark) != nil { unloggedReceipts.removeValue(forKey: mark) }
        return latest
    }

    /// Notes which receipts a device knows.
    mutating func apply(_ known: ReplicaRequest.ReceiptsKnown) {
        guard let index = entries.index(forKey: known.user),
            entries.values[index].mailbox.devices.contains(known.device)
        else { return }
        for receipt in known.receipts {
            let isNew = entries.values[index].mailbox.receipts.learn(
                .init(stream: receipt.key, reader: receipt.reader),
                .init(
                    device: known.device, deliveredUpTo: receipt.deliveredUpTo, readUpTo: receipt.readUpTo,
                    expired: receipt.expired.count))
            guard isNew else { continue }
            unloggedReceipts[.receipt(known.user, receipt.key, reader: receipt.reader)] = ()
        }
    }

    /// Logs a portion of the knowledge of devices that no other record has taken along.
    mutating func logUnloggedReceipts(into actions: inout [ShardAction]) {
        let marks = Array(unloggedReceipts.keys.suffix(16 * ReplicaMachine.marksAtOnce))
        for mark in marks { unloggedReceipts.removeValue(forKey: mark) }
        for start in stride(from: 0, to: marks.count, by: ReplicaMachine.marksAtOnce) {
            logMarks(marks[start...].prefix(ReplicaMachine.marksAtOnce).compactMap(current), into: &actions)
        }
    }

    /// Sends a newly subscribed device the receipts that it has not confirmed.
    func sendReceipts(
        of user: Address, to device: DeviceID, wallTime: WallTime, slot: Slot, into actions: inout [ShardAction]
    ) {
        guard let entry = entries[user],
            let subscription = entry.subscriptions.first(where: { $0.device == device && $0.mode == .full })
        else { return }
        let unknown = entry.mailbox.receipts.unknown(
            to: device, butReads: !entry.sharesReads, wallTime: wallTime)
        for (key, progress) in unknown { sendReceipt(key, progress, to: subscription, slot: slot, into: &actions) }
    }

    private func sendReceipt(
        _ key: ReceiptTable.Key, _ progress: ReceiptProgress, to subscription: Subscription, slot: Slot,
        into actions: inout [ShardAction]
    ) {
        let receipt = StreamReceipt(
            reader: key.reader, key: key.stream, deliveredUpTo: progress.deliveredUpTo, readUpTo: progress.readUpTo,
            expired: progress.expired)
        reply(
            .receipt(slot: slot, receipt), token: subscription.session, to: subscription.gateway, into: &actions)
    }

    // MARK: Read elsewhere

    /// Tells the person's devices how far they have read a stream: messages read on one device are not new on another.
    func sendSeen(_ seen: ReplicaRequest.Acknowledge, slot: Slot, into actions: inout [ShardAction]) {
        guard let index = entries.index(forKey: seen.user), entries.values[index].subscriptions.count > 1 else {
            return
        }
        for subscription in entries.values[index].subscriptions where subscription.mode == .full {
            reply(
                .seen(slot: slot, seen.key, sender: seen.sender, upTo: seen.upTo), token: subscription.session,
                to: subscription.gateway, into: &actions)
        }
    }

    /// Tells a newly subscribed device which messages of its backlog were already read on another.
    func sendSeen(
        of backlog: [GatewayReply.Backlog], by user: Address, _ subscription: ReplicaRequest.Subscribe, slot: Slot,
        to gateway: NodeID, into actions: inout [ShardAction]
    ) {
        let streams = entries[user]?.mailbox.streams ?? DenseTable()
        for entry in backlog where !entry.key.isCopy {
            guard let seenUpTo = streams[entry.key]?.seenUpTo, seenUpTo > entry.watermark else { continue }
            reply(
                .seen(slot: slot, entry.key, sender: entry.sender, upTo: seenUpTo), token: subscription.session,
                to: gateway, into: &actions)
        }
    }
}
