import RoostCore

/// The parsed name of a segment file: the segment's number, and the first half of its UUID. The UUID identifies the
/// segment's blocks even when its header is damaged. Example: `0000000001-0123456789abcdef.segment`.
public struct SegmentName: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The segment's number, one higher for each new segment.
    public let number: UInt32
    /// The first half of the segment's UUID; each block repeats it.
    public let tag: UInt64

    /// Creates the name of segment `number` with this UUID.
    public init(number: UInt32, id: UniqueID) {
        self.init(number: number, tag: id.high)
    }

    /// Creates the name of segment `number` whose UUID begins with `tag`.
    public init(number: UInt32, tag: UInt64) {
        self.number = number
        self.tag = tag
    }

    /// Parses a file name; `nil` if it does not name a segment. The highest number is refused, because no segment could
    /// follow.
    public init?(fileName: String) {
        let bytes = Array(fileName.utf8)
        guard bytes.count == 35, bytes[10] == UInt8(ascii: "-"), fileName.hasSuffix(SegmentName.suffix),
            let number = UInt32(fileName.prefix(10)), number < .max,
            bytes[..<10].allSatisfy({ $0 >= 0x30 && $0 <= 0x39 })
        else { return nil }
        var tag: UInt64 = 0
        for byte in bytes[11..<27] {
            guard let digit = hexadecimalValue(of: byte) else { return nil }
            tag = tag << 4 | UInt64(digit)
        }
        self.init(number: number, tag: tag)
    }

    /// The file name.
    public var fileName: String {
        let digits = String(number)
        return String(repeating: "0", count: 10 - digits.count) + digits + "-" + hexadecimal(tag) + SegmentName.suffix
    }

    /// The number.
    public var description: String {
        "segment \(number)"
    }

    /// Orders by number, the oldest first.
    public static func < (left: SegmentName, right: SegmentName) -> Bool {
        (left.number, left.tag) < (right.number, right.tag)
    }

    private static let suffix = ".segment"
}
