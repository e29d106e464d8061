import Logging
import RoostAPI
import RoostCore
import RoostOIDC
import RoostTransport
import Synchronization

/// Joins the check of an app's tokens to the resources. Operators read in the log why a token was refused.
final class AppTokenCheck: AppLoginProvider {
    /// Anybody can send a wrong token, so each of the few reasons gets one line in this time.
    private static let logPause: TimeSpan = .seconds(10)

    private let tokens: AppTokens
    private let logger: Logger
    private let quietUntil: Mutex<[String: Instant]> = Mutex([:])

    init(_ tokens: AppTokens, logger: Logger) { (self.tokens, self.logger) = (tokens, logger) }

    func login(token: String) async throws(SignOnFailure) -> AppLogin {
        do throws(OIDCFailure) {
            let claims: AppTokens.Claims = try await tokens.claims(of: token)
            return AppLogin(app: tokens.issuer, subject: claims.subject, name: claims.name, isFresh: claims.isFresh)
        } catch {
            log(error.reason)
            throw .refused("the app's token is refused, because \(error.reason)")
        }
    }

    private func log(_ reason: String) {
        let now: Instant = .now
        let isDue: Bool = quietUntil.withLock { ends in
            guard ends[reason, default: .zero] <= now else { return false }
            ends[reason] = now + Self.logPause
            return true
        }
        if isDue { logger.warning("an app's token was refused", metadata: ["reason": "\(reason)"]) }
    }
}
