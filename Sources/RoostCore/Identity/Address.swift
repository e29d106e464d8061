/// The key of anything that has a place on the ring, and so has owners: a user, a group, or data with a register of its
/// own.
///
/// | text | what |
/// |---|---|
/// | `alice` | a user |
/// | `~5f0c2a91d3e4b687` | a group, by its number in hexadecimal |
/// | `@` and 32 hexadecimal digits | the register of an e-mail address, by the hash of the address |
/// | `+` and 32 hexadecimal digits | the register of a mobile number, by the hash of the number |
/// | `alice/people`, `~5f0c2a91d3e4b687/order` | a part of a user's or a group's data, with a register of its own |
///
/// A part has the same place as its user or group, and so the same owners.
public struct Address: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The kinds of addresses.
    public enum Kind: Equatable, Sendable {
        /// A user.
        case user
        /// A group.
        case group
        /// The register that stores who has an e-mail address or a mobile number.
        case claim
        /// A part of a user's or a group's data.
        case part
    }

    /// The maximum length in bytes and characters: a user name and the name of a part.
    public static let lengthMax = UserName.lengthMax + 1 + partLengthMax
    /// The maximum length of a part's name.
    private static let partLengthMax = 16

    /// The address as written.
    public let text: String

    /// Parses an address; `nil` if it is invalid.
    public init?(_ text: String) {
        var text = text
        guard text.withUTF8(Address.isAddress) else { return nil }
        self.text = text
    }

    /// Parses the bytes of an address; `nil` if they are invalid. Takes one pass and, for most names, no allocation:
    /// every message between nodes and every log record contains two addresses.
    init?(utf8 bytes: UnsafeBufferPointer<UInt8>) {
        guard Address.isAddress(bytes) else { return nil }
        text = String(decoding: bytes, as: UTF8.self)
    }

    private static func isAddress(_ bytes: UnsafeBufferPointer<UInt8>) -> Bool {
        guard let slash = bytes.firstIndex(of: UInt8(ascii: "/")) else {
            return isGroup(bytes) || isClaim(bytes) || UserName.isName(bytes)
        }
        let whole = UnsafeBufferPointer(rebasing: bytes[..<slash])
        let part = bytes[(slash + 1)...]
        return (isGroup(whole) || UserName.isName(whole)) && !part.isEmpty && part.count <= partLengthMax
            && part.allSatisfy { $0 >= UInt8(ascii: "a") && $0 <= UInt8(ascii: "z") }
    }

    /// The address of a user.
    public init(_ user: UserName) {
        text = user.text
    }

    /// The address of a group.
    public init(group: GroupID) {
        text = "~" + hexadecimal(group)
    }

    private init(checked text: String) {
        self.text = text
    }

    /// The register that stores who has this e-mail address. Upper and lower case are equal.
    public static func claim(email: String) -> Address {
        Address(checked: "@" + digest(of: email.lowercased()))
    }

    /// The register that stores who has this mobile number.
    public static func claim(mobile: String) -> Address {
        Address(checked: "+" + digest(of: mobile))
    }

    private static func digest(of text: String) -> String {
        let hash = SHA256.hash(Array(text.utf8))
        func word(_ start: Int) -> UInt64 { hash[start..<start + 8].reduce(0) { $0 << 8 | UInt64($1) } }
        return hexadecimal(word(0)) + hexadecimal(word(8))
    }

    /// The kind of the address.
    public var kind: Kind {
        var text = text
        if text.withUTF8({ $0.contains(UInt8(ascii: "/")) }) { return .part }
        return switch text.utf8.first {
        case UInt8(ascii: "~"): .group
        case UInt8(ascii: "@"), UInt8(ascii: "+"): .claim
        default: .user
        }
    }

    /// Whether this is a group's address. Faster than ``kind``, because every message asks.
    public var isGroup: Bool { text.utf8.first == UInt8(ascii: "~") && text.utf8.count == Address.groupLength }

    /// The length of a group's address: `~` and 16 digits.
    private static let groupLength = 17

    /// The user; `nil` if this is no user's address.
    public var user: UserName? { UserName(text) }

    /// The group; `nil` if this is no group's address.
    public var group: GroupID? {
        var text = text
        return text.withUTF8 { bytes in
            guard Address.isGroup(bytes) else { return nil }
            // All bytes are known to be digits. Those above 9 start with `a`, which is 0x61.
            var id: UInt64 = 0
            for byte in bytes[1...] { id = id << 4 | UInt64(byte & 0xF) + (byte > UInt8(ascii: "9") ? 9 : 0) }
            return GroupID(id)
        }
    }

    /// The text that determines the place on the ring: for a part, that of its user or group.
    public var placeText: Substring {
        text.prefix { $0 != "/" }
    }

    /// The hash of ``placeText``, without making that text.
    var placeHash: UInt64 {
        var text = text
        return text.withUTF8 { bytes in
            let count = bytes.firstIndex(of: UInt8(ascii: "/")) ?? bytes.count
            return SHA256.first64(UnsafeRawBufferPointer(start: bytes.baseAddress, count: count))
        }
    }

    /// The address of a part of this user or group; `part` has 1 to 16 characters of `a-z`.
    public func part(_ part: String) -> Address {
        guard kind == .user || kind == .group, let address = Address("\(text)/\(part)") else {
            preconditionFailure("\(text) has no part \(part)")
        }
        return address
    }

    private static func isGroup(_ bytes: UnsafeBufferPointer<UInt8>) -> Bool {
        bytes.count == groupLength && bytes.first == UInt8(ascii: "~") && bytes.dropFirst().allSatisfy(isDigit)
    }

    private static func isClaim(_ bytes: UnsafeBufferPointer<UInt8>) -> Bool {
        bytes.count == 33 && (bytes.first == UInt8(ascii: "@") || bytes.first == UInt8(ascii: "+"))
            && bytes.dropFirst().allSatisfy(isDigit)
    }

    /// Only lower case, so that everything has exactly one address.
    private static func isDigit(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "a")...UInt8(ascii: "f"): true
        default: false
        }
    }

    /// Sorts by bytes.
    public static func < (left: Address, right: Address) -> Bool {
        left.text < right.text
    }

    /// The address as written.
    public var description: String {
        text
    }
}
