import RoostCore

/// The sequence of a group: the numbers of its messages and changes that have not been delivered to all mailboxes yet.
/// Stored in the register at the group's part `order`.
public struct GroupOrder: Equatable, Sendable {
    /// Something that gets a number in the sequence.
    public enum Item: Hashable, Sendable {
        /// A message in the group's mailbox, by its stream and its number there.
        case message(StreamKey, StreamNumber)
        /// The change of the member list that produced this version.
        case change(GroupVersion)
    }

    /// An assigned number that is not finished yet.
    public struct Assignment: Equatable, Sendable {
        /// The number in the sequence, under which members receive the item.
        public var number: StreamNumber
        /// The item that has the number.
        public var item: Item
        /// The version of the member list at this point. It decides who receives the item.
        public var version: GroupVersion

        /// Makes an entry.
        public init(number: StreamNumber, item: Item, version: GroupVersion) {
            (self.number, self.item, self.version) = (number, item, version)
        }
    }

    /// A change of the member list with its number in the sequence.
    public struct PublishedChange: Equatable, Sendable {
        /// The version that the change produced.
        public var version: GroupVersion
        /// The change's number.
        public var number: StreamNumber

        /// Makes an entry.
        public init(version: GroupVersion, number: StreamNumber) {
            self.version = version
            self.number = number
        }
    }

    /// The next number to assign.
    public private(set) var next: StreamNumber = 1
    /// The current version of the member list: that of the latest change with a number.
    public private(set) var version: GroupVersion = 0
    /// Rises when numbers leave the window and when a change gets a number. Anything a sequencer read before that is
    /// outdated.
    public private(set) var generation: UInt64 = 0
    /// Assigned numbers that are not finished, ascending and without gaps.
    public private(set) var window: [Assignment] = []

    /// Makes the sequence of a new group.
    public init() {}

    /// Makes a sequence that continues at a number, with a version of the member list in effect.
    public init(next: StreamNumber, version: GroupVersion, generation: UInt64? = nil) {
        self.next = next
        self.version = version
        self.generation = generation ?? version.rawValue
    }

    /// How often numbers have left the window. A member list read before the latest time may lack changes that were
    /// published then.
    public var finishCount: UInt64 { generation &- version.rawValue }

    /// Whether the window contains this item.
    public func holds(_ item: Item) -> Bool { window.contains { $0.item == item } }

    /// The number of a membership's first event. A change that is not published yet still has it in the window.
    public func firstNumber(of member: Group.Member) -> StreamNumber {
        member.firstNumber > 0 ? member.firstNumber : window.first { $0.item == .change(member.since) }?.number ?? 1
    }

    /// The highest number of a stream in the window; 0 if there is none.
    public func top(of key: StreamKey) -> StreamNumber {
        window.reduce(0) { top, assignment in
            guard case .message(key, let number) = assignment.item else { return top }
            return max(top, number)
        }
    }

    /// Appends items without a number in the given order, as far as the window has room and numbers are left. A change
    /// puts its list version into effect.
    mutating func assign(_ items: [Item]) {
        for item in items where !holds(item) {
            guard window.count < Limits.groupWindowMax, next < .highest else { return }
            if case .change(let version) = item {
                // Changes are numbered in the order of their versions.
                guard version == self.version.next, version <= .highest, generation < Limits.counterMax else { return }
                self.version = version
                generation += 1
            }
            window.append(Assignment(number: next, item: item, version: version))
            next = next.next
        }
    }

    /// Removes everything up to a number from the window. All recipients' mailboxes have it, and all places where it
    /// could be read again know that it is finished.
    mutating func finish(upTo number: StreamNumber) {
        let count = window.count { $0.number <= number }
        guard count > 0, generation < Limits.counterMax else { return }
        window.removeFirst(count)
        generation += 1
    }

    /// Outdates all that sequencers have read, unless the generation is this high already.
    public mutating func raiseGeneration(to lowest: UInt64) {
        generation = max(generation, min(lowest, Limits.counterMax))
    }

    // MARK: Encoding

    private static let formatVersion: UInt8 = 1

    /// Encodes the sequence.
    public func encode() -> [UInt8] {
        var writer = ByteWriter(capacity: 32 + window.count * 24)
        writer.write(GroupOrder.formatVersion)
        writer.writeNumber(next)
        writer.writeNumber(version)
        writer.writeCounter(generation)
        writer.writeCount(window.count)
        for assignment in window {
            writer.writeNumber(assignment.version)
            switch assignment.item {
            case .message(let key, let number):
                writer.write(true)
                writer.write(key)
                writer.writeNumber(number)
            case .change(let version):
                writer.write(false)
                writer.writeNumber(version)
            }
        }
        return writer.bytes
    }

    /// Decodes a sequence; empty bytes mean a new group.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        guard !bytes.isEmpty else { return }
        var reader = ByteReader(bytes)
        guard try reader.readByte() == GroupOrder.formatVersion else { throw .invalidValue(field: "order version") }
        next = try reader.readStreamNumber()
        version = try reader.readNumber()
        generation = try reader.readCounter()
        let count = try reader.readCount(limit: Limits.groupWindowMax)
        guard next > StreamNumber(clamping: count) else { throw .invalidValue(field: "numbers of an order") }
        for place in 0..<count {
            let version: GroupVersion = try reader.readNumber()
            let item: Item =
                try reader.readBool()
                ? .message(try reader.readStreamKey(), try reader.readStreamNumber())
                : .change(try reader.readNumber())
            // Number 0 would count as finished in a stream that nobody knows.
            if case .message(_, 0) = item { throw .invalidValue(field: "message of an order") }
            window.append(
                Assignment(number: next.advanced(by: place - count), item: item, version: version))
        }
        try reader.finish()
    }

    /// Decodes the sequence in a register's value; `nil` if this version cannot read it.
    public init?(stored value: [UInt8]) {
        do throws(ByteReaderError) {
            self = try GroupOrder(decoding: value)
        } catch {
            return nil
        }
    }
}
