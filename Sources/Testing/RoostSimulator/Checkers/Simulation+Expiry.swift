import RoostCore
import RoostFrames

/// Messages with a lifetime: a device that has not stored one in time gets an expiry notice, but not too early, and the
/// sender is told.
extension Simulation {
    /// The lifetime of a message. Only some messages have one; 0 means none.
    func lifetimeSeconds(from: Int, to: Int, number: StreamNumber) -> UInt32 {
        let mix = UInt64(from) * 7 + UInt64(to) * 13 + number.rawValue * 31
        guard options.lifetimeSeconds > 0, mix % 3 != 0 else { return 0 }
        return UInt32(1 + mix % UInt64(options.lifetimeSeconds))
    }

    /// A message as it was sent.
    func content(from: Int, to: Int, number: StreamNumber) -> MessageContent {
        MessageContent(
            MessageHeader(lifetimeSeconds: lifetimeSeconds(from: from, to: to, number: number)),
            body: Person.body(from: from, to: to, number: number))
    }

    /// Whether a device may get an expiry notice for a message.
    mutating func mayHaveExpired(from: Int, to: Int, number: StreamNumber) -> Bool {
        let lifetime = lifetimeSeconds(from: from, to: to, number: number)
        guard lifetime > 0 else { return false }
        // With different clocks a message may expire at any time.
        guard options.skewSeconds == 0, options.clockJumps == 0 else { return true }
        let written = record.written[.init(sender: from, reader: to)]?[number] ?? .distantFuture
        return now >= written + .seconds(UInt64(lifetime))
    }

    /// A device has stored a message or its expiry notice.
    mutating func noteStored(_ message: ServerFrame.Message, by person: Int) {
        guard options.lifetimeSeconds > 0, !message.key.isCopy,
            let from = people.firstIndex(where: { $0.user == message.from && $0.device == message.key.device })
        else { return }
        let stream = RunRecord.Stream(sender: from, reader: first(of: person))
        if message.content.header.kind == .expired {
            record.expired[stream, default: []].insert(message.number)
        } else {
            record.storedWhole[stream, default: []].insert(message.number)
        }
    }

    /// The sender gets a receipt with expired messages.
    mutating func hearEnded(_ receipt: StreamReceipt, author: Int, stream: Int) {
        let reader = people[author].outbox[stream].to
        for run in receipt.expired.runs {
            for number in run.from...run.upTo where number <= people[author].outbox[stream].written {
                let mayBeLost =
                    isWaived(.init(sender: author, reader: reader), number) || options.lostMajorities > 0
                    || losses.isBeyondPromises
                if !mayBeLost, !mayHaveExpired(from: author, to: reader, number: number) {
                    violate(.expiry, "\(people[author].name) was told that \(number) has expired, before its time")
                }
            }
            if run.upTo > people[author].outbox[stream].written {
                violate(.expiry, "\(people[author].name) was told that \(run.upTo) has expired, which it never wrote")
            }
        }
        _ = people[author].outbox[stream].expired.formUnion(receipt.expired)
    }

    /// An expired message that no device ever had, and whose sender was not told; `nil` if there is none. If an owner
    /// dies before it reports the expiry, another one may believe that the message was delivered. A reader who hides
    /// its presence tells only of messages that a receipt covers.
    var untoldEnd: String? {
        guard !hasLosses else { return nil }
        for (stream, numbers) in record.expired.sorted(by: {
            ($0.key.sender, $0.key.reader) < ($1.key.sender, $1.key.reader)
        }) {
            guard let outbox = people[stream.sender].outbox.first(where: { $0.to == stream.reader }),
                case let isShown = isAlwaysShown(stream.reader, to: stream.sender),
                isShown || isNeverShown(stream.reader, to: stream.sender)
            else { continue }
            let untold = numbers.subtracting(record.storedWhole[stream] ?? []).filter {
                !outbox.expired.contains($0) && !isWaived(stream, $0) && (isShown || $0 <= outbox.deliveredUpTo)
            }
            if let number = untold.min() {
                return
                    "\(people[stream.sender].name) was never told that \(number) to \(people[stream.reader].name) has expired"
            }
        }
        return nil
    }

    /// Whether a node may have died before it could report an expiry, or a disk was lost with the record of it.
    var hasLosses: Bool {
        options.crashes + options.crashesAll + options.wipes + options.bitRots + options.lostMajorities
            + options.restores + options.clones + options.ringChanges + options.ruins + options.shrinks > 0
    }
}
