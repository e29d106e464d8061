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

    /// The text, with a group's number packed. Up to 15 bytes need no allocation, and a group's text has 17.
    private let packed: String

    /// The address as written.
    public var text: String {
        packed.utf8.first == PackedGroup.mark ? withUTF8 { String(decoding: $0, as: UTF8.self) } : packed
    }

    /// The length of ``text`` in bytes.
    public var length: Int {
        var packed = packed
        return packed.withUTF8 {
            $0.count + ($0.first == PackedGroup.mark ? PackedGroup.textLength - PackedGroup.length : 0)
        }
    }

    /// Calls `body` with the bytes of ``text``, without an allocation.
    func withUTF8<Result>(_ body: (UnsafeBufferPointer<UInt8>) -> Result) -> Result {
        var packed = packed
        return packed.withUTF8 { $0.first == PackedGroup.mark ? PackedGroup.withText(of: $0, body) : body($0) }
    }

    /// Parses an address; `nil` if it is invalid.
    public init?(_ text: String) {
        var text = text
        guard let address = text.withUTF8(Address.init(utf8:)) else { return nil }
        self = address
    }

    /// Parses the bytes of an address; `nil` if they are invalid. Takes one pass and, for most names, no allocation:
    /// every message between nodes and every log record contains two addresses.
    init?(utf8 bytes: UnsafeBufferPointer<UInt8>) {
        guard Address.isAddress(bytes) else { return nil }
        packed =
            bytes.first == PackedGroup.mark ? PackedGroup.pack(text: bytes) : String(decoding: bytes, as: UTF8.self)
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
        packed = user.text
    }

    /// The address of a group.
    public init(group: GroupID) {
        packed = PackedGroup.pack(group.rawValue)
    }

    private init(checked text: String) {
        packed = text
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
        var packed = packed
        if packed.withUTF8({ $0.contains(UInt8(ascii: "/")) }) { return .part }
        return switch packed.utf8.first {
        case PackedGroup.mark: .group
        case UInt8(ascii: "@"), UInt8(ascii: "+"): .claim
        default: .user
        }
    }

    /// Whether this is a group's address. Faster than ``kind``, because every message asks.
    public var isGroup: Bool { packed.utf8.first == PackedGroup.mark && packed.utf8.count == PackedGroup.length }

    /// The user; `nil` if this is no user's address.
    public var user: UserName? { UserName(packed) }

    /// The group; `nil` if this is no group's address.
    public var group: GroupID? {
        var packed = packed
        return isGroup ? GroupID(packed.withUTF8(PackedGroup.number(in:))) : nil
    }

    /// The text that determines the place on the ring: for a part, that of its user or group.
    public var placeText: Substring {
        text.prefix { $0 != "/" }
    }

    /// The user or group that this is a part of; any other address itself.
    public var whole: Address {
        var packed = packed
        let start: String? = packed.withUTF8 { bytes in
            bytes.firstIndex(of: UInt8(ascii: "/")).map { String(decoding: bytes[..<$0], as: UTF8.self) }
        }
        return start.map(Address.init(checked:)) ?? self
    }

    /// The hash of ``placeText``, without making that text.
    var placeHash: UInt64 {
        withUTF8 { bytes in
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
        bytes.count == PackedGroup.textLength && bytes.first == PackedGroup.mark
            && bytes.dropFirst().allSatisfy(isDigit)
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
        left.packed < right.packed
    }

    /// The address as written.
    public var description: String {
        text
    }
}
