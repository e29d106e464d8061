/// Reads fields from the front. Bytes that are missing or left over are refused.
struct FieldReader {
    private let bytes: [UInt8]
    private var offset = 0

    init(_ bytes: [UInt8]) {
        self.bytes = bytes
    }

    /// The number of unread bytes.
    var left: Int { bytes.count - offset }

    mutating func take(_ count: Int) throws(Refused) -> [UInt8] {
        guard count >= 0, count <= left else { throw Refused(.format, "bytes are missing") }
        defer { offset += count }
        return Array(bytes[offset..<offset + count])
    }

    mutating func u8() throws(Refused) -> UInt8 {
        try take(1)[0]
    }

    mutating func u32() throws(Refused) -> UInt32 {
        try take(4).reduce(0) { $0 << 8 | UInt32($1) }
    }

    mutating func u64() throws(Refused) -> UInt64 {
        try take(8).reduce(0) { $0 << 8 | UInt64($1) }
    }

    mutating func rest() throws(Refused) -> [UInt8] {
        try take(left)
    }

    func end() throws(Refused) {
        guard left == 0 else { throw Refused(.format, "bytes are left over") }
    }
}
