import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// I3: no replica believes that a device has stored more than it has.
extension Simulation {
    /// Checks the records that a replica is about to log.
    mutating func checkWatermarks(_ records: [LogRecord], on index: Int) {
        for record in records where record.kind == ReplicaRecord.Kind.watermark.rawValue || record.isBundle {
            guard let (first, items) = record.contents else {
                return violate(.log, "n\(index) logs a record that it cannot read")
            }
            for case .watermark(let mark) in [first] + items.map(\.record) { checkWatermark(mark, on: index) }
        }
    }

    private mutating func checkWatermark(_ mark: ReplicaRequest.Acknowledge, on index: Int) {
        if case .missed(let device) = mark.reader { noteMissed(mark, by: device, on: index) }
        if mark.reader == .person { checkSeen(mark, on: index) }
        if mark.reader == .deleted { checkFloor(mark, on: index) }
        guard let device = mark.reader.device,
            let place = people.firstIndex(where: { $0.user == mark.user && $0.device == device }),
            !isDone(mark.key, mark.upTo, device: place)
        else { return }
        // A device passes a number that a hostile sender has given up, by going on above it without `sent`.
        let last = DiskIndex.Message(recipient: mark.user, key: mark.key, number: mark.upTo)
        if isHostile(mark.sender), nodes.contains(where: { $0.disk.index.hasSkipped(last) }) { return }
        let stored = people[place].watermarks[mark.key] ?? 0
        violate(.watermark, "n\(index) logs that \(people[place].name) has stored \(mark.upTo), it has \(stored)")
    }

    private mutating func checkSeen(_ mark: ReplicaRequest.Acknowledge, on index: Int) {
        guard let person = people.firstIndex(where: { $0.user == mark.user }) else { return }
        let seen = seenUpTo(mark.key, by: person)
        guard mark.upTo > seen else { return }
        violate(.watermark, "n\(index) logs that \(people[person].name) has seen \(mark.upTo), it has \(seen)")
    }
}
