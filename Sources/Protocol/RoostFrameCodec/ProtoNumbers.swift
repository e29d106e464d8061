import RoostCore

/// Checks the ranges of the protocol's 64-bit fields. The decoder refuses a frame with a number out of range.
extension WireError {
    /// The valid ranges, as an error text for the sender of such a frame.
    public static let numberRanges =
        "out of range: a stream is at most 2^63 - 1, n at most \(Limits.streamNumberMax), a time before the year 2527"

    /// Checks a message number or a time; 0 stands for none.
    static func checked<Number: BoundedNumber>(_ value: UInt64) throws(WireError) -> Number {
        guard let number = Number(exactly: value) else { throw .badNumber(number: value) }
        return number
    }
}
