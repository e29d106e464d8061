import OrderedCollections
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// Marks: maxima of a mailbox that are logged each time they rise.
///
/// A risen mark makes other records dead: its own previous one, and messages that every device has stored. They must
/// not disappear before the log has the new mark. The log may refuse it when its queue is full. Therefore all waiting
/// marks are logged before a segment or a slot copy is dropped. A refusal is reported before any other event reaches
/// the machine.
extension ReplicaMachine {
    /// Identifies a maximum that is logged each time it rises.
    enum Mark: Hashable, Sendable {
        /// A reader's position in a stream of the user's mailbox.
        case watermark(Address, StreamKey, StreamReader)
        /// A reader's position in a stream that the user sent.
        case receipt(Address, StreamKey, reader: Address)
        /// The run of lost numbers in a stream that begins at this number.
        case lost(Address, StreamKey, from: StreamNumber)
        /// When a device of the user was last active.
        case lastSeen(Address)

        /// The mark in a record; `nil` for other records.
        init?(_ record: ReplicaRecord) {
            switch record {
            case .watermark(let watermark): self = .watermark(watermark.user, watermark.key, watermark.reader)
            case .receipt(let receipt): self = .receipt(receipt.user, receipt.key, reader: receipt.reader)
            case .lost(let loss): self = .lost(loss.user, loss.key, from: loss.from)
            case .lastSeen(let user, _): self = .lastSeen(user)
            case .message, .register, .merged, .restored, .fanOut, .sharing, .bundle: return nil
            }
        }

        var user: Address {
            switch self {
            case .watermark(let user, _, _), .receipt(let user, _, reader: _), .lost(let user, _, from: _),
                .lastSeen(let user):
                user
            }
        }
    }

    /// How many waiting marks are logged after each successful append.
    static let marksAtOnce = 32

    /// Logs a risen mark. It is not synced by itself, but with the next durable append.
    mutating func logMark(_ record: ReplicaRecord, slot: Slot, into actions: inout [ShardAction]) {
        guard stalledMarks.isEmpty else { return logMarks([(record, slot)], into: &actions) }
        let token = newToken()
        appends[token] = .marks([record])
        actions.append(.append([record.logRecord(slot: slot)], isDurable: false, token: token))
    }

    /// Logs marks in one append: all or none.
    mutating func logMarks(_ marks: [(record: ReplicaRecord, slot: Slot)], into actions: inout [ShardAction]) {
        guard !marks.isEmpty else { return }
        let marks = takeStalledLosses(of: marks.map(\.record)) + marks
        let token = newToken()
        appends[token] = .marks(marks.map(\.record))
        actions.append(
            .append(marks.map { $0.record.logRecord(slot: $0.slot) }, isDurable: false, token: token))
    }

    /// Logs up to where messages of the user's streams are deleted. Without this, after a restart a new device would
    /// wait for messages that no longer exist.
    mutating func logFloors(
        _ floors: [Mailbox.Floor], of user: Address, slot: Slot, into actions: inout [ShardAction]
    ) {
        var rest = floors[...]
        while !rest.isEmpty {
            let marks = rest.prefix(ReplicaMachine.marksAtOnce).map { floor in
                let watermark = ReplicaRequest.Acknowledge(
                    user: user, by: floor.reader, key: floor.key, sender: floor.sender, upTo: floor.upTo)
                return (record: ReplicaRecord.watermark(dated(watermark)), slot: slot)
            }
            rest = rest.dropFirst(marks.count)
            logMarks(marks, into: &actions)
        }
    }

    /// Adds the time of the latest message to a mark for deleted messages. It decides which finished streams of a
    /// sender are remembered longest.
    func dated(_ watermark: ReplicaRequest.Acknowledge) -> ReplicaRequest.Acknowledge {
        guard watermark.reader == .deleted else { return watermark }
        var watermark = watermark
        watermark.lastSentAtSeconds = stream(watermark.key, of: watermark.user)?.lastSentAtSeconds ?? 0
        return watermark
    }

    /// Removes and returns waiting losses of streams whose watermarks are in these records. They must be logged
    /// together. When the watermark rises, messages above the loss are dropped. If only the watermark survived a
    /// restart, the lost messages would look stored.
    mutating func takeStalledLosses(of records: [ReplicaRecord]) -> [(record: ReplicaRecord, slot: Slot)] {
        guard !stalledMarks.isEmpty else { return [] }
        let losses = stalledMarks.filter { mark in
            guard case .lost(let user, let key, from: _) = mark else { return false }
            return records.contains { record in
                guard case .watermark(let watermark) = record else { return false }
                return watermark.user == user && watermark.key == key
            }
        }
        stalledMarks.subtract(losses)
        return losses.compactMap(current)
    }

    /// Keeps the marks of refused records, to log them after the next successful append.
    mutating func stallMarks(of records: [ReplicaRecord]) {
        stalledMarks.append(contentsOf: records.lazy.compactMap { Mark($0) })
    }

    /// Logs some of the waiting marks with their current values.
    mutating func logStalledMarks(into actions: inout [ShardAction]) {
        guard !stalledMarks.isEmpty else { return }
        let marks = Array(stalledMarks.prefix(ReplicaMachine.marksAtOnce))
        stalledMarks.subtract(marks)
        logMarks(marks.compactMap(current), into: &actions)
    }

    /// Removes and returns all waiting marks, of one slot or of all, with their current values. The caller logs them
    /// with something else. Marks in pending appends were accepted by the log and come before whatever is logged next.
    mutating func takeStalledMarks(of slot: Slot? = nil) -> [(record: ReplicaRecord, logRecord: LogRecord)] {
        guard !stalledMarks.isEmpty else { return [] }
        let marks = slot.map { slot in stalledMarks.filter { entries[$0.user]?.slot == slot } } ?? stalledMarks
        stalledMarks.subtract(marks)
        return marks.compactMap { mark in
            current(mark).map { record, slot in (record, record.logRecord(slot: slot)) }
        }
    }

    /// A mark's current value; `nil` if its slot was dropped, or if the loss is now part of a longer one.
    func current(_ mark: Mark) -> (record: ReplicaRecord, slot: Slot)? {
        guard let place = entries.index(forKey: mark.user) else { return nil }
        switch mark {
        case .watermark(let user, let key, let reader):
            guard let stream = entries.values[place].mailbox.streams[key] else { return nil }
            let acknowledge = ReplicaRequest.Acknowledge(
                user: user, by: reader, key: key, sender: stream.sender, upTo: stream.progress(of: reader))
            return (.watermark(dated(acknowledge)), entries.values[place].slot)
        case .receipt(let user, let key, let reader):
            guard let receipt = entries.values[place].mailbox.receipts.entries[.init(stream: key, reader: reader)]
            else { return nil }
            return (.receipt(.init(user: user, key: key, reader: reader, receipt.progress)), entries.values[place].slot)
        case .lost(let user, let key, let from):
            guard let stream = entries.values[place].mailbox.streams[key],
                let run = stream.lost.first(where: { $0.from == from })
            else { return nil }
            let loss = ReplicaRecord.Loss(
                user: user, sender: stream.sender, key: key, from: run.from, upTo: run.upTo)
            return (.lost(loss), entries.values[place].slot)
        case .lastSeen(let user):
            guard entries.values[place].lastSeen.time > 0 else { return nil }
            return (
                .lastSeen(user, at: entries.values[place].lastSeen.time), entries.values[place].slot
            )
        }
    }
}
