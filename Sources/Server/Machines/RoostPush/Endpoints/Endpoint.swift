import RoostCore

/// A URL to which a node posts. Strangers choose it, so only a strict subset of URLs is valid: no user info, no
/// fragment, and nothing that could end a line of a request.
public struct Endpoint: Hashable, Sendable {
    /// The maximum length. Microsoft's endpoints, the longest known ones, have about 600 characters.
    public static let lengthMax = 2048

    /// The URL as written. Its path is a secret.
    public let text: String
    /// Whether the scheme is `https`.
    public let usesTLS: Bool
    /// The name in lower case, or an IP address without brackets.
    public let host: String
    /// The port.
    public let port: Int
    /// The path and the query.
    public let path: String

    /// Parses a URL; `nil` if it is invalid.
    public init?(_ text: String) {
        guard text.utf8.count <= Endpoint.lengthMax,
            text.utf8.allSatisfy({ (0x21...0x7E).contains($0) && !"#\\\"".utf8.contains($0) }),
            let scheme = ["https://", "http://"].first(where: text.hasPrefix)
        else { return nil }
        let rest = text.dropFirst(scheme.count)
        var host = rest.prefix { $0 != "/" && $0 != "?" }
        let path = rest[host.endIndex...]
        usesTLS = scheme == "https://"
        if host.last != "]", let colon = host.lastIndex(of: ":") {
            let digits = host[colon...].dropFirst()
            guard digits.allSatisfy(\.isNumber), let port = UInt16(digits), port > 0 else { return nil }
            self.port = Int(port)
            host = host[..<colon]
        } else {
            port = usesTLS ? 443 : 80
        }
        if host.first == "[", host.last == "]" {
            host = host.dropFirst().dropLast()
            guard host.contains(":"), IPAddress(String(host)) != nil else { return nil }
        } else if !(1...253).contains(host.count)
            || !host.allSatisfy({ $0.isLetter || $0.isNumber || "-._".contains($0) })
        {
            return nil
        }
        self.text = text
        self.host = host.lowercased()
        self.path = path.first == "/" ? String(path) : "/" + path
    }

    /// The host, with the port unless it is the scheme's own.
    public var authority: String {
        (host.contains(":") ? "[\(host)]" : host) + (port == (usesTLS ? 443 : 80) ? "" : ":\(port)")
    }

    /// The scheme and the authority.
    public var origin: String { (usesTLS ? "https://" : "http://") + authority }
}
