import RoostCore
import RoostServerCore

/// All live records of a user, group or claim and of its parts, as the body of one log record. It supersedes all their
/// earlier records.
public struct AccountBundle: Sendable {
    /// The largest body that the log takes. A larger account stays in memory.
    public static let bytesMax: Int = 152 * 1024
    /// Bounds the work of one load.
    package static let itemsMax: Int = 4096
    /// How many bytes a head takes over from the one before it.
    private static let commonBytesMax: Int = 127

    /// A record of a bundle.
    public struct Item: Equatable, Sendable {
        /// Where a message's body is.
        public enum Body: Equatable, Sendable {
            /// The record is no message.
            case none
            /// In these bytes of the bundle.
            case inside(Range<Int>)
            /// In another record of the log.
            case outside(LogLocation, bytes: Int)
        }

        /// The record.
        public let record: ReplicaRecord
        /// Its body.
        public var body: Body = .none
        /// The author of a group's message.
        package var author: Address?

        package init(record: ReplicaRecord, body: Body = .none, author: Address? = nil) {
            (self.record, self.body, self.author) = (record, body, author)
        }
    }

    /// The records of one address, in an order in which they can be replayed.
    package struct Section: Sendable {
        package let address: Address
        package var items: [Item] = []
        /// No record has these two. A restart may lose them, because the other owners keep them. But all owners evict
        /// an idle account.
        package var formerDevices: [DeviceID] = []
        package var uncounted: [(key: StreamKey, numbers: NumberRuns)] = []

        package init(address: Address, formerDevices: [DeviceID] = []) {
            (self.address, self.formerDevices) = (address, formerDevices)
        }
    }

    package var sections: [Section]

    package init(sections: [Section]) { self.sections = sections }

    /// The records in a bundle's body.
    public static func items(of whole: Address, in body: [UInt8]) throws(ByteReaderError) -> [Item] {
        try AccountBundle(of: whole, decoding: body).sections.flatMap(\.items)
    }

    /// Encodes the bundle, given one body for each message that goes inside, in their order.
    package func encode(with bodies: [[UInt8]]) -> [UInt8] {
        var bodies: ArraySlice<[UInt8]> = bodies[...]
        var writer = ByteWriter(capacity: 8192)
        writer.writeCount(sections.count)
        for section in sections {
            writer.write(section.address)
            writer.writeCount(section.formerDevices.count)
            for device in section.formerDevices { writer.writeFixed(device) }
            writer.writeCount(section.uncounted.count)
            for (key, numbers) in section.uncounted {
                writer.write(key)
                writer.write(numbers)
            }
            writer.writeCount(section.items.count)
            var previous: [UInt8] = []
            for item in section.items {
                // The heads of one stream begin alike.
                let record: LogRecord = item.record.logRecord(slot: Slot(0))
                writer.write(record.kind)
                var common: Int = 0
                let most: Int = min(previous.count, record.head.count, AccountBundle.commonBytesMax)
                while common < most, previous[common] == record.head[common] {
                    common += 1
                }
                writer.writeCount(common)
                writer.writeBytes(Array(record.head.dropFirst(common)))
                previous = record.head
                guard case .message = item.record else { continue }
                writer.write(item.author != nil)
                if let author = item.author { writer.write(author) }
                if case .outside(let location, let bytes) = item.body {
                    writer.write(false)
                    writer.writeCount(bytes)
                    writer.write(location)
                } else {
                    writer.write(true)
                    writer.writeBytes(bodies.removeFirst())
                }
            }
        }
        return writer.bytes
    }
}

extension AccountBundle {
    /// Decodes what the log has read; `nil` if it is unreadable.
    package init?(of whole: Address, read body: [UInt8]?) {
        guard let body else { return nil }
        do throws(ByteReaderError) {
            self = try AccountBundle(of: whole, decoding: body)
        } catch {
            return nil
        }
    }

    private init(of whole: Address, decoding body: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(body)
        var sections: [Section] = []
        for _ in 0..<(try reader.readCount(limit: AccountBundle.itemsMax)) {
            var section = Section(address: try reader.readAddress())
            guard section.address.whole == whole else { throw .invalidValue(field: "address in a bundle") }
            for _ in 0..<(try reader.readCount(limit: AccountBundle.itemsMax)) {
                section.formerDevices.append(try reader.readID())
            }
            for _ in 0..<(try reader.readCount(limit: AccountBundle.itemsMax)) {
                section.uncounted.append((try reader.readStreamKey(), try reader.readNumberRuns()))
            }
            var head: [UInt8] = []
            for _ in 0..<(try reader.readCount(limit: AccountBundle.itemsMax)) {
                section.items.append(try AccountBundle.readItem(of: section.address, in: body, &head, from: &reader))
            }
            sections.append(section)
        }
        try reader.finish()
        self.init(sections: sections)
    }

    private static func readItem(
        of address: Address, in body: [UInt8], _ head: inout [UInt8], from reader: inout ByteReader
    ) throws(ByteReaderError) -> Item {
        let kind: UInt8 = try reader.readByte()
        let common: Int = try reader.readCount(limit: min(head.count, commonBytesMax))
        head.removeLast(head.count - common)
        head += try reader.readBytes(limit: bytesMax)
        var item = Item(record: try ReplicaRecord(kind: kind, head: head))
        guard item.record.user == address else { throw .invalidValue(field: "record in a bundle") }
        guard case .message = item.record else { return item }
        if try reader.readBool() { item.author = try reader.readAddress() }
        let isInside: Bool = try reader.readBool()
        let bytes: Int = try reader.readCount(limit: MessageContent.bytesMax)
        let start: Int = body.count - reader.left
        if isInside { _ = try reader.readRaw(bytes) }
        item.body = isInside ? .inside(start..<start + bytes) : .outside(try reader.readLocation(), bytes: bytes)
        return item
    }
}

/// The records of a loaded bundle have locations in a segment that does not exist. So they live and die like all
/// others, and the log only counts the bundle.
extension LogLocation {
    package static let bundleSegment: UInt32 = .max

    /// The location of a record whose body is in these bytes of its bundle.
    package static func inBundle(_ range: Range<Int> = 0..<0) -> LogLocation {
        LogLocation(segment: bundleSegment, blockOffset: UInt32(range.lowerBound), index: UInt32(range.count))
    }

    /// `nil` for a record of its own.
    package var rangeInBundle: Range<Int>? {
        segment == LogLocation.bundleSegment ? Int(blockOffset)..<Int(blockOffset) + Int(index) : nil
    }
}
