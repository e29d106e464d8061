/// Encodes the binary format that the log, the ring record and the peer protocol share.
///
/// Numbers are unsigned LEB128 varints or little-endian with a fixed width. Texts and byte strings start with their
/// length as a varint. ``ByteReader`` decodes the format.
public struct ByteWriter: Sendable {
    /// The written bytes.
    public var bytes: [UInt8]

    /// Creates an empty writer with room for `capacity` bytes.
    public init(capacity: Int = 64) {
        bytes = []
        bytes.reserveCapacity(capacity)
    }

    /// The number of bytes written.
    public var count: Int { bytes.count }

    /// Writes one byte.
    @inlinable
    public mutating func write(_ value: UInt8) {
        bytes.append(value)
    }

    /// Writes two bytes, little-endian.
    @inlinable
    public mutating func writeFixed(_ value: UInt16) {
        withUnsafeBytes(of: value.littleEndian) { bytes.append(contentsOf: $0) }
    }

    /// Writes four bytes, little-endian.
    @inlinable
    public mutating func writeFixed(_ value: UInt32) {
        withUnsafeBytes(of: value.littleEndian) { bytes.append(contentsOf: $0) }
    }

    /// Writes eight bytes, little-endian.
    @inlinable
    public mutating func writeFixed(_ value: UInt64) {
        withUnsafeBytes(of: value.littleEndian) { bytes.append(contentsOf: $0) }
    }

    /// Writes a varint of 1 to 10 bytes, with seven bits each.
    @inlinable
    public mutating func writeVarint(_ value: UInt64) {
        if value < 0x80 { bytes.append(UInt8(value)) } else { writeLongVarint(value) }
    }

    /// Not inlined, so that the many numbers of one byte do not pay for the loop.
    @usableFromInline @inline(never)
    mutating func writeLongVarint(_ value: UInt64) {
        var rest = value
        while rest >= 0x80 {
            bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        bytes.append(UInt8(truncatingIfNeeded: rest))
    }

    /// Writes a count that must not be negative.
    @inlinable
    public mutating func writeCount(_ value: Int) {
        writeVarint(UInt64(value))
    }

    /// Writes one byte: 1 for `true`, 0 for `false`.
    @inlinable
    public mutating func write(_ value: Bool) {
        bytes.append(value ? 1 : 0)
    }

    /// Writes sixteen bytes.
    public mutating func write(_ value: UniqueID) {
        writeFixed(value.high)
        writeFixed(value.low)
    }

    /// Writes the length and the bytes.
    @inlinable
    public mutating func writeBytes(_ value: [UInt8]) {
        writeVarint(UInt64(value.count))
        bytes.append(contentsOf: value)
    }

    /// Writes the length in bytes and the UTF-8 text.
    @inlinable
    public mutating func writeText(_ value: String) {
        var value = value
        value.withUTF8 { utf8 in
            writeCount(utf8.count)
            bytes.append(contentsOf: utf8)
        }
    }

    /// Writes an address as text.
    public mutating func write(_ address: Address) {
        address.withUTF8 { text in
            writeCount(text.count)
            bytes.append(contentsOf: text)
        }
    }

    /// Writes the bytes without a length.
    @inlinable
    public mutating func writeRaw(_ value: some Collection<UInt8>) {
        bytes.append(contentsOf: value)
    }
}
