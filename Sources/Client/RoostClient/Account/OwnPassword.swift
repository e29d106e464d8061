import NIOHTTP1
import RoostConnection
import RoostEncryption

/// A password that was set without a login. A device that was logged in before takes it for a thief's, unless you
/// call ``note(in:)``.
public struct OwnPassword: Sendable {
    private let mark: String?

    init(_ answer: HTTPAnswer) { mark = answer.headers.first(name: "Roost-Password-Mark") }

    /// Sets the password with the recovery code.
    public static func set(_ password: String, of name: String, recoveryCode: String, at nodes: [String])
        async throws(RoostClient.Failure) -> OwnPassword
    {
        let keys: RecoveryKeys = try RoostClient.Failure.converting {
            try RoostClient.code(typed: recoveryCode).keys(of: try RoostClient.userName(name), identity: [])
        }
        do throws(RoostClient.Failure) {
            return OwnPassword(try await keys.own.set(password, token: nil, at: try RoostClient.addresses(nodes)))
        } catch {
            throw error == .wrongCredentials ? .wrongRecoveryCode : error
        }
    }

    /// Sets the password with an operator's link, or its code.
    public static func set(_ password: String, link: String, at nodes: [String])
        async throws(RoostClient.Failure) -> OwnPassword
    {
        try await RoostClient.postReset(["code": link, "password": password], to: nodes).password
    }

    /// Tells a device that the person has set this password. Call it before you show its ``AccountWarnings``.
    public func note(in client: RoostClient) async throws(RoostClient.Failure) {
        guard let mark else { return }
        try await AccountWatch.change(of: client) { $0.noteOwnPassword(mark) }
    }
}
