import Foundation
import JWTKit

/// Checks the tokens with which an app's backend names its people. Each key has one algorithm, whatever a token says.
public struct AppTokens: Sendable {
    private static let keysMax: Int = 3
    private static let tokenBytesMax: Int = 4096
    /// A token can be used again until it expires.
    private static let lifetimeMax: TimeInterval = 600

    /// What a valid token says.
    public struct Claims: Sendable {
        /// The app's id of the person.
        public let subject: String
        /// What others call the person, or empty.
        public let name: String
        /// Whether the app has just made sure who the person is.
        public let isFresh: Bool
    }

    private enum Key: Sendable {
        case secret(HMACKey)
        case rsa(Insecure.RSA.PublicKey)
        case ecdsa(ES256PublicKey)
        case eddsa(EdDSA.PublicKey)

        /// What the base64 of a public key has near its beginning: RSA in two forms, the NIST curves, and Ed25519.
        private static let publicMarks: [String] = ["BgkqhkiG9w0B", "MIIBCgKCAQEA", "KoZIzj0CAQ", "MCowBQYDK2Vw"]

        /// Anybody could sign with a public key that passes for a secret, so few characters are allowed.
        init(secret line: Substring) throws(OIDCFailure) {
            guard !Self.publicMarks.contains(where: { line.contains($0) }) else {
                throw .unusable("a public key needs the lines -----BEGIN PUBLIC KEY----- and -----END PUBLIC KEY-----")
            }
            let isPlain: Bool = line.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "+/=_-".contains($0)) }
            guard isPlain, (32...512).contains(line.utf8.count) else {
                throw .unusable("a secret is a line of 32 to 512 letters, digits and +/=_-. Run: openssl rand -hex 32")
            }
            self = .secret(HMACKey(from: line))
        }

        init(pem: String) throws(OIDCFailure) {
            if case .success(let key) = Result(catching: { try ES256PublicKey(pem: pem) }) {
                self = .ecdsa(key)
            } else if case .success(let key) = Result(catching: { try EdDSA.PublicKey(pem: pem) }) {
                self = .eddsa(key)
            } else if case .success(let key) = Result(catching: { try Insecure.RSA.PublicKey(pem: pem) }) {
                self = .rsa(key)
            } else {
                throw .unusable("a public key must be of P-256, Ed25519, or RSA with 2048 bits or more")
            }
        }

        func collection() async -> JWTKeyCollection {
            switch self {
            case .secret(let key): await JWTKeyCollection().add(hmac: key, digestAlgorithm: .sha256)
            case .rsa(let key): await JWTKeyCollection().add(rsa: key, digestAlgorithm: .sha256)
            case .ecdsa(let key): await JWTKeyCollection().add(ecdsa: key)
            case .eddsa(let key): await JWTKeyCollection().add(eddsa: key)
            }
        }
    }

    /// The operator's name for the app.
    public let issuer: String
    private let audience: String
    private let keys: [Key]

    /// Creates the check. `file` has secrets, one on each line, or public keys in PEM.
    public init(issuer: String, audience: String, file: String) throws(OIDCFailure) {
        var keys: [Key] = []
        var lines: ArraySlice<Substring> = file.split(separator: "\n")[...]
        while let first = lines.first {
            guard first.hasPrefix("-----") else {
                keys.append(try Key(secret: lines.removeFirst()))
                continue
            }
            guard first == "-----BEGIN PUBLIC KEY-----", let end = lines.firstIndex(of: "-----END PUBLIC KEY-----")
            else { throw .unusable("it takes only a whole PUBLIC KEY in PEM. Run: openssl pkey -in KEY -pubout") }
            keys.append(try Key(pem: lines[...end].joined(separator: "\n")))
            lines = lines[(end + 1)...]
        }
        guard (1...Self.keysMax).contains(keys.count) else { throw .unusable("it must have 1 to \(Self.keysMax) keys") }
        (self.issuer, self.audience, self.keys) = (issuer, audience, keys)
    }

    /// The claims of a valid token. A failure has one of a few fixed texts.
    public func claims(of text: String) async throws(OIDCFailure) -> Claims {
        guard text.utf8.count <= Self.tokenBytesMax else {
            throw .badToken("it is longer than \(Self.tokenBytesMax) bytes")
        }
        let (token, now): (IDToken, Date) = (try await verify(text), Date())
        guard token.audiences == [audience] else { throw .badToken("it is for another audience") }
        guard !token.has("iss") || token.text("iss") == issuer else { throw .badToken("it is from another issuer") }
        guard let end = token.date("exp"), end <= now + Self.lifetimeMax + IDToken.leeway else {
            throw .badToken("its exp is more than 10 minutes ahead")
        }
        guard let subject = token.subject else { throw .badToken("its sub is not a string of 1 to 255 bytes") }
        let recent: ClosedRange<Date> = (now - IDToken.freshFor)...(now + IDToken.leeway)
        let isFresh: Bool = recent.contains(token.date("auth_time") ?? .distantPast)
        return Claims(subject: subject, name: token.text("name") ?? "", isFresh: isFresh)
    }

    private func verify(_ text: String) async throws(OIDCFailure) -> IDToken {
        for key in keys {
            do {
                return try await key.collection().verify(text, as: IDToken.self)
            } catch let failure as OIDCFailure {
                throw failure
            } catch let error as JWTError where error.errorType == .malformedToken {
                throw .badToken("it is not a JWT")
            } catch {
                continue
            }
        }
        throw .badToken("no key of app-login-keys has signed it with that key's algorithm")
    }
}
