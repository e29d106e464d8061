import RoostCore
import RoostFrames

/// Messages with a lifetime: a device that has not stored one in time gets an expiry notice, but not too early, and the
/// sender is told.
package final class ExpiryCheck: Checker {
    let scene: Scene
    private let losses: LossCheck
    /// When each message was first written to a connection.
    private var written: [PersonStream: [StreamNumber: Instant]] = [:]
    /// Messages for which some device got an expiry notice.
    private var expired: [PersonStream: Set<StreamNumber>] = [:]
    /// Messages that some device got with their body.
    private var storedWhole: [PersonStream: Set<StreamNumber>] = [:]

    package init(scene: Scene, losses: LossCheck) { (self.scene, self.losses) = (scene, losses) }

    package func noteWritten(_ number: StreamNumber, of stream: PersonStream) {
        written[stream, default: [:]][number] = now
    }

    /// Whether a device may get an expiry notice for a message.
    func mayHaveExpired(from: Int, to: Int, number: StreamNumber) -> Bool {
        let lifetime = options.lifetime(from: from, to: to, number: number)
        guard lifetime > 0 else { return false }
        // With different clocks a message may expire at any time.
        guard options.skewSeconds == 0, options.clockJumps == 0 else { return true }
        let begin = written[.init(sender: from, reader: to)]?[number] ?? .distantFuture
        return now >= begin + .seconds(UInt64(lifetime))
    }

    /// A device has stored a message or its expiry notice.
    func noteStored(_ message: ServerFrame.Message, by person: Int) {
        guard options.lifetimeSeconds > 0, !message.key.isCopy,
            let from = people.firstIndex(where: { $0.user == message.from && $0.device == message.key.device })
        else { return }
        let stream = PersonStream(sender: from, reader: people.first(of: person))
        if message.content.header.kind == .expired {
            expired[stream, default: []].insert(message.number)
        } else {
            storedWhole[stream, default: []].insert(message.number)
        }
    }

    /// The sender gets a receipt with expired messages.
    package func hearEnded(_ receipt: StreamReceipt, author: Int, stream: Int) {
        let reader = people[author].outbox[stream].to
        for run in receipt.expired.runs {
            for number in run.from...run.upTo where number <= people[author].outbox[stream].written {
                let mayBeLost =
                    people.isWaived(.init(sender: author, reader: reader), number) || options.lostMajorities > 0
                    || losses.isBeyondPromises
                if !mayBeLost, !mayHaveExpired(from: author, to: reader, number: number) {
                    violate(.expiry, "\(people[author].name) was told that \(number) has expired, before its time")
                }
            }
            if run.upTo > people[author].outbox[stream].written {
                violate(.expiry, "\(people[author].name) was told that \(run.upTo) has expired, which it never wrote")
            }
        }
    }

    /// An expired message that no device ever had, and whose sender was not told; `nil` if there is none. If an owner
    /// dies before it reports the expiry, another one may believe that the message was delivered. A reader who hides
    /// its presence tells only of messages that a receipt covers.
    var untoldEnd: String? {
        guard !options.hasLosses else { return nil }
        for (stream, numbers) in expired.sorted(by: {
            ($0.key.sender, $0.key.reader) < ($1.key.sender, $1.key.reader)
        }) {
            guard let outbox = people[stream.sender].outbox.first(where: { $0.to == stream.reader }),
                case let isShown = visibility.isAlwaysShown(stream.reader, to: stream.sender),
                isShown || visibility.isNeverShown(stream.reader, to: stream.sender)
            else { continue }
            let untold = numbers.subtracting(storedWhole[stream] ?? []).filter {
                !outbox.expired.contains($0) && !people.isWaived(stream, $0) && (isShown || $0 <= outbox.deliveredUpTo)
            }
            if let number = untold.min() {
                return
                    "\(people[stream.sender].name) was never told that \(number) to \(people[stream.reader].name) has expired"
            }
        }
        return nil
    }
}
