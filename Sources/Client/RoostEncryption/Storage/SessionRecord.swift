import RoostCore

/// A part of an ``EncryptedSession`` that is saved alone.
public enum SessionRecord: Hashable, Comparable, Sendable {
    /// Keys.
    case keys(KeyRecord)
    /// The number of the next draft.
    case counter
    /// A message that is not `sent` yet.
    case draft(UInt64)
    /// A message that was sent.
    case copy(MessageID)
    /// A message that cannot be read yet.
    case unread(UInt64)
    /// Facts about a person besides the keys.
    case person(UserName)
    /// An event or a message of a group that waits for a chain or for the member list.
    case groupItem(UInt64)
    /// Member lists that other devices of this account have confirmed.
    case lists
    /// A change of the own chain that has not ended.
    case ownChange
    /// The code of this new device.
    case linking
}

extension SessionRecord: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self =
            switch try reader.readByte() {
            case 0: .keys(try reader.read())
            case 1: .counter
            case 2: .draft(try reader.readUInt64())
            case 3: .copy(try reader.read())
            case 4: .unread(try reader.readUInt64())
            case 5: .person(try reader.readUserName())
            case 6: .groupItem(try reader.readUInt64())
            case 7: .lists
            case 8: .ownChange
            case 9: .linking
            default: throw .invalidValue(field: "record")
            }
    }

    func write(to writer: inout ByteWriter) {
        func write(_ kind: UInt8) { writer.write(kind) }
        switch self {
        case .keys(let record):
            write(0)
            writer.write(record)
        case .counter: write(1)
        case .draft(let id):
            write(2)
            writer.writeFixed(id)
        case .copy(let message):
            write(3)
            writer.write(message)
        case .unread(let id):
            write(4)
            writer.writeFixed(id)
        case .person(let user):
            write(5)
            writer.write(user)
        case .groupItem(let id):
            write(6)
            writer.writeFixed(id)
        case .lists: write(7)
        case .ownChange: write(8)
        case .linking: write(9)
        }
    }

    /// The record's key in a database.
    public var bytes: [UInt8] {
        var writer = ByteWriter()
        writer.write(self)
        return writer.bytes
    }

    /// Reads a key of a database.
    public init(_ bytes: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(bytes)
        self = try reader.read()
        try reader.finish()
    }
}

extension EncryptedSession {
    /// The content of a record; `nil` if it must be deleted. It holds secrets and texts.
    public func bytes(of record: SessionRecord) -> [UInt8]? {
        var writer = ByteWriter()
        switch record {
        case .keys(let record): return keys.bytes(of: record)
        case .counter: writer.writeCounter(nextID)
        case .draft(let id): return EncryptedSession.bytes(drafts.first { $0.id == id })
        case .copy(let message): return EncryptedSession.bytes(copies.all.first { $0.message == message })
        case .unread(let id): return EncryptedSession.bytes(unread.first { $0.id == id })
        case .person(let user): return EncryptedSession.bytes(people[user])
        case .groupItem(let id): return EncryptedSession.bytes(groupItems.values.joined().first { $0.id == id })
        case .lists: writer.writeList(lists)
        case .ownChange: return EncryptedSession.bytes(ownChange)
        case .linking: return EncryptedSession.bytes(linking)
        }
        return writer.bytes
    }

    private static func bytes(_ value: (some StoredValue)?) -> [UInt8]? {
        guard let value else { return nil }
        var writer = ByteWriter()
        writer.write(value)
        return writer.bytes
    }

    /// Restores a session from its saved records.
    public init(_ records: [SessionRecord: [UInt8]]) throws(ByteReaderError) {
        var keyRecords: [KeyRecord: [UInt8]] = [:]
        for case (.keys(let record), let bytes) in records { keyRecords[record] = bytes }
        keys = try KeyStore(keyRecords)
        var sent: [SentCopy] = []
        for (record, bytes) in records {
            var reader = ByteReader(bytes)
            switch record {
            case .keys: continue
            case .counter: nextID = try reader.readCounter()
            case .draft: drafts.append(try reader.read())
            case .copy: sent.append(try reader.read())
            case .unread: unread.append(try reader.read())
            case .person(let user): people[user] = try reader.read()
            case .groupItem:
                let item: GroupItem = try reader.read()
                groupItems[item.group, default: []].append(item)
            case .lists: lists = try reader.readList()
            case .ownChange: ownChange = try reader.read(ChainChange.self)
            case .linking: linking = try reader.read(Linking.self)
            }
            try reader.finish()
        }
        drafts.sort(by: Draft.precedes)
        unread.sort { $0.id < $1.id }
        groupItems = groupItems.mapValues { $0.sorted { $0.id < $1.id } }
        copies = SentCopies(sent)
    }
}
