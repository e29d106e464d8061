import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages

/// No author can fill a mailbox alone, and a device learns of messages that it has missed.
extension Simulation {
    /// A gateway reports `sent`: the messages of one author that no device has must not exceed the author's share. One
    /// owner may lack messages that the two others have, so the limit here is one and a half times the share.
    mutating func checkShare(of stream: RunRecord.Stream, upTo: StreamNumber) {
        guard options.mailboxMessages > 0 else { return }
        let key = people[stream.sender].streamKey
        let stored =
            everyDevice(of: stream.reader).map { reach(people[$0].watermarks[key] ?? 0, key, on: $0) }.max() ?? 0
        let share = options.mailboxLimits.contact.messages
        guard stored.distance(to: upTo) > 2 * share else { return }
        violate(
            .limits,
            "\(stored.distance(to: upTo)) messages of \(people[stream.sender].name) wait for \(people[stream.reader].name), its share is \(share)"
        )
    }

    /// A replica is about to log that a device has missed all messages of a stream that it had not stored.
    mutating func noteMissed(_ mark: ReplicaRequest.Acknowledge, by device: DeviceID, on index: Int) {
        guard let place = people.firstIndex(where: { $0.user == mark.user && $0.device == device }) else {
            // The owners may know a device long before its link is confirmed.
            guard let first = people.firstIndex(where: { $0.user == mark.user && $0.linking?.device == device })
            else { return }
            people[first].missedWhileLinking.merge([mark.key: mark.upTo], uniquingKeysWith: max)
            return
        }
        // A device has its own messages. The device itself counts too: this owner may have missed its acks. It may also
        // have missed an erasure or a block, and know only that some device is past those numbers.
        let isHad =
            mark.key.isCopy
            || everyDevice(of: first(of: place)).contains {
                reach(people[$0].watermarks[mark.key] ?? 0, mark.key, on: $0) >= mark.upTo
            }
        guard options.laggingMessages > 0, isHad else {
            return violate(
                .dropped, "n\(index) drops \(mark.upTo) of \(mark.key) for \(people[place].name)'s device \(place)")
        }
        people[place].missed[mark.key] = max(people[place].missed[mark.key] ?? 0, mark.upTo)
    }

    /// Whether a message tells a device that it has missed all messages since the last one that it stored.
    func isNotifiedOfMissing(_ message: ServerFrame.Message, on device: Int) -> Bool {
        // Messages that are older than the device, or were erased, are not missing.
        let begin = max(owed(message.key, to: device) ?? 1, 1)
        let stored = reach(max(people[device].watermarks[message.key] ?? 0, begin.previous), message.key, on: device)
        return message.lostFrom > 0 && message.lostFrom <= stored.next
            && message.number <= (people[device].missed[message.key] ?? 0).next
    }

    /// The place in a group's sequence up to which a device has missed the messages that it had not stored.
    func missedInGroup(_ index: Int, by device: Int) -> StreamNumber {
        let group = groupLoad.groups[index].address
        return people[device].missed.lazy.filter { $0.key.device == group.group?.asDevice }.map(\.value).max() ?? 0
    }
}
