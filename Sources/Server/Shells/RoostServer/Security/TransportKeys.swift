import Logging
import Metrics
import RoostCore
import RoostSettings
import RoostStorage
import RoostTransport
import Synchronization

/// The keys and certificates of a node's ports. They follow their files while the node runs. Safe on any thread.
final class TransportKeys: Sendable {
    /// `nil` without a cluster key.
    let peers: PeerTLS?
    /// `nil` if clients connect without TLS.
    let clients: ClientPortTLS?
    private let clusterKeys: Mutex<Keyring?>

    /// Reads the files, and starts to watch them.
    static func open(_ settings: TLSSettings, node: NodeID, logger: Logger) throws(NodeRefusal) -> TransportKeys {
        do {
            return try TransportKeys(settings, node: node, logger: logger)
        } catch {
            throw .unusableKey("\(error)")
        }
    }

    private init(_ settings: TLSSettings, node: NodeID, logger: Logger) throws {
        let readKeys = { @Sendable in try KeyFile(settings.clusterKey).keyring() }
        let readPeers = { @Sendable in try PeerCertificateFiles(settings, node: node) }
        let readClients = { @Sendable in try CertificateFiles(certificate: settings.certificate, key: settings.key) }
        let firstKeys = settings.clusterKey.isEmpty ? nil : try readKeys()
        let peerFiles = settings.peerCertificate.isEmpty ? nil : try readPeers()
        let clientFiles = settings.certificate.isEmpty ? nil : try readClients()
        peers = try (peerFiles?.credentials(logger: logger) ?? firstKeys?.credentials(for: node)).map { PeerTLS($0) }
        clients = try clientFiles?.load(logger: logger) { try ClientPortTLS($0) }
        clusterKeys = Mutex(firstKeys)

        let watcher = KeyWatcher(logger: logger)
        if let peers, let firstKeys {
            watcher.watch("cluster-key", current: firstKeys, read: readKeys) { [self] keys in
                if peerFiles == nil { peers.use(try keys.credentials(for: node)) }
                clusterKeys.withLock { $0 = keys }
                logger.notice("using cluster key \(keys.active)", metadata: ["all": "\(keys.keys)"])
            }
            // The daily certificate comes from the keys in memory, so a broken file cannot let it expire.
            let readDay = { @Sendable in WallClock.days }
            watcher.watch("cluster-key", current: readDay(), read: readDay) { [self] _ in
                if peerFiles == nil, let keyring { peers.use(try keyring.credentials(for: node)) }
            }
        }
        if let peers, let peerFiles {
            watcher.watch("peer-certificate", current: peerFiles, read: readPeers) { files in
                peers.use(try files.credentials(logger: logger))
            }
        }
        if let clients, let clientFiles {
            watcher.watch("tls-certificate", current: clientFiles, read: readClients) { files in
                try files.load(logger: logger) { try clients.use($0) }
            }
        }
    }

    /// The cluster keys; `nil` if the node has none.
    var keyring: Keyring? { clusterKeys.withLock { $0 } }

    func recordMetrics() {
        for case (let port, let expiry?) in [("client", clients?.expiry), ("peer", peers?.expiry)] {
            Gauge(label: "roost_certificate_days_left", dimensions: [("port", port)])
                .record(WallClock.days(until: expiry))
        }
    }
}

extension Keyring {
    /// Issues a new certificate to the node.
    fileprivate func credentials(for node: NodeID) throws -> PeerTLS.Credentials {
        try PeerTLS.Credentials(ClusterAuthority(active).issue(to: node, now: WallClock.seconds), trusting: self)
    }
}
