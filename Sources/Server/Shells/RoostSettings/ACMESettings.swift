/// The certificate that a node gets from an authority by ACME.
public struct ACMESettings: Equatable, Sendable {
    /// The names in the certificate, in lower case; empty if the node gets none.
    public var domains: [String] = []
    /// The URL of the authority's directory.
    public var directory = "https://acme-v02.api.letsencrypt.org/directory"
    /// A `mailto:` URL for the authority; empty for none.
    public var contact = ""
    /// The address for plain HTTP, `host:port`; empty for none.
    public var httpListen = ""

    /// The limit of Let's Encrypt.
    private static let domainsMax = 100

    func check(beside tls: TLSSettings) throws(SettingsError) {
        guard !domains.isEmpty else { return }
        guard tls.certificate.isEmpty else {
            throw .mistaken("--acme-domains and --tls-certificate both give a certificate: remove one of them")
        }
        guard !tls.clusterKey.isEmpty else {
            throw .mistaken("--acme-domains needs --cluster-key FILE: create the file with roost key new FILE")
        }
        guard directory.hasPrefix("https://") else { throw .invalid("acme-directory", directory, "an https URL") }
        guard domains.count <= ACMESettings.domainsMax else {
            throw .invalid("acme-domains", "…", "at most \(ACMESettings.domainsMax) names")
        }
    }
}
