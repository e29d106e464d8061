/// The files with which a node encrypts its connections. An empty path means that the setting is not used.
public struct TLSSettings: Equatable, Sendable {
    /// The key file that all nodes share.
    public var clusterKey = ""
    /// The certificate for other nodes, in place of one from the cluster key.
    public var peerCertificate = ""
    /// Its private key.
    public var peerKey = ""
    /// The authorities of other nodes' certificates.
    public var peerAuthorities = ""
    /// The certificate for clients.
    public var certificate = ""
    /// Its private key.
    public var key = ""

    func check() throws(SettingsError) {
        guard certificate.isEmpty == key.isEmpty else { throw .incomplete("--tls-certificate and --tls-key") }
        let own = [peerCertificate, peerKey, peerAuthorities]
        guard own.allSatisfy(\.isEmpty) || !(own + [clusterKey]).contains("") else {
            throw .incomplete("--peer-certificate, --peer-key, --peer-ca and, for gossip, --cluster-key")
        }
    }
}
