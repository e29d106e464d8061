import NIOCore
import NIOPosix
import RoostCore
import RoostSettings
import RoostTransport

extension NodeSettings {
    /// Documentation addresses (RFC 5737, RFC 3849). No packet is sent there; they select the default route.
    private static let elsewhere = ["192.0.2.1:9", "[2001:db8::1]:9"]

    /// The seeds that are host names.
    var namedSeeds: [String] { seeds.filter { IPEndpoint($0) == nil } }

    /// Returns the same settings with addresses that other machines can use. A node that listens on all interfaces
    /// advertises the address of the interface that leads to its seeds.
    /// - Parameters:
    ///   - names: looks up the seeds' names, if the numeric seeds are not enough.
    ///   - waiting: is told these names before the wait begins.
    /// - Throws: ``SettingsError`` if the other nodes could not find this one.
    /// - Returns: the settings.
    public func reachable(
        names: SeedLookup = SeedLookup(), waiting: ([String]) -> Void = { _ in }
    ) async throws -> NodeSettings {
        var settings = self
        try await refuseDistantSeeds(names, waiting)
        if let listener = IPEndpoint(advertise), listener.address.isUnspecified {
            let (address, unknown) = try await addressTowardsSeeds(isIPv6: listener.address.ipv4 == nil, names, waiting)
            guard let address else {
                let lookups =
                    unknown.isEmpty
                    ? "" : "the name servers gave no address for \(unknown.joined(separator: ", ")): check them. "
                // A name or a route may still appear, so only a node without seeds need not try again.
                let failure = seeds.isEmpty ? SettingsError.mistaken : SettingsError.unreachable
                throw failure(
                    """
                    \(lookups)--peer-listen \(peerListen) covers all interfaces, and \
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
    private func refuseDistantSeeds(_ names: SeedLookup, _ waiting: ([String]) -> Void) async throws {
        let listeners = try await NodeSettings.addresses(of: peerListen)
        guard !listeners.isEmpty, listeners.allSatisfy(\.isLoopback) else { return }
        func check(_ seed: String, _ endpoints: [IPEndpoint]) throws {
            guard !endpoints.isEmpty, !endpoints.contains(where: \.address.isLoopback) else { return }
            throw SettingsError.mistaken(
                """
                --peer-listen \(peerListen) can only be reached from this machine, but the seed \(seed) is on another \
                one: add --peer-listen 0.0.0.0:\(HostPort.split(peerListen)?.port ?? 7401)
                """)
        }
        for seed in seeds { try check(seed, IPEndpoint(seed).map { [$0] } ?? []) }
        guard !namedSeeds.isEmpty else { return }
        waiting(namedSeeds)
        for await (seed, endpoints) in names.answers(for: namedSeeds, until: .now + names.checkPatience) {
            try check(seed, endpoints)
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

    /// The address from which this machine reaches a seed on another machine, or else one on this machine. Without an
    /// address, `unknown` has the names that were not found.
    private func addressTowardsSeeds(
        isIPv6: Bool, _ names: SeedLookup, _ waiting: ([String]) -> Void
    ) async throws -> (address: IPAddress?, unknown: [String]) {
        var nearest: IPAddress?
        for endpoint in seeds.compactMap({ IPEndpoint($0) }) {
            guard let address = await NodeSettings.sourceAddress(towards: [endpoint], isIPv6: isIPv6) else { continue }
            if !address.isLoopback { return (address, []) }
            nearest = nearest ?? address
        }
        var unknown = namedSeeds
        guard !unknown.isEmpty else { return (nearest, []) }
        waiting(unknown)
        let end = ContinuousClock.now + names.patience
        // Containers that start together get their names one by one.
        while true {
            for await (seed, endpoints) in names.answers(for: namedSeeds, until: end) where !endpoints.isEmpty {
                unknown.removeAll { $0 == seed }
                guard let address = await NodeSettings.sourceAddress(towards: endpoints, isIPv6: isIPv6) else {
                    continue
                }
                if !address.isLoopback { return (address, []) }
                nearest = nearest ?? address
            }
            guard nearest == nil, ContinuousClock.now + .seconds(1) < end else { return (nearest, unknown) }
            try await Task.sleep(for: .seconds(1))
        }
    }

    /// The client address of a node that listens on all interfaces: the host of the peer address, or the source of the
    /// default route.
    private func clientAddress(besides advertise: String, port: UInt16) async -> String {
        if let (host, _) = HostPort.split(advertise), IPAddress(host)?.isLoopback != true {
            return HostPort.join(host, Int(port))
        }
        for target in NodeSettings.elsewhere.compactMap({ IPEndpoint($0) }) {
            if let address = await NodeSettings.sourceAddress(towards: [target], isIPv6: true) {
                return IPEndpoint(address: address, port: port).description
            }
        }
        return IPEndpoint(address: IPAddress(ipv4: 127 << 24 | 1), port: port).description
    }

    /// The address that the kernel would send from; `nil` if there is no route.
    private static func sourceAddress(towards endpoints: [IPEndpoint], isIPv6: Bool) async -> IPAddress? {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        do {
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
