/// Reads numbers from peers and from the disk.
///
/// Each kind has a range in ``Limits`` far below 2^64, which is checked here. So later code can add such numbers
/// without an overflow.
extension ByteReader {
    /// Reads a number of at most `limit`.
    @inlinable
    public mutating func readNumber(upTo limit: UInt64) throws(ByteReaderError) -> UInt64 {
        let value = try readVarint()
        guard value <= limit else { throw .numberTooLarge(value, limit: limit) }
        return value
    }

    /// Reads a number of at most its type's highest value.
    @inlinable
    public mutating func readNumber<Number: BoundedNumber>() throws(ByteReaderError) -> Number {
        Number(unchecked: try readNumber(upTo: Number.highest.rawValue))
    }

    /// Reads the number of a message in its stream, or 0 for none.
    @inlinable
    public mutating func readStreamNumber() throws(ByteReaderError) -> StreamNumber { try readNumber() }

    /// Reads a time, or 0 for none.
    @inlinable
    public mutating func readWallTime() throws(ByteReaderError) -> WallTime { try readNumber() }

    /// Reads a count that has no type of its own: at most ``Limits/counterMax``.
    @inlinable
    public mutating func readCounter() throws(ByteReaderError) -> UInt64 {
        try readNumber(upTo: Limits.counterMax)
    }

    /// Reads an id of eight bytes.
    @inlinable
    public mutating func readID<ID: OpaqueID>() throws(ByteReaderError) -> ID { ID(try readUInt64()) }

    /// Reads a stream key. Device and stream are identifiers and can be any number.
    @inlinable
    public mutating func readStreamKey() throws(ByteReaderError) -> StreamKey {
        StreamKey(device: try readID(), stream: StreamID(try readVarint()))
    }
}
