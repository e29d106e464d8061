/// Why bytes are invalid.
public enum ByteReaderError: Error, Equatable, Sendable {
    /// Fewer bytes were left than the field needs.
    case truncated(needed: Int, left: Int)
    /// A varint has more than 64 bits.
    case varintOverflow
    /// A length or count exceeds the limit of its field.
    case tooLong(Int, limit: Int)
    /// A number exceeds the limit of its kind.
    case numberTooLarge(UInt64, limit: UInt64)
    /// A text is not valid UTF-8.
    case invalidText
    /// A field has an invalid value.
    case invalidValue(field: String)
    /// There are bytes after the last field.
    case trailingBytes(Int)
}

/// Decodes the format of ``ByteWriter``. Every length is checked before use; hostile input never traps.
public struct ByteReader: Sendable {
    @usableFromInline let bytes: [UInt8]
    @usableFromInline var offset: Int
    @usableFromInline let end: Int

    /// Creates a reader for `bytes`.
    @inlinable
    public init(_ bytes: [UInt8]) {
        self.bytes = bytes
        offset = 0
        end = bytes.count
    }

    /// Creates a reader for `bytes[range]` that shares the storage.
    @inlinable
    public init(_ bytes: [UInt8], in range: Range<Int>) {
        precondition(
            range.lowerBound >= 0 && range.upperBound <= bytes.count, "\(range) is outside \(bytes.count) bytes")
        self.bytes = bytes
        offset = range.lowerBound
        end = range.upperBound
    }

    /// The number of unread bytes.
    @inlinable public var left: Int { end - offset }

    /// Throws if there are unread bytes.
    public func finish() throws(ByteReaderError) {
        guard left == 0 else { throw .trailingBytes(left) }
    }

    /// Reads one byte.
    @inlinable
    public mutating func readByte() throws(ByteReaderError) -> UInt8 {
        guard offset < end else { throw .truncated(needed: 1, left: 0) }
        defer { offset += 1 }
        return bytes[offset]
    }

    /// Reads a byte that must be 0 or 1.
    public mutating func readBool() throws(ByteReaderError) -> Bool {
        switch try readByte() {
        case 0: false
        case 1: true
        default: throw .invalidValue(field: "bool")
        }
    }

    /// Reads two bytes, little-endian.
    public mutating func readUInt16() throws(ByteReaderError) -> UInt16 {
        try readFixed(UInt16.self)
    }

    /// Reads four bytes, little-endian.
    public mutating func readUInt32() throws(ByteReaderError) -> UInt32 {
        try readFixed(UInt32.self)
    }

    /// Reads eight bytes, little-endian.
    public mutating func readUInt64() throws(ByteReaderError) -> UInt64 {
        try readFixed(UInt64.self)
    }

    @inlinable
    mutating func readFixed<Value: FixedWidthInteger>(_: Value.Type) throws(ByteReaderError) -> Value {
        let width = MemoryLayout<Value>.size
        guard left >= width else { throw .truncated(needed: width, left: left) }
        defer { offset += width }
        return bytes.withUnsafeBytes { Value(littleEndian: $0.loadUnaligned(fromByteOffset: offset, as: Value.self)) }
    }

    /// Reads a varint of at most 64 bits.
    @inlinable
    public mutating func readVarint() throws(ByteReaderError) -> UInt64 {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while true {
            guard offset < end else { throw .truncated(needed: 1, left: 0) }
            let byte = bytes[offset]
            offset += 1
            if shift == 63, byte > 1 { throw .varintOverflow }
            value |= UInt64(byte & 0x7F) &<< shift
            if byte < 0x80 { return value }
            shift &+= 7
        }
    }

    /// Reads a count that must not exceed `limit`.
    @inlinable
    public mutating func readCount(limit: Int) throws(ByteReaderError) -> Int {
        let value = try readVarint()
        guard value <= UInt64(limit) else { throw .tooLong(Int(clamping: value), limit: limit) }
        return Int(value)
    }

    /// Reads sixteen bytes.
    public mutating func readUniqueID() throws(ByteReaderError) -> UniqueID {
        UniqueID(high: try readUInt64(), low: try readUInt64())
    }

    /// Reads a length of at most `limit` and that many bytes.
    @inlinable
    public mutating func readBytes(limit: Int) throws(ByteReaderError) -> [UInt8] {
        try readRaw(readCount(limit: limit))
    }

    /// Reads `count` bytes.
    @inlinable
    public mutating func readRaw(_ count: Int) throws(ByteReaderError) -> [UInt8] {
        guard left >= count else { throw .truncated(needed: count, left: left) }
        defer { offset += count }
        return Array(bytes[offset..<offset + count])
    }

    /// Reads a length of at most `limit` bytes and that much UTF-8.
    @inlinable
    public mutating func readText(limit: Int) throws(ByteReaderError) -> String {
        let count = try readCount(limit: limit)
        guard left >= count else { throw .truncated(needed: count, left: left) }
        defer { offset += count }
        guard let text = String(validating: bytes[offset..<offset + count], as: UTF8.self) else { throw .invalidText }
        return text
    }

    /// Reads a user name.
    public mutating func readUserName() throws(ByteReaderError) -> UserName {
        guard let name = UserName(try readText(limit: UserName.lengthMax)) else {
            throw .invalidValue(field: "user name")
        }
        return name
    }

    /// Reads an address.
    public mutating func readAddress() throws(ByteReaderError) -> Address {
        let count = try readCount(limit: Address.lengthMax)
        guard left >= count else { throw .truncated(needed: count, left: left) }
        defer { offset += count }
        let address = bytes.withUnsafeBufferPointer { bytes in
            Address(utf8: UnsafeBufferPointer(rebasing: bytes[offset..<offset + count]))
        }
        guard let address else { throw .invalidValue(field: "address") }
        return address
    }

    /// Reads a slot index.
    public mutating func readSlot() throws(ByteReaderError) -> Slot {
        Slot(Int(try readUInt16()))
    }
}
