import Logging
import Metrics
import RoostCore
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
        let readPeers = { @Sendable in try PeerKeyFiles(settings, node: node) }
        let readClients = { @Sendable in try CertificateFiles(certificate: settings.certificate, key: settings.key) }
        let peerFiles = settings.clusterKey.isEmpty ? nil : try readPeers()
        let clientFiles = settings.certificate.isEmpty ? nil : try readClients()
        peers = try peerFiles.map { PeerTLS(try $0.credentials(logger: logger)) }
        clients = try clientFiles?.load(logger: logger) { try ClientPortTLS($0) }
        clusterKeys = Mutex(peerFiles?.keyring)

        let watcher = KeyWatcher(logger: logger)
        if let peers, let peerFiles {
            let setting = settings.peerCertificate.isEmpty ? "cluster-key" : "peer-certificate"
            watcher.watch(setting, current: peerFiles, read: readPeers) { [self] files in
                peers.use(try files.credentials(logger: logger))
                guard files.keyring != keyring else { return }
                clusterKeys.withLock { $0 = files.keyring }
                logger.notice("using cluster key \(files.keyring.active)", metadata: ["all": "\(files.keyring.keys)"])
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
