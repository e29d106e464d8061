/// The address of a node's client port.
public struct NodeAddress: Hashable, Sendable, CustomStringConvertible {
    /// A host name or an IP address; IPv6 without brackets.
    public let host: String
    /// The TCP port.
    public let port: Int
    /// Whether connections are encrypted.
    public let usesTLS: Bool

    /// The default client port, used if the text has no port.
    public static let portDefault = 7400

    /// Creates an address from a host and a port.
    public init(host: String, port: Int, usesTLS: Bool = false) {
        self.host = host
        self.port = port
        self.usesTLS = usesTLS
    }

    /// Parses `http://host:port`, `ws://host:port` or `host:port`. The port is optional, and a final `/` is ignored.
    /// `https` and `wss` select TLS, by default on port 443.
    public init(_ text: String, port portDefault: Int = NodeAddress.portDefault) throws(ClientError) {
        var rest = Substring(text)
        let usesTLS = text.hasPrefix("https://") || text.hasPrefix("wss://")
        let portDefault = usesTLS ? 443 : portDefault
        if let scheme = rest.firstRange(of: "://") {
            guard usesTLS || ["http", "ws"].contains(rest[..<scheme.lowerBound]) else { throw .invalidAddress(text) }
            rest = rest[scheme.upperBound...]
        }
        if rest.hasSuffix("/") { rest.removeLast() }
        let host: Substring
        var portText: Substring?
        if rest.hasPrefix("["), let end = rest.firstIndex(of: "]") {
            host = rest[rest.index(after: rest.startIndex)..<end]
            let after = rest[rest.index(after: end)...]
            guard after.isEmpty || after.hasPrefix(":") else { throw .invalidAddress(text) }
            portText = after.isEmpty ? nil : after.dropFirst()
        } else if let colon = rest.firstIndex(of: ":") {
            host = rest[..<colon]
            portText = rest[rest.index(after: colon)...]
        } else {
            host = rest
        }
        let allowed = host.utf8.allSatisfy { $0 > UInt8(ascii: " ") && $0 < 0x7F && !"/?#@\\".utf8.contains($0) }
        guard !host.isEmpty, allowed else { throw .invalidAddress(text) }
        guard let port = portText.map({ Int($0) }) ?? portDefault, (1...65535).contains(port) else {
            throw .invalidAddress(text)
        }
        self.init(host: String(host), port: port, usesTLS: usesTLS)
    }

    /// The address as `host:port`, as in an HTTP `Host` header.
    public var authority: String {
        host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }

    /// The address as a URL.
    public var description: String {
        "\(usesTLS ? "https" : "http")://\(authority)"
    }
}

extension [NodeAddress] {
    /// Adds the nodes that a `welcome` lists. They have no scheme: a client with TLS never falls back to plain HTTP.
    /// Invalid addresses are ignored.
    public mutating func learn(_ listed: [String]) {
        let usesTLS = contains(where: \.usesTLS)
        for text in listed {
            do throws(ClientError) {
                let parsed = try NodeAddress(text)
                let address = NodeAddress(host: parsed.host, port: parsed.port, usesTLS: usesTLS)
                if !contains(address) { append(address) }
            } catch {
                continue
            }
        }
    }
}
