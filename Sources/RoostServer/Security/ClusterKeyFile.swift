import RoostCore
import RoostStorage
import RoostTransport

/// The contents of the file with the cluster keys.
struct ClusterKeyFile: Equatable, Sendable {
    let keyring: Keyring
    /// Makes an unchanged file differ once a day, so that the node issues a new certificate.
    private let day = WallClock.days

    init(_ path: String) throws {
        keyring = try KeyFile(path).keyring()
    }

    func credentials(for node: NodeID) throws -> PeerTLS.Credentials {
        let own = ClusterAuthority(keyring.active).issue(to: node, now: WallClock.seconds)
        return try PeerTLS.Credentials(own, trusting: keyring)
    }
}
