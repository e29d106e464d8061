import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages

/// No message is deleted while a device waits for it, even one that the owner does not know. Copies of a person's own
/// messages are equal to the originals.
extension Simulation {
    /// Checks a replica that is about to log up to which number a stream is deleted.
    mutating func checkFloor(_ floor: ReplicaRequest.Acknowledge, on index: Int) {
        guard let reader = people.firstIndex(where: { $0.user == floor.user }) else { return }
        for device in devices(of: reader) where !isDone(floor.key, floor.upTo, device: device) {
            let stored = people[device].watermarks[floor.key] ?? 0
            return violate(
                .dropped,
                "n\(index) deletes \(floor.upTo) of \(floor.key) to \(floor.user), whose device \(device) has stored \(stored)"
            )
        }
    }

    /// Checks a copy of a message from the user's other device. False if it breaks a rule.
    mutating func checkCopy(_ message: ServerFrame.Message, to device: Int) -> Bool {
        let name = "\(people[device].name)'s device \(device)"
        guard message.from == people[device].user, let (sibling, place) = copied(message.key, of: device) else {
            violate(.delivery, "\(name) got a copy of a message that was never sent")
            return false
        }
        let sender = people[sibling]
        let stream = sender.outbox[place]
        let (header, body) = message.content.parts
        let origin = MessageOrigin(
            author: sender.user, to: people[stream.to].user, key: sender.streamKey, number: message.number)
        let hasExpired =
            message.content == .expired && mayHaveExpired(from: sibling, to: stream.to, number: message.number)
        guard message.number <= stream.written,
            hasExpired
                || header.origin == origin
                    && Array(body) == Person.body(from: sibling, to: stream.to, number: message.number)
        else {
            violate(.delivery, "\(name) got a copy that was changed: \(message.number) of \(message.key)")
            return false
        }
        let stored = people[device].watermarks[message.key]
        var next = stored?.next ?? stream.copiedFrom ?? message.number
        // This device may also get copies for another device that was linked earlier. There may be a gap where its own
        // copies begin.
        if people[first(of: device)].others.count > 1 {
            next = max(next, owed(message.key, to: device) ?? message.number)
        }
        guard
            message.number <= reach(next.previous, message.key, on: device).next
                || isNotifiedOfMissing(message, on: device)
        else {
            violate(.order, "\(name) has stored copies up to \(stored ?? 0) and got \(message.number)")
            return false
        }
        return true
    }
}
