import Logging
import RoostCore
import RoostStorage
import RoostTransport

/// The contents of the files with which a node proves itself to other nodes.
struct PeerKeyFiles: Equatable, Sendable {
    let keyring: Keyring
    private let node: NodeID
    /// `nil` if the node issues its own certificate.
    private var certificate: CertificateFiles?
    private var authorities: [UInt8] = []
    /// Makes unchanged files differ once a day, so that the node issues a new certificate.
    private let day = WallClock.days

    init(_ settings: TLSSettings, node: NodeID) throws {
        self.node = node
        keyring = try KeyFile(settings.clusterKey).keyring()
        guard !settings.peerCertificate.isEmpty else { return }
        // The node's id is new at its first start, so this is how the operator learns it.
        guard SystemFiles().exists(settings.peerCertificate) else {
            throw KeyFile(settings.peerCertificate).failure("it does not exist. \(advice)")
        }
        certificate = try CertificateFiles(certificate: settings.peerCertificate, key: settings.peerKey)
        authorities = try KeyFile(settings.peerAuthorities).read(isSecret: false)
    }

    private var advice: String { "Issue a certificate with the subject alternative name URI:\(node.uri)" }

    func credentials(logger: Logger) throws -> PeerTLS.Credentials {
        guard let certificate else {
            let own = ClusterAuthority(keyring.active).issue(to: node, now: WallClock.seconds)
            return try PeerTLS.Credentials(own, trusting: keyring)
        }
        return try certificate.load(logger: logger) { own in
            guard own.names(node) else { throw certificate.file.failure("it does not name this node. \(advice)") }
            return try PeerTLS.Credentials(own, trustingPEM: authorities)
        }
    }
}
