import RoostOIDC

/// Single sign-on with OpenID Connect.
public struct OIDCSettings: Equatable, Sendable {
    /// The URL of the provider; empty for none.
    public var issuer = ""
    /// The id under which the provider knows Roost.
    public var clientID = ""
    /// The file with the client's secret; empty for a public client.
    public var clientSecretFile = ""
    /// The provider's name on the login page.
    public var label = "single sign-on"
    /// The claim that gives a new account its name.
    public var nameClaim = "preferred_username"
    /// Whether passwords are refused.
    public var isOnlyLogin = false
    /// Whether a new account must take the name from the claim.
    public var fixesNames: Bool = false
    /// Whether only the password confirms a step that cannot be undone.
    public var confirmsByPassword: Bool = false
    /// The greatest age of a login; 0 for none.
    public var loginSeconds: Int = 0

    func check() throws(SettingsError) {
        guard issuer.isEmpty == clientID.isEmpty, !(isOnlyLogin && issuer.isEmpty) else {
            throw .incomplete("--oidc-issuer, --oidc-client-id")
        }
        guard issuer.isEmpty || OIDCClient.Registration(issuer: issuer, id: "", secret: nil, returnAddress: "") != nil
        else { throw .invalid("oidc-issuer", issuer, "an https URL") }
    }
}
