/// Writes numbers so that ``ByteReader`` accepts them: each kind has one limit for both directions.
///
/// A number above its limit is written as the limit. Everything that counts up stops before, so only damaged or hostile
/// data gets this far.
extension ByteWriter {
    /// Writes a number of at most `limit`.
    @inlinable
    public mutating func writeNumber(_ value: UInt64, upTo limit: UInt64) {
        writeVarint(min(value, limit))
    }

    /// Writes a number of at most its type's highest value.
    @inlinable
    public mutating func writeNumber<Number: BoundedNumber>(_ number: Number) {
        writeNumber(number.rawValue, upTo: Number.highest.rawValue)
    }

    /// Writes a count that has no type of its own: at most ``Limits/counterMax``.
    @inlinable
    public mutating func writeCounter(_ value: UInt64) {
        writeNumber(value, upTo: Limits.counterMax)
    }

    /// Writes an id in eight bytes.
    @inlinable
    public mutating func writeFixed(_ id: some OpaqueID) { writeFixed(id.rawValue) }

    /// Writes the device in eight bytes and the stream as a varint.
    public mutating func write(_ key: StreamKey) {
        writeFixed(key.device)
        writeVarint(key.stream.rawValue)
    }
}
