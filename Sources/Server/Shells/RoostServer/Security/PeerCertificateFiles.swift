import Logging
import RoostCore
import RoostSettings
import RoostStorage
import RoostTransport

/// The contents of the files for links between nodes, from an operator's own certificate authority.
struct PeerCertificateFiles: Equatable, Sendable {
    private let node: NodeID
    private let certificate: CertificateFiles
    private let authorities: [UInt8]

    init(_ settings: TLSSettings, node: NodeID) throws {
        // The node's id is new at its first start, so this is how the operator learns it.
        guard SystemFiles().exists(settings.peerCertificate) else {
            throw KeyFile(settings.peerCertificate).failure("it does not exist. \(Self.advice(for: node))")
        }
        self.node = node
        certificate = try CertificateFiles(certificate: settings.peerCertificate, key: settings.peerKey)
        authorities = try KeyFile(settings.peerAuthorities).read(isSecret: false)
    }

    func credentials(logger: Logger) throws -> PeerTLS.Credentials {
        try certificate.load(logger: logger) { own in
            guard own.names(node) else {
                throw certificate.file.failure("it does not name this node. \(Self.advice(for: node))")
            }
            return try PeerTLS.Credentials(own, trustingPEM: authorities)
        }
    }

    private static func advice(for node: NodeID) -> String {
        "Issue a certificate with the subject alternative name URI:\(node.uri)"
    }
}
