import RoostCore

/// Checks the tokens that an app's backend signs for its people.
public protocol AppLoginProvider: Sendable {
    /// What a valid token says.
    func login(token: String) async throws(SignOnFailure) -> AppLogin
}

/// A person for whom the app vouches.
public struct AppLogin: Sendable {
    let person: SignOnPerson
    /// That of a new account.
    let displayName: DisplayName
    /// Whether the app has just made sure who the person is.
    let isFresh: Bool

    /// Creates a login. `name` is any text: what cannot be shown of it is left out.
    public init(app: String, subject: String, name: String, isFresh: Bool) {
        // A provider's issuer is a URL, so an app cannot name its people.
        person = SignOnPerson(issuer: "app:\(app)", subject: subject, name: "", email: nil, session: nil)
        var shown: String = ""
        for scalar in name.unicodeScalars where ShownText.allows(scalar) {
            guard shown.utf8.count + UTF8.width(scalar) <= Limits.displayNameBytesMax else { break }
            shown.unicodeScalars.append(scalar)
        }
        displayName = DisplayName(shown) ?? ""
        self.isFresh = isFresh
    }
}
