/// A unique way to find a person besides the user name: an e-mail address or a mobile number.
///
/// This type does not prove ownership: that is up to the service that sends the e-mail or the text message.
public struct Handle: Hashable, Sendable, CustomStringConvertible {
    /// The two kinds. A user has at most one of each.
    public enum Kind: UInt8, CaseIterable, Comparable, Sendable {
        /// An e-mail address.
        case email = 1
        /// A mobile number.
        case mobile = 2

        /// Sorts e-mail addresses first.
        public static func < (left: Kind, right: Kind) -> Bool {
            left.rawValue < right.rawValue
        }
    }

    /// The kind.
    public let kind: Kind
    /// The e-mail address in lower case, or the number with its `+`.
    public let text: String

    /// Parses an e-mail address: printable ASCII with one `@` inside, at most ``Limits/emailBytesMax`` bytes. Returns
    /// `nil` if it is invalid. Other letters are refused because many look alike.
    public init?(email: String) {
        let bytes = Array(email.utf8)
        guard bytes.count <= Limits.emailBytesMax, bytes.allSatisfy({ $0 > 0x20 && $0 < 0x7F }),
            let at = bytes.firstIndex(of: UInt8(ascii: "@")), bytes.lastIndex(of: UInt8(ascii: "@")) == at, at > 0,
            at < bytes.count - 1
        else { return nil }
        kind = .email
        text = email.lowercased()
    }

    /// Parses a mobile number in the format of ITU-T E.164: `+` and 7 to 15 digits, the first of which is not 0.
    /// Returns `nil` if it is invalid.
    public init?(mobile: String) {
        let bytes = Array(mobile.utf8)
        guard bytes.first == UInt8(ascii: "+"), (8...16).contains(bytes.count), bytes[1] != UInt8(ascii: "0"),
            bytes.dropFirst().allSatisfy({ $0 >= UInt8(ascii: "0") && $0 <= UInt8(ascii: "9") })
        else { return nil }
        kind = .mobile
        text = mobile
    }

    /// Parses `text` as a handle of a kind.
    public init?(_ kind: Kind, _ text: String) {
        switch kind {
        case .email: self.init(email: text)
        case .mobile: self.init(mobile: text)
        }
    }

    /// The address of the register that stores who has the handle.
    public var address: Address {
        switch kind {
        case .email: .claim(email: text)
        case .mobile: .claim(mobile: text)
        }
    }

    /// The handle as text.
    public var description: String {
        text
    }
}
