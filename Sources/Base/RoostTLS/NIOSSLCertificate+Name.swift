import NIOSSL

extension NIOSSLCertificate {
    /// Whether the certificate is for this host name.
    ///
    /// swift-nio-ssl also accepts a certificate for the socket's address in place of the name. Then a false answer of a
    /// name server would be enough to pose as the host, because public authorities certify addresses too.
    public func isFor(name: String) -> Bool {
        let labels = name.lowercased().split(separator: ".")
        let patterns = [labels, ["*"] + labels.dropFirst()].map { $0.joined(separator: ".") }
        return _subjectAlternativeNames().contains {
            $0.nameType == .dnsName && patterns.contains(String(decoding: $0.contents, as: UTF8.self).lowercased())
        }
    }
}
