import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostServerCore

/// Losses that a sender must not learn of yet: an expiry shows that the reader is away, and a dropped message shows a
/// block. The sender gets them with the first receipt that covers their numbers, which would otherwise be false.
///
/// They wait as ordinary receipts in the mailbox `alice/withheld`, which has no devices. So they are logged, copied and
/// limited like all others. The `reader` of such a receipt is the sender.
extension ReplicaMachine {
    /// The withheld losses of a stream up to a number.
    func withheld(_ key: StreamKey, from sender: Address, to user: Address, upTo: StreamNumber) -> NumberRuns {
        guard let index = user.withheld.flatMap({ entries.index(forKey: $0) }),
            let receipt = entries.values[index].mailbox.receipts.entries[.init(stream: key, reader: sender)]
        else { return NumberRuns() }
        return NumberRuns(receipt.progress.expired.runs.compactMap { .init(from: $0.from, upTo: min($0.upTo, upTo)) })
    }

    /// Withholds the loss of waiting messages that are about to be dropped, because their sender may not write.
    mutating func withholdDropped(_ key: StreamKey, upTo: StreamNumber, at index: Int) {
        guard let stream = entries.values[index].mailbox.streams[key], stream.isHeldBack,
            let report = LossReport(
                withholding: stream.undelivered(upTo: upTo), key, from: stream.sender, to: entries.keys[index])
        else { return }
        lossReports.append(report)
    }

    /// Reports the losses that an ack is about to pass, unless they go with a ``Notice``.
    mutating func releaseWithheld(passedBy ack: ReplicaRequest.Acknowledge, at index: Int) {
        let numbers = withheld(ack.key, from: ack.sender, to: ack.user, upTo: ack.upTo)
        guard !numbers.isEmpty else { return }
        let known = knownPosition(ack.key, from: ack.sender, at: index)
        guard numbers.remaining(above: known) > 0 else { return }
        if entries.values[index].isOpen {
            lossReports.append(LossReport(mailbox: ack.sender, key: ack.key, reader: ack.user, numbers: numbers))
        }
        let isSharedRead = ack.reader == .person && entries.values[index].sharesReads
        guard ack.sender.isGroup, isSharedRead || mayNotice(ack.sender, of: ack.user) else { return }
        releaseToAuthors(in: ack.sender, of: ack.user, above: known, upTo: ack.upTo)
    }

    /// Reports the losses of a stream below the position that its sender may know, if one is `above` a number.
    mutating func releaseWithheld(_ key: StreamKey, from sender: Address, to user: Address, above: StreamNumber = 0) {
        guard let index = entries.index(forKey: user) else { return }
        entries.values[index].hasWithheld = true
        let known = knownPosition(key, from: sender, at: index)
        let numbers = withheld(key, from: sender, to: user, upTo: known)
        guard numbers.remaining(above: above) > 0 else { return }
        lossReports.append(LossReport(mailbox: sender, key: key, reader: user, numbers: numbers))
        if sender.isGroup { releaseToAuthors(in: sender, of: user, above: above, upTo: known) }
    }

    /// The reader's position in a stream, as far as its sender may know it.
    private mutating func knownPosition(_ key: StreamKey, from sender: Address, at index: Int) -> StreamNumber {
        let user = entries.keys[index]
        guard entries.values[index].presence != nil, let stream = stream(key, of: user), stream.sender == sender,
            !stream.isHeldBack
        else { return 0 }
        let read = entries.values[index].sharesReads ? stream.progress(of: .person) : 0
        return mayNotice(sender, of: user) ? max(stream.deliveredUpTo, read) : read
    }

    /// The same for all streams of a user, if this register has the user's account or lists.
    mutating func releaseWithheld(afterChangeOf register: Address) {
        guard case let user = register.whole, register == user || register == user.people,
            let index = user.withheld.flatMap({ entries.index(forKey: $0) })
        else { return }
        for key in entries.values[index].mailbox.receipts.entries.keys.sorted() {
            releaseWithheld(key.stream, from: key.reader, to: user)
        }
    }

    /// Deletes the withheld losses of a deleted account.
    mutating func deleteWithheld(of user: Address) {
        guard let index = user.withheld.flatMap({ entries.index(forKey: $0) }) else { return }
        entries.values[index].mailbox.release(into: &freed)
        entries.values[index].mailbox = Mailbox()
    }
}

extension ReplicaMachine.LossReport {
    /// A report for the reader's own owners; `nil` if there is nothing to keep.
    init?(withholding numbers: NumberRuns, _ key: StreamKey, from sender: Address, to user: Address) {
        guard !numbers.isEmpty, !key.isCopy, let mailbox = user.withheld else { return nil }
        self.init(mailbox: mailbox, key: key, reader: sender, numbers: numbers)
    }
}

extension Address {
    /// The mailbox with the losses that a user's senders must not learn of yet; `nil` if this is no user's address.
    public var withheld: Address? { kind == .user ? part(.withheld) : nil }

    /// The user whose withheld losses are at this address; `nil` for any other address.
    public var withholdingUser: Address? { user(ofPart: .withheld) }
}
