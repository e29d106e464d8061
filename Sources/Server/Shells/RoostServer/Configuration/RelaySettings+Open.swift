import Crypto
import Foundation
import RoostAPI
import RoostCore
import RoostSettings

extension RelaySettings {
    /// Logins for coturn's `use-auth-secret`. Its quota and its log get a pseudonym in place of the user's name.
    func open() throws -> CallResources.Logins {
        guard !urls.isEmpty else { return { _, _ in nil } }
        let secret = Data(try secret().utf8)
        @Sendable func sign(_ text: String) -> Data {
            Data(HMAC<Insecure.SHA1>.authenticationCode(for: Data(text.utf8), using: SymmetricKey(data: secret)))
        }
        return { [urls] user, end in
            let pseudonym: String = hexadecimal(sign("user \(user.text)").prefix(8))
            let name = "\(end):u\(pseudonym)"
            return RelayLogin(urls: urls, username: name, credential: sign(name).base64EncodedString())
        }
    }
}
