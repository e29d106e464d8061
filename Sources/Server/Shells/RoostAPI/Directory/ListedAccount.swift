import Foundation
import RoostCore

/// An account in an operator's list. It contains no secrets.
public struct ListedAccount: Codable, Equatable, Sendable {
    /// The user's name.
    public let user: String
    /// `active`, `disabled`, `closing`, `deleted`, or `unreadable` if the stored value is damaged.
    public let state: String
    /// The display name.
    public let displayName: String
    /// The e-mail address, if there is one.
    public let email: String?
    /// The mobile number, if there is one.
    public let mobile: String?
    /// The number of devices.
    public let devices: Int
    /// When the account was created, in milliseconds since 1970; `nil` if that was not recorded.
    public let createdAtMs: WallTime?

    init(_ name: UserName, stored: [UInt8], createdAt: WallTime?) {
        let account: Account?
        do {
            account = try Account(decoding: stored)
        } catch {
            account = nil
        }
        user = name.text
        state = account.map { "\($0.state)" } ?? "unreadable"
        displayName = account?.profile.displayName.text ?? ""
        email = account?.handle(.email)?.text
        mobile = account?.handle(.mobile)?.text
        devices = account?.devices.count ?? 0
        createdAtMs = account?.state == .deleted ? nil : createdAt
    }

    /// Whether a name, the e-mail address or the number contains a text in lower case.
    public func contains(_ text: String) -> Bool {
        text.isEmpty || [user, displayName.lowercased(), email ?? "", mobile ?? ""].contains { $0.contains(text) }
    }
}
