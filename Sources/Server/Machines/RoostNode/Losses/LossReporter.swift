import RoostCore
import RoostMailbox
import RoostMessages
import RoostRegisters
import RoostServerCore

/// A receipt with lost messages and nothing else.
package struct LossReport: Equatable, Sendable {
    /// The mailbox that keeps the receipt.
    package let mailbox: Address
    let key: StreamKey
    let reader: Address
    package var numbers: NumberRuns
}

/// A group message that expires, and the members for whom it does.
struct ExpiringInGroup: Sendable {
    /// Its number in the group's sequence.
    let number: StreamNumber
    var members: [Address] = []
}

/// Tells senders of messages that no device of the reader will get. Whatever the reason, they are `expired` in a
/// receipt.
///
/// Some losses are *withheld*: an expiry shows that the reader is away, and a dropped message shows a block. The sender
/// gets them with the first receipt that covers their numbers, which would otherwise be false.
///
/// They wait as ordinary receipts in the mailbox `alice/withheld`, which has no devices. So they are logged, copied and
/// limited like all others. The `reader` of such a receipt is the sender.
///
/// The author of a group message is told under their own stream and numbers. The expiry at a member who hides presence
/// waits until the group learns a position that covers it. Two withheld receipts keep the messages of one author's
/// stream: one has the author's numbers and names the group, its *twin* has the group's numbers and names the author.
/// Both kinds of numbers rise together, so they pair up by their order.
package struct LossReporter: Sendable {
    /// Streams from this number on were chosen at random. A client may use a lower one for several recipients.
    private static let firstRandomStream = StreamID(1 << 32)

    /// Reports for senders that may still have to be shortened or withheld.
    private var expired: [LossReport] = []
    private var lossReports: [LossReport] = []

    package init() {}

    var isEmpty: Bool { lossReports.isEmpty && expired.isEmpty }

    /// Removes and returns the reports since the last call.
    package mutating func take(_ accounts: inout AccountTable, _ presence: inout PresenceRegistry) -> [LossReport] {
        for var loss in exchange(&expired, with: []) {
            // A message request is reported when it is accepted.
            guard let stream = accounts.stream(loss.key, of: loss.reader), !stream.isHeldBack else { continue }
            loss.numbers.remove(upTo: max(stream.deliveredUpTo, stream.goneUpTo))
            guard !loss.numbers.isEmpty else { continue }
            if presence.mayNotice(loss.mailbox, of: loss.reader, &accounts) {
                lossReports.append(loss)
            } else if let report = LossReport(withholding: loss.numbers, loss.key, from: loss.mailbox, to: loss.reader)
            {
                lossReports.append(report)
            }
        }
        return exchange(&lossReports, with: [])
    }

    /// Notes lost numbers of a stream. Its sender learns of those that no device has stored.
    package mutating func noteLoss(
        from: StreamNumber, upTo: StreamNumber, _ key: StreamKey, sender: Address, user: Address
    ) {
        // Copies of a device's own messages have no sender who waits to be told. Neither has a group's backlog.
        guard !key.isCopy, sender.kind != .part, let run = NumberRuns.Run(from: from, upTo: upTo) else { return }
        if expired.last?.reader == user, expired.last?.key == key, expired[expired.count - 1].numbers.hasRoom {
            expired[expired.count - 1].numbers.insert(run)
        } else {
            expired.append(LossReport(mailbox: sender, key: key, reader: user, numbers: NumberRuns([run])))
        }
    }

    /// Notes an expired message for its sender. On replay it may be an old one: the node may have stopped before it
    /// told the sender.
    mutating func noteExpired(_ head: ReplicaRecord.MessageHead) {
        noteLoss(from: head.number, upTo: head.number, head.key, sender: head.sender, user: head.recipient)
    }

    /// Notes released messages of a request that have expired. Their senders are not told earlier, because that would
    /// reveal that the request was not accepted.
    mutating func noteExpired(in released: Set<StreamKey>, of entry: AccountEntry) {
        for key in released.sorted() {
            guard let stream = entry.mailbox.streams[key] else { continue }
            for message in stream.pending where message.expiry == .expired {
                noteLoss(from: message.number, upTo: message.number, key, sender: stream.sender, user: entry.address)
            }
        }
    }

    /// Tells the senders of all messages that wait for a user, whose account is being deleted.
    mutating func reportUndelivered(to user: Address, at index: Int, _ accounts: AccountTable) {
        let streams = accounts[index].mailbox.streams
        for key in streams.keys.sorted() where !key.isCopy {
            guard let stream = streams[key], !stream.isOfGroup else { continue }
            var numbers = accounts.withheld(key, from: stream.sender, to: user, upTo: .highest)
            _ = numbers.formUnion(stream.undelivered(upTo: .highest))
            guard !numbers.isEmpty else { continue }
            lossReports.append(LossReport(mailbox: stream.sender, key: key, reader: user, numbers: numbers))
        }
    }

    // MARK: Withheld losses

    /// Withholds the loss of waiting messages that are about to be dropped, because their sender may not write.
    mutating func withholdDropped(_ key: StreamKey, upTo: StreamNumber, of entry: inout AccountEntry) {
        guard let stream = entry.mailbox.streams[key], stream.isHeldBack,
            let report = LossReport(
                withholding: stream.undelivered(upTo: upTo), key, from: stream.sender, to: entry.address)
        else { return }
        lossReports.append(report)
    }

    /// Reports the losses ahead of pushed messages. An open reader's gateway sends the receipt itself, which would
    /// overtake a report that waits for the ack.
    mutating func releaseWithheld(pushedTo subscription: Int, of index: Int, _ accounts: AccountTable) {
        guard accounts[index].isOpen else { return }
        let user: Address = accounts[index].address
        var due: [LossReport] = []
        for (key, flow) in accounts[index].subscriptions[subscription].flows {
            guard let stream = accounts.stream(key, of: user) else { continue }
            let numbers: NumberRuns = accounts.withheld(key, from: stream.sender, to: user, upTo: flow.pushed)
            guard numbers.remaining(above: stream.deliveredUpTo) > 0 else { continue }
            due.append(LossReport(mailbox: stream.sender, key: key, reader: user, numbers: numbers))
        }
        for report in due.sorted(by: { $0.key < $1.key }) { add(report) }
    }

    /// Reports the losses that an ack is about to pass, unless they go with a ``ReceiptNotice``.
    mutating func releaseWithheld(
        passedBy ack: ReplicaRequest.Acknowledge, at index: Int, _ accounts: inout AccountTable,
        _ presence: inout PresenceRegistry
    ) {
        let numbers = accounts.withheld(ack.key, from: ack.sender, to: ack.user, upTo: ack.upTo)
        guard !numbers.isEmpty else { return }
        let known = knownPosition(ack.key, from: ack.sender, at: index, &accounts, &presence)
        guard numbers.remaining(above: known) > 0 else { return }
        if accounts[index].isOpen {
            lossReports.append(LossReport(mailbox: ack.sender, key: ack.key, reader: ack.user, numbers: numbers))
        }
        let isSharedRead = ack.reader == .person && accounts[index].sharesReads
        guard ack.sender.isGroup, isSharedRead || presence.mayNotice(ack.sender, of: ack.user, &accounts) else {
            return
        }
        releaseToAuthors(in: ack.sender, of: ack.user, above: known, upTo: ack.upTo, accounts)
    }

    /// Reports the losses of a stream below the position that its sender may know, if one is `above` a number.
    mutating func releaseWithheld(
        _ key: StreamKey, from sender: Address, to user: Address, above: StreamNumber = 0,
        _ accounts: inout AccountTable, _ presence: inout PresenceRegistry
    ) {
        guard let index = accounts.index(of: user) else { return }
        accounts[index].hasWithheld = true
        let known = knownPosition(key, from: sender, at: index, &accounts, &presence)
        let numbers = accounts.withheld(key, from: sender, to: user, upTo: known)
        guard numbers.remaining(above: above) > 0 else { return }
        lossReports.append(LossReport(mailbox: sender, key: key, reader: user, numbers: numbers))
        if sender.isGroup { releaseToAuthors(in: sender, of: user, above: above, upTo: known, accounts) }
    }

    /// The reader's position in a stream, as far as its sender may know it.
    private func knownPosition(
        _ key: StreamKey, from sender: Address, at index: Int, _ accounts: inout AccountTable,
        _ presence: inout PresenceRegistry
    ) -> StreamNumber {
        let user = accounts[index].address
        guard accounts[index].presence != nil, let stream = accounts.stream(key, of: user), stream.sender == sender,
            !stream.isHeldBack
        else { return 0 }
        let read = accounts[index].sharesReads ? stream.progress(of: .person) : 0
        return presence.mayNotice(sender, of: user, &accounts) ? max(stream.deliveredUpTo, read) : read
    }

    /// Reports the losses of all streams of a user below the positions that their senders may know.
    mutating func releaseWithheld(
        of user: Address, _ accounts: inout AccountTable, _ presence: inout PresenceRegistry
    ) {
        guard let index = user.withheld.flatMap({ accounts.index(of: $0) }) else { return }
        for key in accounts[index].mailbox.receipts.entries.keys.sorted() {
            releaseWithheld(key.stream, from: key.reader, to: user, &accounts, &presence)
        }
    }

    // MARK: Authors of group messages

    /// Tells the group and the authors of messages that a member's mailbox had no room for.
    mutating func noteLeftOut(
        _ numbers: NumberRuns, of fanOut: FanOut, on key: StreamKey, for member: Address, _ accounts: AccountTable
    ) {
        lossReports.append(LossReport(mailbox: fanOut.group, key: key, reader: member, numbers: numbers))
        for message in fanOut.messages where numbers.contains(message.number) {
            guard let origin = MessageContent(bytes: message.body).header.origin else { continue }
            tellAuthor(origin, lostFor: member, accounts)
        }
    }

    /// Tells the author of a group message that a member will not get it.
    private mutating func tellAuthor(_ origin: MessageOrigin, lostFor member: Address, _ accounts: AccountTable) {
        let number = NumberRuns(only: origin.number)
        tell(origin.author, of: number, on: origin.key, to: origin.to, lostFor: member, accounts)
    }

    /// Handles the bodies of expiring group messages: their origins are only in the log.
    mutating func readForAuthors(
        _ expiring: [ExpiringInGroup], bodies: [[UInt8]?], _ accounts: inout AccountTable,
        _ presence: inout PresenceRegistry
    ) {
        for (message, body) in zip(expiring, bodies) {
            guard let body, let origin = MessageContent(bytes: body).header.origin else { continue }
            for member in message.members {
                tellOrWithhold(origin, number: message.number, lostFor: member, &accounts, &presence)
            }
        }
    }

    /// Tells the author of a group message whose body is gone. The receipt has the group's number, on a stream of the
    /// group that is the author's alone.
    mutating func tellAuthor(
        _ author: Address, ofNumber number: StreamNumber, in group: Address, lostFor member: Address,
        _ accounts: inout AccountTable, _ presence: inout PresenceRegistry
    ) {
        guard let id = group.group else { return }
        let stream = StreamID(SHA256.hash64(Array(author.text.utf8)) >> 2 | 1 << 62)
        let key = StreamKey(device: id.asDevice, stream: stream)
        let origin = MessageOrigin(author: author, to: group, key: key, number: number)
        tellOrWithhold(origin, number: number, lostFor: member, &accounts, &presence)
    }

    /// `number` is the group's.
    private mutating func tellOrWithhold(
        _ origin: MessageOrigin, number: StreamNumber, lostFor member: Address, _ accounts: inout AccountTable,
        _ presence: inout PresenceRegistry
    ) {
        guard member != origin.author else { return }
        if presence.mayNotice(origin.to, of: member, &accounts) {
            tellAuthor(origin, lostFor: member, accounts)
        } else if let mailbox = member.withheld {
            let (own, inGroup) = (NumberRuns(only: origin.number), NumberRuns(only: number))
            let twin = origin.key.twin(in: origin.to)
            add(LossReport(mailbox: mailbox, key: twin, reader: origin.author, numbers: inGroup))
            add(LossReport(mailbox: mailbox, key: origin.key, reader: origin.to, numbers: own))
        }
    }

    /// Tells the authors of a member's withheld losses, if they have one between these numbers of the group.
    private mutating func releaseToAuthors(
        in group: Address, of member: Address, above: StreamNumber, upTo: StreamNumber, _ accounts: AccountTable
    ) {
        guard let index = member.withheld.flatMap({ accounts.index(of: $0) }) else { return }
        let receipts = accounts[index].mailbox.receipts.entries
        var twins: [StreamKey: (author: Address, numbers: NumberRuns)] = [:]
        for name in receipts.keys.filter(\.stream.isCopy).sorted() {
            twins[name.stream] = receipts[name].map { (name.reader, $0.progress.expired) }
        }
        for name in receipts.keys.filter({ $0.reader == group }).sorted() {
            guard let twin = twins[name.stream.twin(in: group)], let own = receipts[name]?.progress.expired,
                case let later = twin.numbers.remaining(above: upTo), twin.numbers.remaining(above: above) > later
            else { continue }
            // Counted from the top, because a full set drops its lowest numbers.
            tell(twin.author, of: own.droppingLast(later), on: name.stream, to: group, lostFor: member, accounts)
        }
    }

    private mutating func tell(
        _ author: Address, of numbers: NumberRuns, on key: StreamKey, to group: Address, lostFor member: Address,
        _ accounts: AccountTable
    ) {
        guard author != member else { return }
        // A receipt that names the member must not look like one for the author's stream to that person.
        let isUnique = key.stream >= LossReporter.firstRandomStream && accounts.stream(key, of: member) == nil
        add(LossReport(mailbox: author, key: key, reader: isUnique ? member : group, numbers: numbers))
    }

    /// Adds a report, if possible to one of the last two.
    private mutating func add(_ report: LossReport) {
        guard !report.numbers.isEmpty else { return }
        for index in lossReports.indices.suffix(2) {
            let earlier = lossReports[index]
            guard earlier.mailbox == report.mailbox, earlier.key == report.key, earlier.reader == report.reader,
                earlier.numbers.runs.count + report.numbers.runs.count <= NumberRuns.runsMax
            else { continue }
            _ = lossReports[index].numbers.formUnion(report.numbers)
            return
        }
        lossReports.append(report)
    }
}

extension LossReport {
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

extension StreamKey {
    /// A name for the group's numbers of this stream's messages. No client's stream has it.
    fileprivate func twin(in group: Address) -> StreamKey { .copy(of: device, to: group, stream: stream) }
}

extension NumberRuns {
    fileprivate init(only number: StreamNumber) {
        self.init([Run(from: number, upTo: number)].compactMap { $0 })
    }

    /// The set without its highest numbers.
    fileprivate func droppingLast(_ dropped: UInt64) -> NumberRuns {
        var kept = NumberRuns()
        var left = count - min(dropped, count)
        for run in runs where left > 0 {
            let length = min(left, run.upTo.count(after: run.from.previous))
            if let part = Run(from: run.from, upTo: run.from.advanced(by: Int(length) - 1)) { kept.insert(part) }
            left -= length
        }
        return kept
    }

    /// Whether another run fits without dropping the lowest one.
    fileprivate var hasRoom: Bool { runs.count < NumberRuns.runsMax }
}
