/// The kind of a watermark in a stream: whose progress it describes, or why nobody needs the messages below it.
@frozen
public enum StreamReader: Hashable, Sendable {
    /// A device of the mailbox's user has stored everything up to the mark.
    case device(DeviceID)
    /// The user has read everything up to the mark, on any device. This determines what is unread.
    case person
    /// Nothing up to the mark was for this mailbox. It counts as stored on every device, without any receipt.
    case skipped
    /// Everything up to the mark is deleted. Every device has stored or missed it, and a majority of the owners has
    /// confirmed that there are no other devices. Later devices start after the mark.
    case deleted

    /// A device fell too far behind and missed what it had not stored up to the mark.
    case missed(DeviceID)

    /// Written by hand so that it can be inlined: each message looks up several marks.
    @inlinable
    public static func == (left: StreamReader, right: StreamReader) -> Bool {
        switch (left, right) {
        case (.device(let one), .device(let other)), (.missed(let one), .missed(let other)): one == other
        case (.person, .person), (.skipped, .skipped), (.deleted, .deleted): true
        case (.device, _), (.missed, _), (.person, _), (.skipped, _), (.deleted, _): false
        }
    }

    /// The device; `nil` for any other case.
    @inlinable public var device: DeviceID? {
        if case .device(let device) = self { device } else { nil }
    }

    /// Whether the mark is about one of these devices.
    public func isOne(of devices: [DeviceID]) -> Bool {
        switch self {
        case .device(let device), .missed(let device): devices.contains(device)
        case .person, .skipped, .deleted: false
        }
    }

    /// Whether the mark allows the mailbox to delete messages.
    public var isDoneForMailbox: Bool {
        switch self {
        case .device, .skipped, .deleted: true
        case .person, .missed: false
        }
    }
}

extension StreamReader {
    /// The first byte of each case in the log and between nodes. Values are never reused.
    private enum Tag: UInt8 {
        case device = 1
        case person = 2
        case skipped = 3
        case deleted = 4
        case missed = 5
    }

    /// Appends the binary form.
    public func encode(to writer: inout ByteWriter) {
        switch self {
        case .device(let device):
            writer.write(Tag.device.rawValue)
            writer.writeFixed(device)
        case .person: writer.write(Tag.person.rawValue)
        case .skipped: writer.write(Tag.skipped.rawValue)
        case .deleted: writer.write(Tag.deleted.rawValue)
        case .missed(let device):
            writer.write(Tag.missed.rawValue)
            writer.writeFixed(device)
        }
    }

    /// Decodes the output of ``encode(to:)``.
    public init(from reader: inout ByteReader) throws(ByteReaderError) {
        switch Tag(rawValue: try reader.readByte()) {
        case .device: self = .device(try reader.readID())
        case .person: self = .person
        case .skipped: self = .skipped
        case .deleted: self = .deleted
        case .missed: self = .missed(try reader.readID())
        case nil: throw .invalidValue(field: "reader of a stream")
        }
    }
}
