import RoostCore
import RoostMessages
import RoostServerCore

/// I3 and I13: no replica believes that a device has stored more than it has. No message is deleted while a device
/// waits for it, even one that the owner does not know.
package struct WatermarkCheck: Checker {
    let scene: Scene

    package init(scene: Scene) { self.scene = scene }

    /// Checks the records that a replica is about to log.
    func checkWatermarks(_ records: [LogRecord], on index: Int) {
        for record in records where record.kind == ReplicaRecord.Kind.watermark.rawValue || record.isBundle {
            guard let (first, items) = record.contents else {
                return violate(.log, "n\(index) logs a record that it cannot read")
            }
            for case .watermark(let mark) in [first] + items.map(\.record) { checkWatermark(mark, on: index) }
        }
    }

    package func checkWatermark(_ mark: ReplicaRequest.Acknowledge, on index: Int) {
        if case .missed(let device) = mark.reader { noteMissed(mark, by: device, on: index) }
        if mark.reader == .person { checkSeen(mark, on: index) }
        if mark.reader == .deleted { checkFloor(mark, on: index) }
        guard let device = mark.reader.device,
            let place = people.firstIndex(where: { $0.user == mark.user && $0.device == device }),
            !people.isDone(mark.key, mark.upTo, device: place)
        else { return }
        // A device passes a number that a hostile sender has given up, by going on above it without `sent`.
        let last = DiskIndex.Message(recipient: mark.user, key: mark.key, number: mark.upTo)
        if people.isHostile(mark.sender), nodes.contains(where: { $0.disk.index.hasSkipped(last) }) { return }
        let stored = people[place].watermarks[mark.key] ?? 0
        violate(.watermark, "n\(index) logs that \(people[place].name) has stored \(mark.upTo), it has \(stored)")
    }

    private func checkSeen(_ mark: ReplicaRequest.Acknowledge, on index: Int) {
        guard let person = people.firstIndex(where: { $0.user == mark.user }) else { return }
        let seen = people.seenUpTo(mark.key, by: person)
        guard mark.upTo > seen else { return }
        violate(.watermark, "n\(index) logs that \(people[person].name) has seen \(mark.upTo), it has \(seen)")
    }

    /// Checks a replica that is about to log up to which number a stream is deleted.
    private func checkFloor(_ floor: ReplicaRequest.Acknowledge, on index: Int) {
        guard let reader = people.firstIndex(where: { $0.user == floor.user }) else { return }
        for device in people.devices(of: reader) where !people.isDone(floor.key, floor.upTo, device: device) {
            let stored = people[device].watermarks[floor.key] ?? 0
            return violate(
                .dropped,
                "n\(index) deletes \(floor.upTo) of \(floor.key) to \(floor.user), whose device \(device) has stored \(stored)"
            )
        }
    }

    /// A replica is about to log that a device has missed all messages of a stream that it had not stored.
    private func noteMissed(_ mark: ReplicaRequest.Acknowledge, by device: DeviceID, on index: Int) {
        guard let place = people.firstIndex(where: { $0.user == mark.user && $0.device == device }) else {
            // The owners may know a device long before its link is confirmed.
            guard let first = people.firstIndex(where: { $0.user == mark.user && $0.linking?.device == device })
            else { return }
            people[first].missedWhileLinking.merge([mark.key: mark.upTo], uniquingKeysWith: max)
            return
        }
        // A device has its own messages. The device itself counts too: this owner may have missed its acks. It may also
        // have missed an erasure or a block, and know only that some device is past those numbers.
        let isHad: Bool = mark.key.isCopy || people.storedUpTo(mark.key, by: people.first(of: place)) >= mark.upTo
        guard options.laggingMessages > 0, isHad else {
            return violate(
                .dropped, "n\(index) drops \(mark.upTo) of \(mark.key) for \(people[place].name)'s device \(place)")
        }
        people[place].missed[mark.key] = max(people[place].missed[mark.key] ?? 0, mark.upTo)
    }
}
