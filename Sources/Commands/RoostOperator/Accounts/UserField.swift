/// What a column of a list of users can hold. The raw value is its name in `--column`.
public enum UserField: String, CaseIterable, Sendable {
    case user, password
    case displayName = "display-name"
    case firstName = "first-name"
    case lastName = "last-name"
    case email, mobile, state

    /// The usual headings, as ``SheetHeader/key(_:)`` spells them. An earlier one is preferred.
    var headings: [String] {
        switch self {
        case .user:
            ["username", "user", "login", "loginname", "account", "uid", "samaccountname", "name", "userprincipalname"]
        case .password: ["password", "initialpassword", "passphrase", "pass"]
        case .displayName: ["displayname", "fullname", "realname", "name"]
        case .firstName: ["firstname", "givenname"]
        case .lastName: ["lastname", "surname", "familyname"]
        case .email: ["email", "emailaddress", "mail", "primaryemail"]
        case .mobile: ["mobile", "mobilenumber", "mobilephone", "phone", "phonenumber", "telephone"]
        case .state: ["state", "status", "accountstatus", "userstatus", "newstatus"]
        }
    }
}
