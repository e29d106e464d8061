/// The form in which an ``Address`` holds a group: `~` and eleven digits of six bits, then the part if there is one.
///
/// The digits are the characters from `0` to `o`. So none is a slash, and packed addresses sort like their texts. This
/// form never leaves the process.
enum PackedGroup {
    /// The first byte of both forms.
    static let mark = UInt8(ascii: "~")
    /// The packed length in bytes, without a part.
    static let length = 12
    /// The length of the text in bytes, without a part.
    static let textLength = 17

    private static let zero = UInt8(ascii: "0")

    static func pack(_ number: UInt64, part: UnsafeBufferPointer<UInt8> = .init(start: nil, count: 0)) -> String {
        String(unsafeUninitializedCapacity: length + part.count) { packed in
            packed[0] = mark
            for place in 1..<length { packed[place] = zero + UInt8(number >> (6 * (length - 1 - place)) & 63) }
            return packed[length...].initialize(fromContentsOf: part)
        }
    }

    /// Packs the valid text of a group's address.
    static func pack(text: UnsafeBufferPointer<UInt8>) -> String {
        let number = text[1..<textLength].reduce(0 as UInt64) { $0 << 4 | UInt64(hexadecimalValue(of: $1) ?? 0) }
        return pack(number, part: UnsafeBufferPointer(rebasing: text[textLength...]))
    }

    static func number(in packed: UnsafeBufferPointer<UInt8>) -> UInt64 {
        packed[1..<length].reduce(0) { $0 << 6 | UInt64($1 - zero) }
    }

    /// Calls `body` with the text of a packed address.
    static func withText<Result>(
        of packed: UnsafeBufferPointer<UInt8>, _ body: (UnsafeBufferPointer<UInt8>) -> Result
    ) -> Result {
        let number = number(in: packed)
        return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: Address.lengthMax) { text in
            text[0] = mark
            for place in 1..<textLength {
                let digit = UInt8(number >> (4 * (textLength - 1 - place)) & 15)
                text[place] = digit < 10 ? zero + digit : UInt8(ascii: "a") - 10 + digit
            }
            let end = text[textLength...].initialize(fromContentsOf: packed[length...])
            return body(UnsafeBufferPointer(rebasing: text[..<end]))
        }
    }
}
