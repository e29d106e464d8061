import RoostCore
import RoostServerCore

/// A mailbox's knowledge of one stream sent to it.
///
/// Two replicas' views are merged as follows: the maximum of each watermark, the union of lost numbers, and the union
/// of pending messages that are above the watermarks and not lost.
public struct InboundStream: Equatable, Sendable {
    /// A reader's position in the stream.
    public struct Watermark: Equatable, Sendable {
        /// The reader.
        public let reader: StreamReader
        /// The reader is done with everything up to this number.
        public var upTo: StreamNumber
        /// The segment with the record of this watermark. Its bytes become dead when the watermark rises.
        public var segment: UInt32?
        /// The highest watermark in the log.
        public var loggedUpTo: StreamNumber = 0
    }

    /// The sender of the stream.
    public let sender: Address
    /// Whether the sender is a group. Each of its messages then has its own author.
    public let isOfGroup: Bool
    /// Whether the mailbox's user has not allowed the sender to write. The stream then goes to no device.
    public internal(set) var isHeldBack: Bool
    /// Everything up to this number was stored by all of its devices and is deleted.
    public internal(set) var floor: StreamNumber = 0
    /// Everything up to this number was never meant for this mailbox.
    public internal(set) var skippedUpTo: StreamNumber = 0
    /// The highest number that any device has ever missed.
    var missedUpTo: StreamNumber = 0
    /// Everything up to this number is fully acked: all known devices have stored it. Messages above ``goneUpTo`` are
    /// still kept, because this replica may not know of a new device yet.
    public internal(set) var fullyAckedUpTo: StreamNumber = 0
    /// Messages up to this number do not count towards their author's share, because some device has stored them. For
    /// copies this covers the whole stream: the sending device has all of it.
    var shareReleasedUpTo: StreamNumber
    /// Messages up to this number are not kept for devices that are far behind.
    var lapsedUpTo: StreamNumber = 0
    /// When the latest message was sent, in seconds since 1970; 0 if unknown.
    public internal(set) var lastSentAtSeconds: UInt32 = 0
    /// Whether the stream is queued for a deletion check.
    var isUnchecked = false
    /// The highest number ever received here.
    public internal(set) var top: StreamNumber = 0
    /// One entry for each device that has acked something, and one for each other `StreamReader` with a mark.
    public internal(set) var watermarks: [Watermark] = []
    /// The messages that some device has not stored, by number. Numbers may be missing that only other replicas have.
    public internal(set) var pending: [PendingMessage] = []
    /// Numbers that no owner has any more, as ascending runs that never touch.
    public internal(set) var lost: [LostNumbers] = []

    /// Numbers that do not count as unread although the person has not seen them.
    public internal(set) var uncounted = NumberRuns()

    init(sender: Address, isCopy: Bool, isHeldBack: Bool = false) {
        self.sender = sender
        self.isHeldBack = isHeldBack
        isOfGroup = sender.isGroup
        shareReleasedUpTo = isCopy ? .highest : 0
    }

    /// Whether all messages of the stream are deleted. It is then only remembered for its numbers.
    public var isFinished: Bool { pending.isEmpty && max(top, fullyAckedUpTo) <= goneUpTo }

    /// Everything up to this number is deleted or was never meant for this mailbox.
    public var goneUpTo: StreamNumber { max(floor, skippedUpTo) }

    /// The reader's own mark, without the floor; 0 for none.
    public func mark(of reader: StreamReader) -> StreamNumber {
        for watermark in watermarks where watermark.reader == reader { return watermark.upTo }
        return 0
    }

    /// The person has nothing to read up to this number: it was seen, or never meant for this mailbox.
    public var seenUpTo: StreamNumber { max(mark(of: .person), skippedUpTo) }

    /// A reader's position in the stream. A new device starts at the floor.
    public func progress(of reader: StreamReader) -> StreamNumber {
        switch reader {
        case .skipped, .deleted, .person, .missed: mark(of: reader)
        case .device(let device): hasMissed(device) ? mark(of: reader) : max(floor, mark(of: reader))
        }
    }

    /// The position up to which `device` has stored the stream.
    public func stored(by device: DeviceID) -> StreamNumber { progress(of: .device(device)) }

    /// The position up to which the stream has nothing more for `device`.
    public func watermark(of device: DeviceID) -> StreamNumber {
        max(stored(by: device), skippedUpTo)
    }

    /// The position up to which any device has stored the stream. The sender sees it as `delivered`.
    public var deliveredUpTo: StreamNumber {
        watermarks.reduce(floor) { highest, watermark in
            switch watermark.reader {
            case .skipped, .person, .missed: highest
            case .device, .deleted: max(highest, watermark.upTo)
            }
        }
    }

    /// Raises a reader's watermark. Returns false if the reader was that far already.
    mutating func raise(_ reader: StreamReader, to upTo: StreamNumber, freed: inout FreedSpace) -> Bool {
        // Also below the floor: an older mark of missed messages may still come, and only this one refutes it.
        guard upTo > mark(of: reader) else { return false }
        switch reader {
        case .person: break
        case .missed: missedUpTo = max(missedUpTo, upTo)
        case .device: top = max(top, upTo)
        case .skipped: (top, skippedUpTo) = (max(top, upTo), upTo)
        case .deleted: (top, floor) = (max(top, upTo), max(floor, upTo))
        }
        if let index = watermarks.firstIndex(where: { $0.reader == reader }) {
            freed.add(segment: watermarks[index].segment, bytes: PendingMessage.headBytesEstimate)
            (watermarks[index].upTo, watermarks[index].segment) = (upTo, nil)
        } else {
            watermarks.append(.init(reader: reader, upTo: upTo, segment: nil))
        }
        return true
    }

    /// The index of `number` in ``pending``, or where to insert it.
    func position(of number: StreamNumber) -> Int {
        // Almost every message is the newest of its stream.
        guard let last = pending.last, last.number >= number else { return pending.count }
        // Otherwise the numbers are usually without gaps, so the index can be computed.
        let first = pending[0].number
        guard number > first else { return 0 }
        let place = first.distance(to: number)
        if place < pending.count, pending[place].number == number { return place }
        return pending.partitionPoint { $0.number < number }
    }

    /// Marks all log records of the stream as dead.
    func release(into freed: inout FreedSpace) {
        for message in pending { freed.add(message) }
        for watermark in watermarks {
            freed.add(segment: watermark.segment, bytes: PendingMessage.headBytesEstimate)
        }
        for run in lost { freed.add(segment: run.segment, bytes: PendingMessage.headBytesEstimate) }
    }

    /// Inserts a message at its index.
    mutating func insert(_ message: PendingMessage, at index: Int) {
        makeRoom()
        if index == pending.count { pending.append(message) } else { pending.insert(message, at: index) }
        top = max(top, message.number)
        lastSentAtSeconds = max(lastSentAtSeconds, UInt32(clamping: message.sentAt.seconds))
    }

    /// Recomputes the highest number after a message was withdrawn.
    mutating func lowerTop() {
        top = max(goneUpTo, deliveredUpTo, pending.last?.number ?? 0, lost.last?.upTo ?? 0)
    }

    /// Makes room for one more message. An array would double its capacity, which wastes up to half of the memory of a
    /// long queue.
    private mutating func makeRoom() {
        guard pending.count == pending.capacity, pending.count >= 1024 else { return }
        pending.reserveCapacity(pending.count + pending.count / 4)
    }

    /// Sets the fully acked position. Returns by how many messages and bytes the fully acked part of ``pending`` has
    /// grown. The numbers are negative if a new device has not stored them yet.
    mutating func updateFullyAcked(upTo number: StreamNumber) -> (messages: Int, bytes: Int) {
        let known = fullyAckedUpTo
        fullyAckedUpTo = number
        guard known != number else { return (0, 0) }
        let range = position(of: min(known, number).next)..<position(of: max(known, number).next)
        let bytes = pending[range].reduce(0) { $0 + Int($1.bodyBytes) }
        return known < number ? (range.count, bytes) : (-range.count, -bytes)
    }

    /// Whether the stream needs a deletion check and is not queued for one yet. Marks it as queued.
    mutating func becomesUnchecked() -> Bool {
        guard fullyAckedUpTo > goneUpTo, !isUnchecked else { return false }
        isUnchecked = true
        return true
    }

    /// Whether the log has the message, or the mark that it is deleted. Once the log is synced, a crash cannot undo
    /// that.
    public func isLogged(_ number: StreamNumber) -> Bool {
        if let held = entry(number) { return held.location != nil }
        return number <= goneUpTo
            && !watermarks.contains { $0.upTo >= number && $0.loggedUpTo < number && $0.reader.isDoneForMailbox }
    }

    /// The entry with this number, if the message is held here.
    public func entry(_ number: StreamNumber) -> PendingMessage? {
        index(of: number).map { pending[$0] }
    }

    /// The index of a message in ``pending``; `nil` if it is not there.
    func index(of number: StreamNumber) -> Int? {
        let index = position(of: number)
        return index < pending.count && pending[index].number == number ? index : nil
    }
}
