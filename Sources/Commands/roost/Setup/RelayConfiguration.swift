import RoostCore

/// coturn's settings for Roost's calls.
struct RelayConfiguration {
    static let port = 3478
    /// Above the ports that Linux gives to outgoing connections.
    static let relayPorts: ClosedRange<Int> = 61000...65535

    let realm: String
    let secret: String
    /// An address of this host.
    let local: IPAddress
    /// The address at which the internet reaches it.
    let outer: IPAddress

    /// coturn reads a range from `::` as one without a start, and checks allowed addresses before denied ones.
    var text: String {
        """
        # coturn as the relay of Roost's calls. `roost setup --calls` keeps your changes.
        # After a change: systemctl restart coturn

        listening-port=\(RelayConfiguration.port)
        relay-ip=\(local)\(outer == local ? "" : "\nexternal-ip=\(outer)/\(local)")
        min-port=\(RelayConfiguration.relayPorts.lowerBound)
        max-port=\(RelayConfiguration.relayPorts.upperBound)

        # Only logins from the nodes count. They read the same secret from the file of turn-secret.
        realm=\(realm)
        use-auth-secret
        static-auth-secret=\(secret)

        # Both sides of a call log in here, so the relay needs to reach only itself: no private network, no other host.
        denied-peer-ip=0.0.0.0-255.255.255.255
        denied-peer-ip=::-ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff
        allowed-peer-ip=\(local)
        no-multicast-peers
        no-tcp-relay

        # Ports for one account and for all, and bytes per second for each port.
        user-quota=24
        total-quota=4000
        max-bps=500000

        # Calls are encrypted already. Smaller answers are of less use for floods with a forged sender.
        no-tls
        no-dtls
        no-cli
        no-rfc5780
        no-stun-backward-compatibility
        response-origin-only-with-rfc5780
        no-software-attribute
        syslog

        """
    }
}
