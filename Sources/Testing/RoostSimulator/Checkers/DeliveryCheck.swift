import RoostCore
import RoostFrames

/// I2 and I11: every message that a person gets was sent to that person and is unchanged, and first deliveries have no
/// gaps. Copies of a person's own messages are equal to the originals. A removed device gets nothing.
package struct DeliveryCheck: Checker {
    let scene: Scene
    private let expiry: ExpiryCheck
    private let durability: DurabilityCheck

    package init(scene: Scene, expiry: ExpiryCheck, durability: DurabilityCheck) {
        (self.scene, self.expiry, self.durability) = (scene, expiry, durability)
    }

    /// Checks a message that has arrived. False if it breaks a rule.
    package func checkDelivery(_ message: ServerFrame.Message, to reader: Int) -> Bool {
        guard !message.key.isCopy else { return checkCopy(message, to: reader) }
        let name = people[reader].name
        let account = people.first(of: reader)
        guard let from = people.firstIndex(where: { $0.user == message.from && $0.device == message.key.device }),
            let stream = people[from].outbox.first(where: { $0.to == account })
        else { return reject(.delivery, "\(name) got a message from a person who never writes to it") }
        let sender = people[from].name
        let hasExpired = message.content == .expired
        if hasExpired, !expiry.mayHaveExpired(from: from, to: account, number: message.number),
            !isLostEnd(message, from: from, on: reader)
        {
            violate(.expiry, "\(name) was told that \(message.number) of \(sender) has expired, before its time")
        }
        guard hasExpired || message.content == options.content(from: from, to: account, number: message.number) else {
            return reject(
                .delivery, "\(name) got a message that differs from the sent one: \(sender) \(message.number)")
        }
        guard message.number <= stream.written else {
            return reject(.delivery, "\(name) got \(message.number) of \(sender), who wrote \(stream.written)")
        }
        let watermark = people[reader].watermarks[message.key] ?? 0
        // Messages from before the device was linked may have gaps: the device got those that were still stored.
        let owed = people.owed(message.key, to: reader) ?? 1
        guard
            message.number <= owed || people.isNotifiedOfMissing(message, on: reader)
                || durability.mayFollow(watermark, message, from: from, to: account)
        else { return reject(.order, "\(name) has stored \(watermark) and got \(message.number) of \(sender)") }
        return true
    }

    /// Checks a copy of a message from the user's other device. False if it breaks a rule.
    private func checkCopy(_ message: ServerFrame.Message, to device: Int) -> Bool {
        let name = "\(people[device].name)'s device \(device)"
        guard message.from == people[device].user, let (sibling, place) = people.copied(message.key, of: device) else {
            return reject(.delivery, "\(name) got a copy of a message that was never sent")
        }
        let sender = people[sibling]
        let stream = sender.outbox[place]
        let (header, body) = message.content.parts
        let origin = MessageOrigin(
            author: sender.user, to: people[stream.to].user, key: sender.streamKey, number: message.number)
        let hasExpired =
            message.content == .expired && expiry.mayHaveExpired(from: sibling, to: stream.to, number: message.number)
        guard message.number <= stream.written,
            hasExpired
                || header.origin == origin
                    && Array(body) == Person.body(from: sibling, to: stream.to, number: message.number)
        else { return reject(.delivery, "\(name) got a copy that was changed: \(message.number) of \(message.key)") }
        let stored = people[device].watermarks[message.key]
        var next = stored?.next ?? stream.copiedFrom ?? message.number
        // This device may also get copies for another device that was linked earlier. There may be a gap where its own
        // copies begin.
        if people[people.first(of: device)].others.count > 1 {
            next = max(next, people.owed(message.key, to: device) ?? message.number)
        }
        guard
            message.number <= people.reach(next.previous, message.key, on: device).next
                || people.isNotifiedOfMissing(message, on: device)
        else { return reject(.order, "\(name) has stored copies up to \(stored ?? 0) and got \(message.number)") }
        return true
    }

    /// The ack of its notice must not give a message its second tick.
    private func isLostEnd(_ message: ServerFrame.Message, from sender: Int, on device: Int) -> Bool {
        let account: Int = people.first(of: device)
        return people.everyDevice(of: account).contains { message.number <= people[$0].watermarks[message.key] ?? 0 }
            && (people.hasMissed(upTo: message, on: device, owed: people.owed(message.key, to: device))
                || durability.mayBeLost([message.number], from: sender, to: account))
    }

    /// A device has logged in. That is an error if its removal was confirmed before it connected.
    func checkAdmission(of index: Int, connection: Int) {
        guard case .done(let last) = people[index].revocation, connection > last else { return }
        violate(.access, "\(people[index].name)'s device \(index) was removed from the account, but could log in")
    }
}
