import Foundation
import RoostCore
import RoostTyping

/// A checked row of a list of users, in the form that `POST /admin/v1/import` takes.
public struct UserRow: Encodable, Equatable, Sendable {
    /// The user's name, in lower case.
    public let name: String
    /// The password; `nil` if the person will choose one.
    public let password: String?
    /// The display name, or empty.
    public let displayName: String
    /// The e-mail address.
    public let email: String?
    /// The mobile number.
    public let mobile: String?
    /// Whether the account begins disabled.
    public let disabled: Bool

    /// Reads a row. An error quotes no cell, because a shifted row may have its password anywhere.
    init(_ row: [String], in columns: UserColumns) throws(InputError) {
        func cell(_ field: UserColumns.Field) -> String { columns.cell(field, of: row) }
        guard row.dropFirst(columns.headings.count).allSatisfy(\.isEmpty) else {
            throw .init("it has more cells than the header: put a text with a separator into quotation marks")
        }
        name = Typed.nameOrText(cell(.user))
        guard UserName(name) != nil else {
            throw .init(name.isEmpty ? "the user name is empty" : "a user name is 1 to 64 of a-z 0-9 . _ -")
        }
        password = cell(.password).isEmpty ? nil : cell(.password)
        if let password, !(Limits.passwordBytesMin...Limits.passwordBytesMax).contains(password.utf8.count) {
            throw .init("a password has \(Limits.passwordBytesMin) to \(Limits.passwordBytesMax) bytes")
        }
        let names: [String] = cell(.displayName).isEmpty ? [cell(.firstName), cell(.lastName)] : [cell(.displayName)]
        displayName =
            names.flatMap { $0.split { $0.isNewline || $0 == "\t" } }.joined(separator: " ")
            .precomposedStringWithCanonicalMapping
        guard DisplayName(displayName) != nil else {
            throw .init("a display name has at most \(Limits.displayNameBytesMax) bytes, and no invisible characters")
        }
        email = Typed.email(cell(.email))?.text
        guard email != nil || cell(.email).isEmpty else {
            throw .init("an e-mail address has one @, only ASCII characters and no spaces")
        }
        mobile = Typed.mobile(cell(.mobile))?.text
        guard mobile != nil || cell(.mobile).isEmpty else {
            throw .init("a mobile number is +, the country's code and digits: format the column as text to keep the +")
        }
        switch cell(.state).lowercased() {
        case "", "active", "enabled": disabled = false
        case "disabled", "inactive", "suspended": disabled = true
        default: throw .init("the state is active, disabled or empty")
        }
    }
}
