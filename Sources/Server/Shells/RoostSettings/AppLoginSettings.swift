import RoostOIDC
import RoostStorage

/// Login by the token of an app.
public struct AppLoginSettings: Equatable, Sendable {
    /// The operator's name for the app; empty for none.
    public var issuer: String = ""
    /// The file with the keys that check its tokens.
    public var keysFile: String = ""
    /// The claim `aud` of its tokens.
    public var audience: String = "roost"

    func check() throws(SettingsError) {
        guard issuer.isEmpty == keysFile.isEmpty else { throw .incomplete("--app-login-issuer, --app-login-keys") }
    }

    /// Reads the keys; `nil` without an app.
    public func open() throws(KeyFile.Failure) -> AppTokens? {
        guard !issuer.isEmpty else { return nil }
        let file: KeyFile = KeyFile(keysFile)
        let text: String = try file.text(isSecret: true)
        do throws(OIDCFailure) {
            return try AppTokens(issuer: issuer, audience: audience, file: text)
        } catch {
            throw file.failure(error.reason)
        }
    }
}
