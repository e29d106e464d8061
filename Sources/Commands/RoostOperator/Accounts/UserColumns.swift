import Foundation

/// The header of a list of users: which column holds what.
struct UserColumns {
    enum Field: CaseIterable {
        case user, password, displayName, firstName, lastName, email, mobile, state

        /// The headings in lower case, without spaces and punctuation. An earlier one is preferred.
        fileprivate var headings: [String] {
            switch self {
            case .user: ["username", "user", "login", "loginname", "account", "uid", "name"]
            case .password: ["password", "initialpassword", "passphrase", "pass"]
            case .displayName: ["displayname", "fullname", "realname", "name"]
            case .firstName: ["firstname", "givenname"]
            case .lastName: ["lastname", "surname", "familyname"]
            case .email: ["email", "emailaddress", "mail"]
            case .mobile: ["mobile", "mobilenumber", "mobilephone", "phone", "phonenumber", "telephone"]
            case .state: ["state", "status"]
            }
        }
    }

    let headings: [String]
    private let keys: [String]
    private(set) var places: [Field: Int] = [:]

    /// Reads a row as the header; `nil` if it has no column for the user's name.
    init?(_ row: [String]) {
        headings = row
        keys = row.map { heading in
            // Such a cell is a whole row that was split at the wrong separator.
            heading.contains(where: ",;\t|".contains)
                ? heading : heading.lowercased().filter { $0.isLetter || $0.isNumber }
        }
        for field in Field.allCases {
            let found: [Int] = field.headings.compactMap(keys.firstIndex(of:))
            let free: Int? = found.first { !places.values.contains($0) }
            places[field] = free
        }
        guard places[.user] != nil else { return nil }
    }

    /// The headings of columns that are not read, except the counts and times of an export.
    var ignored: [String] {
        keys.indices.filter { !places.values.contains($0) && !["", "created", "devices"].contains(keys[$0]) }
            .map { headings[$0] }
    }

    /// A heading that is read, and that two columns have.
    var repeated: String? {
        places.values.sorted().first { keys.lastIndex(of: keys[$0]) != $0 }.map { headings[$0] }
    }

    /// A cell without the spaces around it; empty if the row or the sheet lacks it.
    func cell(_ field: Field, of row: [String]) -> String {
        guard let place = places[field], place < row.count else { return "" }
        let text: String = row[place].trimmingCharacters(in: .whitespacesAndNewlines)
        return field == .password ? text : Spreadsheet.unguarded(text)
    }
}
