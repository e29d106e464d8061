import RoostCore

/// Reads the log's fields from memory. It checks every length before using it: a damaged field gives `nil`, never a
/// trap.
struct RawReader {
    let bytes: UnsafeRawBufferPointer
    private(set) var offset: Int = 0

    init(_ bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

    var left: Int { bytes.count - offset }

    mutating func byte() -> UInt8? {
        guard left >= 1 else { return nil }
        defer { offset += 1 }
        return bytes[offset]
    }

    mutating func fixed<Value: FixedWidthInteger>(_: Value.Type) -> Value? {
        let width = MemoryLayout<Value>.size
        guard left >= width else { return nil }
        defer { offset += width }
        return Value(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: Value.self))
    }

    /// Reads a varint of at most `limit`.
    mutating func varint(limit: Int) -> Int? {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while let next = byte() {
            value |= UInt64(next & 0x7F) << shift
            if next < 0x80 { return value <= UInt64(limit) ? Int(value) : nil }
            shift += 7
            guard shift < 63 else { return nil }
        }
        return nil
    }

    /// Skips `count` bytes and returns the offset of the first.
    mutating func skip(_ count: Int) -> Int? {
        guard left >= count else { return nil }
        defer { offset += count }
        return offset
    }

    /// Reads a sequence number. Callers add a segment's record count to it, so very high numbers are refused.
    mutating func lsn() -> UInt64? {
        fixed(UInt64.self).flatMap { $0 <= Limits.counterMax ? $0 : nil }
    }

    mutating func slot() -> Slot? {
        fixed(UInt16.self).map { Slot(Int($0)) }
    }
}
