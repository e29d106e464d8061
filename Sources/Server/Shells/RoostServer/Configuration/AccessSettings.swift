import RoostCore
import RoostTransport

/// Who can reach a node, and how.
public struct AccessSettings: Equatable, Sendable {
    /// The address for operators, `host:port`. Port 0 selects any free port.
    public var adminListen: String
    /// Host names that requests to the admin port may use besides its address.
    public var adminHosts: [String]
    /// The proxies whose `X-Forwarded-For` is trusted.
    public var trustedProxies: TrustedProxies
    /// The origins whose web pages may use the resources.
    public var allowedOrigins: AllowedOrigins
    /// Connections per client address; 0 for half of the node's limit.
    public var connectionsPerAddress: Int
    /// Whether the client port also serves the browser client.
    public var servesWeb: Bool

    /// The default settings.
    public static let defaults = AccessSettings(
        adminListen: "127.0.0.1:7402", adminHosts: [], trustedProxies: TrustedProxies(),
        allowedOrigins: AllowedOrigins(), connectionsPerAddress: 0, servesWeb: true)

    /// The default address for operators: on loopback, two ports above the client port, so that several nodes can share
    /// a machine.
    static func adminListen(besides listen: String) -> String {
        guard let (_, port) = HostPort.split(listen), port + 2 <= 65535 else { return defaults.adminListen }
        return "127.0.0.1:\(port + 2)"
    }

    /// Parses a list of addresses and networks.
    static func ranges(_ list: [String], of key: String) throws(SettingsError) -> [AddressRange] {
        var ranges: [AddressRange] = []
        for text in list {
            guard let range = AddressRange(text) else {
                throw .invalid(key, text, "an address or a network, such as 10.0.0.7 or 10.0.0.0/8")
            }
            ranges.append(range)
        }
        return ranges
    }

    /// Parses a list of origins.
    static func origins(_ list: [String]) throws(SettingsError) -> AllowedOrigins {
        for text in list where !AllowedOrigins.isOrigin(text) {
            throw .invalid("allowed-origins", text, "a lowercase origin, such as https://chat.example, or *")
        }
        return AllowedOrigins(list)
    }
}
