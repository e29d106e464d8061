/// Why a node cannot use a certificate of its own.
public enum CertificateError: Error, Equatable, Sendable, CustomStringConvertible {
    /// The file has no certificate, or a malformed one.
    case noCertificate
    /// The key file has no private key, or one with a passphrase.
    case noKey
    /// The file of authorities has no certificate, or a malformed one.
    case noAuthority
    /// The private key belongs to another certificate.
    case keyDoesNotMatch
    /// The certificate's validity has ended.
    case expired
    /// The certificate's validity has not begun.
    case notYetValid
    /// Nodes with the same authorities would refuse the certificate.
    case refusedByPeers

    /// The error for the operator.
    public var description: String {
        switch self {
        case .noCertificate: "it must contain complete certificates in PEM format, the node's own first"
        case .noKey: "its key file must contain a private key in PEM format, without a passphrase"
        case .noAuthority: "the file of its authorities must contain complete certificates in PEM format"
        case .keyDoesNotMatch: "the private key belongs to another certificate: replace both files together"
        case .refusedByPeers:
            "other nodes would refuse it: an authority in --peer-ca must sign it, for both servers and clients"
        case .expired: "the certificate has expired: renew it, or correct this machine's clock"
        case .notYetValid: "the certificate is not valid yet: check this machine's clock"
        }
    }
}
