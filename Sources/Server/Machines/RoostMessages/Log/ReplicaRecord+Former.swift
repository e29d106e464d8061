import RoostCore

/// What only the records of release 0.1 contain.
extension ReplicaRecord {
    /// Whether a record belongs to a user whose name has only dots, or to a conversation with one. It is no damage.
    package static func namesUserOfDots(kind: UInt8, head: [UInt8]) throws(ByteReaderError) -> Bool {
        var reader = ByteReader(head)
        switch Kind(rawValue: kind) {
        case .register, .lastSeen:
            return try reader.skipNameOfDots()
        case .message, .expiringMessage, .deviceWatermark, .plainReceipt, .receipt, .fullReceipt, .lost:
            if try reader.skipNameOfDots() { return true }
            _ = try reader.readAddress()
            return try reader.skipNameOfDots()
        default:
            return false
        }
    }
}

extension StreamReader {
    /// Three ids that no device has stood for the other readers.
    init(formerID id: UInt64) {
        self =
            switch id {
            case 0: .skipped
            case UInt64.max: .person
            case UInt64.max - 1: .deleted
            default: .device(DeviceID(id))
            }
    }
}
