import NIOCore
import NIOPosix
import RoostCore
import RoostTransport

extension NodeSettings {
    /// How long to retry the lookup of the seeds' names: containers that start together get their names one by one.
    private static let seedTimeout = Duration.seconds(10)
    /// Documentation addresses (RFC 5737, RFC 3849). No packet is sent there; they select the default route.
    private static let elsewhere = ["192.0.2.1:9", "[2001:db8::1]:9"]

    /// Returns the same settings with addresses that other machines can use. A node that listens on all interfaces
    /// advertises the address of the interface that leads to its seeds.
    /// - Throws: ``SettingsError/unreachable(_:)`` if the other nodes could not find this one.
    public func reachable() async throws -> NodeSettings {
        var settings = self
        try await refuseDistantSeeds()
        if let listener = IPEndpoint(advertise), listener.address.isUnspecified {
            guard let address = try await addressTowardsSeeds(isIPv6: listener.address.ipv4 == nil) else {
                throw SettingsError.unreachable(
                    """
                    --peer-listen \(peerListen) covers all interfaces, and \
                    \(seeds.isEmpty ? "without seeds" : "with these seeds") the node cannot tell which one leads to \
                    the other nodes: add --advertise ADDRESS:\(listener.port)
                    """)
            }
            settings.advertise = IPEndpoint(address: address, port: listener.port).description
        }
        if let listener = IPEndpoint(clientAdvertise), listener.address.isUnspecified {
            settings.clientAdvertise = await clientAddress(besides: settings.advertise, port: listener.port)
        }
        return settings
    }

    /// Refuses a loopback listener when a seed is on another machine. Names are looked up, because Debian gives a
    /// machine's own name a loopback address.
    private func refuseDistantSeeds() async throws {
        let listeners = try await NodeSettings.addresses(of: peerListen)
        guard !listeners.isEmpty, listeners.allSatisfy(\.isLoopback) else { return }
        for seed in seeds {
            let addresses = try await NodeSettings.addresses(of: seed)
            guard !addresses.isEmpty, !addresses.contains(where: \.isLoopback) else { continue }
            throw SettingsError.unreachable(
                """
                --peer-listen \(peerListen) can only be reached from this machine, but the seed \(seed) is on another \
                one: add --peer-listen 0.0.0.0:\(HostPort.split(peerListen)?.port ?? 7401)
                """)
        }
    }

    /// Refuses to open the peer port to other machines without a cluster key: peers may read and change everything.
    func refuseUnprotectedPeerPort() async throws {
        guard tls.clusterKey.isEmpty else { return }
        let listeners = try await NodeSettings.addresses(of: peerListen)
        guard listeners.isEmpty || !listeners.allSatisfy(\.isLoopback) else { return }
        throw NodeRefusal.unusableKey(
            """
            --peer-listen \(peerListen) is not a loopback address, so the node needs a cluster key. Create one with \
            roost key new FILE, copy it to every node, and add --cluster-key FILE
            """)
    }

    private static func addresses(of address: String) async throws -> [IPAddress] {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        return try await PeerNames.system.endpoints(of: address, refreshedAfter: .zero, on: loop).get().map(\.address)
    }

    /// The address from which this machine reaches the first seed on another machine, or else the first seed.
    private func addressTowardsSeeds(isIPv6: Bool) async throws -> IPAddress? {
        let end = ContinuousClock.now + NodeSettings.seedTimeout
        while !seeds.isEmpty {
            var nearest: IPAddress?
            for seed in seeds {
                guard let address = await NodeSettings.sourceAddress(towards: seed, isIPv6: isIPv6) else { continue }
                if !address.isLoopback { return address }
                nearest = nearest ?? address
            }
            if let nearest { return nearest }
            guard ContinuousClock.now < end else { return nil }
            try await Task.sleep(for: .seconds(1))
        }
        return nil
    }

    /// The client address of a node that listens on all interfaces: the host of the peer address, or the source of the
    /// default route.
    private func clientAddress(besides advertise: String, port: UInt16) async -> String {
        if let (host, _) = HostPort.split(advertise), IPAddress(host)?.isLoopback != true {
            return "\(host.contains(":") ? "[\(host)]" : host):\(port)"
        }
        for target in NodeSettings.elsewhere {
            if let address = await NodeSettings.sourceAddress(towards: target, isIPv6: true) {
                return IPEndpoint(address: address, port: port).description
            }
        }
        return IPEndpoint(address: IPAddress(ipv4: 127 << 24 | 1), port: port).description
    }

    /// The address that the kernel would send from; `nil` if there is no route or no such name.
    private static func sourceAddress(towards target: String, isIPv6: Bool) async -> IPAddress? {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        do {
            let endpoints = try await PeerNames.system.endpoints(of: target, refreshedAfter: .zero, on: loop).get()
            // A socket on 0.0.0.0 reaches IPv4 only, one on `::` both.
            guard let endpoint = endpoints.first(where: { isIPv6 || $0.address.ipv4 != nil }) else { return nil }
            let channel = try await DatagramBootstrap(group: loop).connect(to: SocketAddress(endpoint)).get()
            let address = IPAddress(of: channel.localAddress)
            try await channel.close()
            return address.isUnspecified ? nil : address
        } catch {
            // There is no route to the target.
            return nil
        }
    }
}
