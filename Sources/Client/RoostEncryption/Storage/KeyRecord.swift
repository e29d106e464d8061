import RoostCore

/// A part of a ``KeyStore`` that is saved alone. A message changes one or two of them.
public enum KeyRecord: Hashable, Comparable, Sendable {
    /// The private keys of this device.
    case device
    /// The prekeys of this device.
    case prekeys
    /// A device chain, and the sessions with its devices.
    case contact(UserName)
    /// The member list of a group, and this device's key for it.
    case group(Address)
    /// The keys of another device for groups.
    case senderKeys(Reader)
}

extension KeyRecord: StoredValue {
    init(from reader: inout ByteReader) throws(ByteReaderError) {
        self =
            switch try reader.readByte() {
            case 0: .device
            case 1: .prekeys
            case 2: .contact(try reader.readUserName())
            case 3: .group(try reader.readAddress())
            case 4: .senderKeys(try reader.read())
            default: throw .invalidValue(field: "record")
            }
    }

    func write(to writer: inout ByteWriter) {
        switch self {
        case .device: writer.write(0 as UInt8)
        case .prekeys: writer.write(1 as UInt8)
        case .contact(let user):
            writer.write(2 as UInt8)
            writer.write(user)
        case .group(let group):
            writer.write(3 as UInt8)
            writer.write(group)
        case .senderKeys(let device):
            writer.write(4 as UInt8)
            writer.write(device)
        }
    }
}

extension KeyStore {
    /// The records that have changed since the last call. Save them in the transaction of the message that changed
    /// them.
    public mutating func takeChanges() -> [KeyRecord] {
        defer { changes = [] }
        return changes.sorted()
    }

    /// The content of a record; `nil` if it must be deleted. It holds secrets.
    public func bytes(of record: KeyRecord) -> [UInt8]? {
        var writer = ByteWriter()
        switch record {
        case .device: writer.write(own)
        case .prekeys: writer.writeList(prekeys.all)
        case .contact(let user):
            guard let contact = contacts[user] else { return nil }
            writer.write(contact)
        case .group(let group):
            guard let keyring = groups[group] else { return nil }
            writer.write(keyring)
        case .senderKeys(let device):
            guard let keys = senderKeys[device] else { return nil }
            writer.writeList(keys.all)
        }
        return writer.bytes
    }

    /// Restores a store from its saved records.
    public init(_ records: [KeyRecord: [UInt8]]) throws(ByteReaderError) {
        var reader = ByteReader(try ByteReader.require(records[.device], "device"))
        self.init(own: try reader.read())
        try reader.finish()
        for (record, bytes) in records where record != .device {
            var reader = ByteReader(bytes)
            switch record {
            case .device: break
            case .prekeys: prekeys = OwnPrekeys(try reader.readList())
            case .contact(let user): self[user] = try reader.read()
            case .group(let group): self[group] = try reader.read()
            case .senderKeys(let writer): self[writer] = SenderKeys(all: try reader.readList())
            }
            try reader.finish()
        }
        changes = []
    }
}
