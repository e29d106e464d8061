import RoostCore

/// The body of a load message: its pair and number, so that the receiver can check it, and then random bytes. These
/// differ in each message, because the log would compress repeated ones.
struct LoadBody {
    /// The contents that a protocol can carry.
    enum Form: Sendable {
        /// Any bytes.
        case bytes
        /// Characters that need no escape in XML. Pair and number are eight hexadecimal digits each.
        case text
    }

    static let headerBytes = 16

    private let form: Form
    private let seed: UInt64
    private var bytes: [UInt8]

    init(pair: Int, count: Int, seed: UInt64, form: Form) {
        self.form = form
        self.seed = seed
        bytes = [UInt8](repeating: 0, count: count)
        write(UInt64(pair), at: 0)
    }

    /// The body of message `number`. It is always the same for a pair and number, because a retry must not differ.
    mutating func body(number: StreamNumber) -> [UInt8] {
        write(number.rawValue, at: LoadBody.headerBytes / 2)
        var random = SeededRandom(seed: seed &+ number.rawValue &* 0xD129_0D3B_8B5C_6D6F)
        var offset = LoadBody.headerBytes
        while offset < bytes.count {
            var word = random.next()
            let end = min(offset + 8, bytes.count)
            while offset < end {
                let byte = UInt8(truncatingIfNeeded: word)
                bytes[offset] = form == .bytes ? byte : LoadBody.characters[Int(byte % 64)]
                word >>= 8
                offset += 1
            }
        }
        return bytes
    }

    /// Whether a body belongs to this pair and number.
    static func matches(_ body: [UInt8], pair: Int, number: StreamNumber, form: Form) -> Bool {
        read(body, at: 0, form) == UInt64(pair) && self.number(of: body, form: form) == number
    }

    /// The number in a body; `nil` if the body is not from this program.
    static func number(of body: [UInt8], form: Form) -> StreamNumber? {
        read(body, at: headerBytes / 2, form).flatMap { StreamNumber(exactly: $0) }
    }

    private static let characters = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)
    private static let digits = Array("0123456789abcdef".utf8)

    private mutating func write(_ value: UInt64, at offset: Int) {
        for index in 0..<8 {
            bytes[offset + index] =
                form == .bytes
                ? UInt8(truncatingIfNeeded: value >> UInt64(8 * index))
                : LoadBody.digits[Int(value >> UInt64(4 * (7 - index)) & 15)]
        }
    }

    private static func read(_ body: [UInt8], at offset: Int, _ form: Form) -> UInt64? {
        guard body.count >= headerBytes else { return nil }
        var value: UInt64 = 0
        for index in 0..<8 {
            let byte = body[offset + index]
            switch form {
            case .bytes: value |= UInt64(byte) << UInt64(8 * index)
            case .text:
                guard let digit = digits.firstIndex(of: byte) else { return nil }
                value = value << 4 | UInt64(digit)
            }
        }
        return value
    }
}
