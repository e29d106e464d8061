import NIOHTTP1
import RoostCore

/// Checks the target of a request before any code reads it as a path.
package enum RequestTarget {
    /// Whether a target is an unambiguous path: ASCII that begins with `/`, without empty segments, dot segments or
    /// encoded slashes.
    ///
    /// Browsers and proxies resolve `/v1/groups/~g/members/..` and join `//`, some before they decode `%2E` and `%2F`,
    /// some after. Such a path may be what is left of another one, and ask for something that the client did not mean.
    package static func isPlain(_ target: String) -> Bool {
        guard target.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }), target.utf8.first == UInt8(ascii: "/") else {
            return false
        }
        let path = target.utf8.prefix { $0 != UInt8(ascii: "?") }.dropFirst()
        guard !path.isEmpty else { return true }
        return path.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false).allSatisfy { segment in
            guard let bytes = decoded(segment), !bytes.contains(UInt8(ascii: "/")), !bytes.contains(UInt8(ascii: "\\"))
            else { return false }
            return bytes.contains { $0 != UInt8(ascii: ".") }
        }
    }

    /// The bytes of a segment with each `%XX` decoded once; `nil` if a `%` is not followed by two hex digits.
    package static func decoded(_ segment: some Collection<UInt8>) -> [UInt8]? {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(segment.count)
        var rest = segment[...]
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "%") else {
                bytes.append(byte)
                continue
            }
            guard let high = rest.popFirst().flatMap(hexadecimalValue),
                let low = rest.popFirst().flatMap(hexadecimalValue)
            else { return nil }
            bytes.append(high << 4 | low)
        }
        return bytes
    }
}

extension HTTPRefusal {
    /// The path may be what is left of another one.
    static let ambiguousPath = HTTPRefusal(
        status: .notFound, code: .notFound,
        text: "no such path: it is not plain ASCII, or has an empty or dot segment")
}
