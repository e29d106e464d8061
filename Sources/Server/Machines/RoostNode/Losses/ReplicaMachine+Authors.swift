import RoostCore
import RoostMailbox
import RoostServerCore

/// Tells the authors of group messages which members will not get them, under the author's own stream and numbers.
///
/// The expiry at a member who hides presence waits until the group learns a position that covers it. Two withheld
/// receipts keep the messages of one author's stream: one has the author's numbers and names the group, its *twin* has
/// the group's numbers and names the author. Both kinds of numbers rise together, so they pair up by their order.
extension ReplicaMachine {
    /// A group message that expires, and the members for whom it does.
    struct ExpiringInGroup: Sendable {
        /// Its number in the group's sequence.
        let number: StreamNumber
        var members: [Address] = []
    }

    /// Streams from this number on were chosen at random. A client may use a lower one for several recipients.
    private static let firstRandomStream = StreamID(1 << 32)

    /// Tells the author of a group message that a member will not get it.
    mutating func tellAuthor(_ origin: MessageOrigin, lostFor member: Address) {
        tell(origin.author, of: NumberRuns(only: origin.number), on: origin.key, to: origin.to, lostFor: member)
    }

    /// Handles the bodies of expiring group messages: their origins are only in the log.
    mutating func readForAuthors(_ expiring: [ExpiringInGroup], bodies: [[UInt8]?]) {
        for (message, body) in zip(expiring, bodies) {
            guard let body, let origin = MessageContent(bytes: body).header.origin else { continue }
            for member in message.members { tellOrWithhold(origin, number: message.number, lostFor: member) }
        }
    }

    /// Tells the author of a group message whose body is gone. The receipt has the group's number, on a stream of the
    /// group that is the author's alone.
    mutating func tellAuthor(
        _ author: Address, ofNumber number: StreamNumber, in group: Address, lostFor member: Address
    ) {
        guard let id = group.group else { return }
        let stream = StreamID(SHA256.hash64(Array(author.text.utf8)) >> 2 | 1 << 62)
        let key = StreamKey(device: id.asDevice, stream: stream)
        tellOrWithhold(
            MessageOrigin(author: author, to: group, key: key, number: number), number: number, lostFor: member)
    }

    /// `number` is the group's.
    private mutating func tellOrWithhold(_ origin: MessageOrigin, number: StreamNumber, lostFor member: Address) {
        guard member != origin.author else { return }
        if mayNotice(origin.to, of: member) {
            tellAuthor(origin, lostFor: member)
        } else if let mailbox = member.withheld {
            let (own, inGroup) = (NumberRuns(only: origin.number), NumberRuns(only: number))
            let twin = origin.key.twin(in: origin.to)
            add(LossReport(mailbox: mailbox, key: twin, reader: origin.author, numbers: inGroup))
            add(LossReport(mailbox: mailbox, key: origin.key, reader: origin.to, numbers: own))
        }
    }

    /// Tells the authors of a member's withheld losses, if they have one between these numbers of the group.
    mutating func releaseToAuthors(in group: Address, of member: Address, above: StreamNumber, upTo: StreamNumber) {
        guard let index = member.withheld.flatMap({ entries.index(forKey: $0) }) else { return }
        let receipts = entries.values[index].mailbox.receipts.entries
        var twins: [StreamKey: (author: Address, numbers: NumberRuns)] = [:]
        for name in receipts.keys.filter(\.stream.isCopy).sorted() {
            twins[name.stream] = receipts[name].map { (name.reader, $0.progress.expired) }
        }
        for name in receipts.keys.filter({ $0.reader == group }).sorted() {
            guard let twin = twins[name.stream.twin(in: group)], let own = receipts[name]?.progress.expired,
                case let later = twin.numbers.remaining(above: upTo), twin.numbers.remaining(above: above) > later
            else { continue }
            // Counted from the top, because a full set drops its lowest numbers.
            tell(twin.author, of: own.droppingLast(later), on: name.stream, to: group, lostFor: member)
        }
    }

    private mutating func tell(
        _ author: Address, of numbers: NumberRuns, on key: StreamKey, to group: Address, lostFor member: Address
    ) {
        guard author != member else { return }
        // A receipt that names the member must not look like one for the author's stream to that person.
        let isUnique = key.stream >= ReplicaMachine.firstRandomStream && stream(key, of: member) == nil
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
}
