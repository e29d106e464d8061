/// Why a login at the provider has failed. The texts contain no code, token or secret.
public enum OIDCFailure: Error, Equatable, Sendable {
    /// The provider does not answer, or the settings do not fit it.
    case unusable(String)
    /// The provider does not accept the code. Anybody can cause this.
    case badCode
    /// The provider's token proves nothing.
    case badToken(String)
    /// Too many requests are waiting for the provider.
    case busy

    /// What is wrong.
    public var reason: String {
        switch self {
        case .unusable(let reason), .badToken(let reason): reason
        case .badCode: "the provider does not accept the code"
        case .busy: "too many requests wait for the provider"
        }
    }

    /// The token is not the provider's.
    public static let unsigned: OIDCFailure = .badToken("none of the provider's published keys has signed it")
}
