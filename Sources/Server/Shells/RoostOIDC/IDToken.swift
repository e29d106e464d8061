import Foundation
import JWTKit

/// The claims of an ID token, and their checks (OpenID Connect Core 1.0, section 3.1.3.7). A logout token and the
/// answer of UserInfo have the same form, and so has an app's token.
package struct IDToken: JWTPayload {
    /// How far the clocks of node and provider may differ, in seconds.
    static let leeway: TimeInterval = 60
    /// How long an authentication counts as fresh, in seconds.
    static let freshFor: TimeInterval = 300

    /// A claim of any type. JWTKit's `AudienceClaim` ends the process on an empty list, so it cannot decode `aud`.
    private enum Claim: Codable, Sendable {
        case text(String)
        case texts([String])
        case number(Double)
        case logoutEvent
        case other

        init(from decoder: any Decoder) throws {
            let value = try decoder.singleValueContainer()
            if case .success(let text) = Result(catching: { try value.decode(String.self) }) {
                self = .text(text)
            } else if case .success(let texts) = Result(catching: { try value.decode([String].self) }) {
                self = .texts(texts)
            } else if case .success(let number) = Result(catching: { try value.decode(Double.self) }) {
                self = .number(number)
            } else if case .success = Result(catching: { try Events.requireLogout(in: decoder) }) {
                self = .logoutEvent
            } else {
                self = .other
            }
        }
    }

    private enum Events: String, CodingKey {
        case logout = "http://schemas.openid.net/event/backchannel-logout"

        static func requireLogout(in decoder: any Decoder) throws {
            _ = try decoder.container(keyedBy: Self.self).nestedContainer(keyedBy: Self.self, forKey: .logout)
        }
    }

    private let claims: [String: Claim]

    package init(from decoder: any Decoder) throws {
        claims = try decoder.singleValueContainer().decode([String: Claim].self)
    }

    func text(_ name: String) -> String? {
        guard case .text(let text)? = claims[name] else { return nil }
        return text
    }

    /// A text that is not empty.
    func filled(_ name: String) -> String? { text(name).flatMap { $0.isEmpty ? nil : $0 } }

    func date(_ name: String) -> Date? {
        guard case .number(let seconds)? = claims[name] else { return nil }
        return Date(timeIntervalSince1970: seconds)
    }

    func has(_ name: String) -> Bool { claims[name] != nil }

    var subject: String? { filled("sub").flatMap { $0.utf8.count <= 255 ? $0 : nil } }

    var audiences: [String] {
        if case .texts(let texts)? = claims["aud"] { return texts }
        return text("aud").map { [$0] } ?? []
    }

    /// JWTKit calls this once the signature is right.
    package func verify(using algorithm: some JWTAlgorithm) throws {
        let now = Date()
        do {
            try ExpirationClaim(value: date("exp") ?? .distantPast).verifyNotExpired(currentDate: now - Self.leeway)
            try NotBeforeClaim(value: date("nbf") ?? .distantPast).verifyNotBefore(currentDate: now + Self.leeway)
        } catch {
            throw OIDCFailure.badToken("it has expired or is not valid yet: compare the clocks of node and provider")
        }
    }

    private func check(issuer: String, client: String) throws(OIDCFailure) {
        guard text("iss") == issuer else { throw .badToken("it is from another issuer") }
        guard audiences.contains(client), text("azp").map({ $0 == client }) ?? (audiences.count == 1) else {
            throw .badToken("it is for another audience")
        }
    }

    /// What a logout token for this client ends (OpenID Connect Back-Channel Logout 1.0, section 2.6).
    package func logout(issuer: String, client: String, now: Date) throws(OIDCFailure) -> OIDCClient.Logout {
        try check(issuer: issuer, client: client)
        guard case .logoutEvent? = claims["events"], claims["nonce"] == nil else {
            throw .badToken("it has no logout event, or has a nonce")
        }
        guard let id = filled("jti"), let issued = date("iat"), issued < now + Self.leeway else {
            throw .badToken("it lacks jti, or an iat in the past")
        }
        guard filled("sub") != nil || filled("sid") != nil else { throw .badToken("it has neither sub nor sid") }
        return OIDCClient.Logout(issuer: issuer, subject: filled("sub"), session: filled("sid"), id: id)
    }

    /// Returns the subject, if the token was made for this client and this attempt.
    package func subject(issuer: String, client: String, attempt: LoginAttempt, now: Date) throws(OIDCFailure) -> String
    {
        try check(issuer: issuer, client: client)
        guard text("nonce") == attempt.nonce else { throw .badToken("it has the nonce of another login") }
        guard let subject = self.subject else { throw .badToken("it has no subject") }
        if attempt.isFresh, let time = date("auth_time"), time < now - Self.freshFor {
            throw .badToken("the provider has not asked the person again")
        }
        return subject
    }
}
