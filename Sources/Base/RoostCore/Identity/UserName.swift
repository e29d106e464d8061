/// A user's name: 1 to 64 characters of `a-z 0-9 . _ -`, but not only dots. The name determines the user's place on the
/// ring.
///
/// Names appear in the paths of resources, where browsers and proxies remove `.` and `..` together with the segment
/// before them.
public struct UserName: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The maximum length in bytes and characters.
    public static let lengthMax = 64

    /// The name as written.
    public let text: String

    /// Parses a name; `nil` if it is invalid.
    public init?(_ text: String) {
        var text = text
        guard text.withUTF8(UserName.isName) else { return nil }
        self.text = text
    }

    /// Whether the bytes are a valid name.
    static func isName(_ bytes: UnsafeBufferPointer<UInt8>) -> Bool {
        guard let first = bytes.first, bytes.count <= lengthMax, bytes.allSatisfy(allows) else { return false }
        return first != UInt8(ascii: ".") || bytes.contains { $0 != UInt8(ascii: ".") }
    }

    private static func allows(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"): true
        case UInt8(ascii: "."), UInt8(ascii: "_"), UInt8(ascii: "-"): true
        default: false
        }
    }

    /// Sorts by bytes.
    public static func < (left: UserName, right: UserName) -> Bool {
        left.text < right.text
    }

    /// The name as written.
    public var description: String {
        text
    }
}
