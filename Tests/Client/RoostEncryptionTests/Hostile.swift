import RoostCore
import RoostEncryption

/// The code of the refusal; `nil` if nothing was refused.
func code(_ body: () throws -> Void) -> Refused.Code? {
    do {
        try body()
        return nil
    } catch {
        return (error as? Refused)?.code
    }
}

func flipped(_ bytes: [UInt8], at place: Int, bit: UInt8 = 0) -> [UInt8] {
    var bytes = bytes
    bytes[place] ^= 1 << bit
    return bytes
}

/// Two digits.
func hexadecimal(_ byte: UInt8) -> String {
    (byte < 16 ? "0" : "") + String(byte, radix: 16)
}

extension UserName {
    /// A name that is known to be valid.
    static func test(_ text: String) -> UserName {
        guard let name = UserName(text) else { preconditionFailure("\(text) is no name") }
        return name
    }
}
