import Logging
import RoostAPI
import RoostOIDC
import RoostSettings
import Synchronization

/// Joins the OpenID Connect client to the resources. Operators read in the log why a login has failed.
struct OIDCProvider: SignOnProvider {
    private static let hasWarned: Atomic<Bool> = Atomic(false)

    let client: OIDCClient
    let settings: OIDCSettings
    let logger: Logger

    func address(secret: [UInt8], isFresh: Bool) async throws(SignOnFailure) -> String {
        do throws(OIDCFailure) {
            return try await client.address(for: LoginAttempt(secret: secret, isFresh: isFresh))
        } catch {
            throw report(error)
        }
    }

    func person(code: String, secret: [UInt8], isFresh: Bool) async throws(SignOnFailure) -> SignOnPerson {
        do throws(OIDCFailure) {
            var login = try await client.finish(LoginAttempt(secret: secret, isFresh: isFresh), code: code)
            if isFresh, !login.hasAuthTime, !settings.confirmsByPassword,
                !Self.hasWarned.exchange(true, ordering: .relaxed)
            {
                logger.warning("the provider sends no auth_time, and may not ask again: see oidc-confirm-by-password")
            }
            if login.claim(settings.nameClaim) == nil || login.claim("email") == nil { await complete(&login) }
            let email: String? = login.claim("email")
            let name: String? = login.claim(settings.nameClaim) ?? (settings.fixesNames ? nil : email)
            return SignOnPerson(
                issuer: login.issuer, subject: login.subject, name: name ?? "", email: email, session: login.session)
        } catch {
            throw report(error)
        }
    }

    func logout(token: String) async throws(SignOnFailure) -> SignOnLogout {
        do throws(OIDCFailure) {
            let order: OIDCClient.Logout = try await client.logout(token)
            return SignOnLogout(issuer: order.issuer, subject: order.subject, session: order.session, id: order.id)
        } catch {
            // Anybody can cause this, so it stays out of the log.
            if error == .unsigned { throw .refused("the provider has not signed the logout token") }
            if error == .busy { logger.warning("a logout was dropped: too many requests wait for the provider") }
            throw report(error, token: "a logout token")
        }
    }

    /// The ID token has proved the login, so it goes on after a failure.
    private func complete(_ login: inout OIDCClient.Login) async {
        do throws(OIDCFailure) {
            try await client.addUserInfo(to: &login)
        } catch {
            guard case .unusable(let reason) = error else { return }
            logger.warning("a login lacks its name or e-mail address", metadata: ["reason": "\(reason)"])
        }
    }

    private func report(_ failure: OIDCFailure, token: String = "an ID token") -> SignOnFailure {
        switch failure {
        case .busy: return .unavailable
        case .badCode: return .refused(failure.reason)
        case .unusable(let reason):
            logger.warning("single sign-on does not work", metadata: ["reason": "\(reason)"])
            return .unavailable
        case .badToken(let reason):
            logger.warning("\(token) was refused", metadata: ["reason": "\(reason)"])
            return .refused("\(token) is refused, because \(reason)")
        }
    }
}
