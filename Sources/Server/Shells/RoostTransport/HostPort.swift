/// Addresses as operators write them: `host:port`, an IPv6 address in brackets.
public enum HostPort {
    /// The address format, for messages to operators.
    public static let rule = "host:port, with an IPv6 address in brackets, as in [::1]:7401"

    /// Formats an address; an IPv6 host gets brackets.
    public static func join(_ host: String, _ port: Int) -> String {
        host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }

    /// Splits at the last colon; `nil` without a host or a port from `portMin` to 65535. Port 0 listens at any free
    /// port.
    ///
    /// An IPv6 address without brackets is refused: its last group could be the port.
    public static func split(_ address: String, portMin: Int = 1) -> (host: String, port: Int)? {
        guard let colon = address.utf8.lastIndex(of: UInt8(ascii: ":")),
            let port = UInt16(address[address.utf8.index(after: colon)...]), port >= portMin,
            address[address.utf8.index(after: colon)...].utf8.first != UInt8(ascii: "+")
        else { return nil }
        var host = address[..<colon]
        if host.hasPrefix("["), host.hasSuffix("]") {
            host = host.dropFirst().dropLast()
        } else if host.utf8.contains(UInt8(ascii: ":")) {
            return nil
        }
        return host.isEmpty ? nil : (String(host), Int(port))
    }
}
