import AsyncHTTPClient
import NIOCore
import NIOSSL
import RoostTLS

extension HTTPClient.Configuration {
    /// How a node talks to an outside service: S3, a certificate authority or an OpenID Connect provider. It is not in
    /// `RoostTLS`, because apps would then have to build async-http-client.
    ///
    /// The server's certificate must be for `certifiedName`, which is `nil` without TLS and for an IP address.
    public static func service(certifiedName: String?, timeout: Timeout) -> HTTPClient.Configuration {
        var configuration = HTTPClient.Configuration()
        // Signatures and secrets are meant for one address.
        configuration.redirectConfiguration = .disallow
        configuration.timeout = timeout
        // The caller repeats requests itself.
        configuration.connectionPool.retryConnectionEstablishment = false
        configuration.httpVersion = .http1Only
        configuration.tlsConfiguration = ClientTLS.serviceConfiguration
        if let certifiedName {
            configuration.http1_1ConnectionDebugInitializer = { $0.requireCertificate(for: certifiedName) }
        }
        return configuration
    }
}
