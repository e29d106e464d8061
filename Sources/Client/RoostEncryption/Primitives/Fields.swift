import RoostCore

/// The specification's encoding of fields. Numbers are big-endian.
extension [UInt8] {
    /// Joins fields.
    init(joining fields: [UInt8]...) {
        self = []
        reserveCapacity(fields.reduce(0) { $0 + $1.count })
        for field in fields { append(contentsOf: field) }
    }

    static func u8(_ value: UInt8) -> [UInt8] { [value] }

    static func u32(_ value: UInt32) -> [UInt8] { bigEndian(value) }

    static func u64(_ value: UInt64) -> [UInt8] { bigEndian(value) }

    static func u64(_ number: some TypedNumber) -> [UInt8] { bigEndian(number.rawValue) }

    private static func bigEndian(_ value: some FixedWidthInteger) -> [UInt8] {
        Swift.withUnsafeBytes(of: value.bigEndian) { Array($0) }
    }

    /// A label: its length in one byte, then its UTF-8.
    static func text(_ label: StaticString) -> [UInt8] { short(label.description) }

    static func text(_ user: UserName) -> [UInt8] { short(user.text) }

    static func text(_ address: Address) -> [UInt8] { short(address.text) }

    /// Labels, names and addresses have less than 256 bytes.
    private static func short(_ text: String) -> [UInt8] {
        [UInt8(truncatingIfNeeded: text.utf8.count)] + text.utf8
    }
}
