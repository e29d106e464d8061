import RoostCore

/// The first byte of a record's key.
enum RecordKind: UInt8 {
    /// A record of the encryption; its own key follows.
    case encryption = 0
    /// The stream to a recipient.
    case outbound = 1
    /// An encrypted message that is not `sent`.
    case unsent = 2
    /// The positions in a stream from somebody else.
    case inbound = 3

    init(of key: [UInt8]) throws(ByteReaderError) {
        guard let kind = key.first.flatMap(RecordKind.init(rawValue:)) else { throw .invalidValue(field: "record") }
        self = kind
    }

    /// A key of this kind.
    func key(_ write: (inout ByteWriter) -> Void) -> [UInt8] {
        var writer = ByteWriter()
        writer.write(rawValue)
        write(&writer)
        return writer.bytes
    }
}
