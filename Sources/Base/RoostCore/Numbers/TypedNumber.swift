/// A 64-bit number with a type of its own, so that the compiler refuses it where another kind of number belongs.
///
/// In text and in JSON it looks like the plain number. Each such type is an ``OpaqueID`` or a ``BoundedNumber``.
public protocol TypedNumber: Hashable, Comparable, Sendable, Codable, LosslessStringConvertible,
    ExpressibleByIntegerLiteral
where IntegerLiteralType == UInt64 {
    /// The highest value that is accepted from outside.
    static var highest: Self { get }

    /// The plain number, for encoders and hashes.
    var rawValue: UInt64 { get }

    /// Wraps a number without comparing it with ``highest``. Not for numbers from outside.
    init(unchecked rawValue: UInt64)
}

extension TypedNumber {
    /// Checks a number from outside; `nil` if it is above ``highest``.
    @inlinable
    public init?(exactly value: UInt64) {
        guard value <= Self.highest.rawValue else { return nil }
        self.init(unchecked: value)
    }

    /// Creates a constant.
    @inlinable
    public init(integerLiteral value: UInt64) { self.init(unchecked: value) }

    /// Parses a decimal number; `nil` if it is invalid or above ``highest``.
    public init?(_ text: some StringProtocol) {
        guard let value = UInt64(text) else { return nil }
        self.init(exactly: value)
    }

    /// The number in decimal.
    public var description: String { String(rawValue) }

    /// Decodes a plain number of at most ``highest``.
    public init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        guard let number = Self(exactly: try container.decode(UInt64.self)) else {
            throw DecodingError.dataCorruptedError(in: container, debugDescription: "must be at most \(Self.highest)")
        }
        self = number
    }

    /// Encodes the plain number.
    public func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(rawValue)
    }

    /// Compares the plain numbers.
    @inlinable
    public static func == (left: Self, right: Self) -> Bool { left.rawValue == right.rawValue }

    /// Sorts by the plain numbers.
    @inlinable
    public static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }

    /// Hashes the plain number.
    @inlinable
    public func hash(into hasher: inout Hasher) { hasher.combine(rawValue) }

    /// Lets sets and dictionaries skip the `Hasher`, as they do for a plain number.
    @inlinable
    public func _rawHashValue(seed: Int) -> Int { rawValue._rawHashValue(seed: seed) }
}
