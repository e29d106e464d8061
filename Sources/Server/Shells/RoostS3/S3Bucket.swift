import RoostCore

/// The address of a bucket.
public struct S3Bucket: Equatable, Sendable {
    /// How a request names the bucket.
    public enum Style: String, Sendable {
        /// In the path: `https://host/bucket/key`. Every server understands this.
        case path
        /// In the host name: `https://bucket.host/key`.
        case host
    }

    /// The name of the bucket.
    public let name: String
    /// The region for signatures.
    public let region: String
    /// `http` or `https`.
    private let scheme: String
    /// The host, with the port unless it is the scheme's own.
    let host: String
    private let style: Style

    /// Creates an address; `nil` if the name or the endpoint is invalid.
    /// - Parameters:
    ///   - name: 3 to 63 characters of `a-z 0-9 . -`.
    ///   - endpoint: `http://host:port` or `https://host`; empty for AWS.
    ///   - region: the region.
    ///   - style: how requests name the bucket.
    public init?(name: String, endpoint: String, region: String, style: Style) {
        let endpoint = endpoint.isEmpty ? "https://s3.\(region).amazonaws.com" : endpoint
        guard (3...63).contains(name.utf8.count), !region.isEmpty,
            name.utf8.allSatisfy({ S3Bucket.isPlain($0) || $0 == UInt8(ascii: ".") }),
            region.utf8.allSatisfy(S3Bucket.isPlain),
            let end = endpoint.firstRange(of: "://")
        else { return nil }
        scheme = String(endpoint[..<end.lowerBound])
        var host = endpoint[end.upperBound...]
        if host.last == "/" { host.removeLast() }
        let ports = ["http": ":80", "https": ":443"]
        guard let port = ports[scheme], !host.isEmpty, host.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }),
            !host.contains(where: { "/?#@%".contains($0) })
        else { return nil }
        if host.hasSuffix(port) { host.removeLast(port.count) }
        self.name = name
        self.region = region
        self.style = style
        self.host = style == .host ? "\(name).\(host)" : String(host)
    }

    /// The name that the server's certificate must have; `nil` without TLS, or if the host is an IP address.
    var certifiedName: String? {
        let name = String(host.prefix { $0 != ":" })
        return scheme == "https" && name.first != "[" && IPAddress(name) == nil ? name : nil
    }

    /// The path of an object, or of the bucket for an empty key.
    func path(of key: String) -> String {
        style == .host ? "/\(key)" : "/\(name)/\(key)"
    }

    /// The URL of a path and a query.
    func url(_ path: String, query: String) -> String {
        "\(scheme)://\(host)\(path)" + (query.isEmpty ? "" : "?\(query)")
    }

    private static func isPlain(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"): true
        default: false
        }
    }
}
