import Logging
import RoostAPI
import RoostOIDC

/// Joins the OpenID Connect client to the resources. Operators read in the log why a login has failed.
struct OIDCProvider: SignOnProvider {
    let client: OIDCClient
    let nameClaim: String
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
            let login = try await client.finish(LoginAttempt(secret: secret, isFresh: isFresh), code: code)
            let name: String = login.claim(nameClaim) ?? login.claim("email") ?? ""
            return SignOnPerson(issuer: login.issuer, subject: login.subject, name: name)
        } catch {
            throw report(error)
        }
    }

    private func report(_ failure: OIDCFailure) -> SignOnFailure {
        switch failure {
        case .busy: return .unavailable
        case .badCode: return .refused("the provider does not accept the code")
        case .unusable(let reason):
            logger.warning("single sign-on does not work", metadata: ["reason": "\(reason)"])
            return .unavailable
        case .badToken(let reason):
            logger.warning("an ID token was refused", metadata: ["reason": "\(reason)"])
            return .refused("the ID token is refused, because \(reason)")
        }
    }
}
