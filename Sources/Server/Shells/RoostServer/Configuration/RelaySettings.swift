import Crypto
import Foundation
import RoostAPI
import RoostCore
import RoostStorage

/// The TURN server that relays calls.
public struct RelaySettings: Equatable, Sendable {
    /// Its addresses, by RFC 7065; empty for none.
    public var urls: [String] = []
    /// The file with coturn's `static-auth-secret`.
    public var secretFile = ""

    func check() throws(SettingsError) {
        guard urls.isEmpty == secretFile.isEmpty else { throw .incomplete("--turn-urls, --turn-secret") }
    }

    /// Reads the secret. Each login lets its user try guesses at it, so a short one is refused.
    public func secret() throws -> String {
        let file = KeyFile(secretFile)
        let text: String = try file.text(isSecret: true)
        guard (16...200).contains(text.utf8.count), text.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }),
            !text.hasPrefix("static-auth-secret")
        else { throw file.failure("it must hold only the secret: 16 to 200 ASCII characters without spaces") }
        return text
    }

    /// Logins for coturn's `use-auth-secret`. Its quota and its log get a pseudonym in place of the user's name.
    func open() throws -> CallResources.Logins {
        guard !urls.isEmpty else { return { _, _ in nil } }
        let secret = Data(try secret().utf8)
        @Sendable func sign(_ text: String) -> Data {
            Data(HMAC<Insecure.SHA1>.authenticationCode(for: Data(text.utf8), using: SymmetricKey(data: secret)))
        }
        return { [urls] user, end in
            let pseudonym: String = sign("user \(user.text)").prefix(8).map { String(format: "%02x", $0) }.joined()
            let name = "\(end):u\(pseudonym)"
            return RelayLogin(urls: urls, username: name, credential: sign(name).base64EncodedString())
        }
    }
}
