import NIOHTTP1

extension HTTPRequestHead {
    /// The path, without the query.
    var path: Substring { uri.prefix { $0 != "?" } }

    /// Blanks header values that are not ASCII. Returns false when the path or the query is not ASCII.
    ///
    /// Later code compares and hashes this untrusted text as `String`, which takes quadratic time for some text with
    /// combining marks. No header that a node reads needs other characters, but some proxies add headers that have
    /// them. The header itself stays, because the presence of an `Origin` matters.
    mutating func keepASCII() -> Bool {
        guard HTTPRequestHead.isASCII(uri) else { return false }
        if !headers.allSatisfy({ HTTPRequestHead.isASCII($0.value) }) {
            headers = HTTPHeaders(headers.map { ($0.name, HTTPRequestHead.isASCII($0.value) ? $0.value : "") })
        }
        return true
    }

    /// Removes scheme and host from a target such as `http://host/path` (RFC 9112 section 3.2.2), so that every rule
    /// about paths sees only the path.
    mutating func useOriginForm() {
        let separator = "://".utf8
        guard uri.utf8.first != UInt8(ascii: "/"), let colon = uri.utf8.firstIndex(of: UInt8(ascii: ":")),
            uri.utf8[colon...].starts(with: separator)
        else { return }
        let rest = uri.utf8[colon...].dropFirst(separator.count).drop { $0 != UInt8(ascii: "/") }
        uri = rest.isEmpty ? "/" : String(decoding: rest, as: UTF8.self)
    }

    private static func isASCII(_ text: String) -> Bool {
        text.utf8.allSatisfy { $0 < 0x80 }
    }
}
