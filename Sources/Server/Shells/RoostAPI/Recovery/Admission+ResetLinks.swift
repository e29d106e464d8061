import Foundation
import RoostCore
import RoostRegisters
import RoostTransport

/// Links with which a person chooses a new password. A code is the user's name, a dot and a ``LinkSecret``.
extension Admission {
    /// An account's latest link. Its key is the user's name.
    private struct Link: ClusterRecord {
        static let kind: StoredKind = .reset

        let secretHash: Data
        /// The salt of the password that it replaces. So the change of the password ends the link in the same step.
        let salt: Data
        let expiresAtMs: UInt64
        /// The home's last restore or rewind when the link was made; 0 for none. Release 0.7 leaves it out.
        let restoredAtMs: WallTime?
        /// The version of the user's ``HomeMark`` then; 0 for none. Release 0.7 leaves it out.
        let homeVersion: UInt64?

        /// A restore may have undone the link's use.
        func isNewer(thanRestoreAt time: WallTime) -> Bool {
            guard let restoredAtMs else { return (time + .days(Admission.resetDaysMax)).milliseconds < expiresAtMs }
            return restoredAtMs == time
        }
    }

    package static let resetDaysMax: Int = 30

    package struct ResetLink: Encodable {
        let user: String
        let code: String
        package let link: String
        let expiresAtMs: UInt64
    }

    /// Makes a link, which ends the account's earlier one.
    package func newResetLink(for account: Account, until end: UInt64) async throws -> ResetLink {
        let name: String = account.name.text
        let secret = LinkSecret(random: random)
        let home: any RegisterService = try await registers.home(of: Address(account.name))
        let link: Link = Link(
            secretHash: secret.hash, salt: Data(account.password.salt), expiresAtMs: end,
            restoredAtMs: try await lastRestore(of: account.name),
            homeVersion: try await home.homeMark(of: account.name)?.version ?? 0)
        try await home.update(Link.self, key: name) { $0 = link }
        let code = "\(name).\(secret.text)"
        return ResetLink(user: name, code: code, link: "\(publicURL)/#reset=\(code)", expiresAtMs: end)
    }

    static func endResetLink(of name: UserName, in registers: any RegisterService) async throws {
        let home: any RegisterService = try await registers.home(of: Address(name))
        guard try await home.record(Link.self, key: name.text) != nil else { return }
        try await home.update(Link.self, key: name.text) { $0 = nil }
    }

    /// Whether the account has a link that still works.
    package func hasResetLink(_ account: Account) async throws -> Bool {
        guard let link = try await link(of: account.name) else { return false }
        return link.isNewer(thanRestoreAt: try await lastRestore(of: account.name))
            && WallClock.now.milliseconds < link.expiresAtMs && link.salt == Data(account.password.salt)
    }

    func account(ofResetCode pasted: String) async throws(Denial) -> Account {
        let code: [UInt8] = LinkSecret.code(in: pasted)
        guard let dot = code.lastIndex(of: UInt8(ascii: ".")), let secret = LinkSecret(code[(dot + 1)...]),
            let name = UserName(String(decoding: code[..<dot], as: UTF8.self)),
            let link = try await link(of: name),
            link.secretHash == secret.hash,
            WallClock.now.milliseconds < link.expiresAtMs, let account = try await access.account(named: name),
            account.isPerson, Data(account.password.salt) == link.salt
        else { throw .badResetLink }
        // After the reads, which may have waited for a rewind.
        guard link.isNewer(thanRestoreAt: try await lastRestore(of: name)) else { throw .resetLinkBeforeRestore }
        guard account.state == .active else { throw .accountDisabled }
        return account
    }

    /// A link stays behind when its user moves. It must not work again when the user comes back.
    private func link(of name: UserName) async throws(Denial) -> Link? {
        let home: any RegisterService = try await registers.home(of: Address(name))
        guard let link = try await home.record(Link.self, key: name.text) else { return nil }
        guard let version = link.homeVersion else { return link }
        return try await (home.homeMark(of: name)?.version ?? 0) == version ? link : nil
    }

    /// Throws if the user's home cannot say.
    private func lastRestore(of name: UserName) async throws(Denial) -> WallTime {
        guard let home = try await registers.foreignRegion(of: Address(name)) else {
            return await registers.restoredAt ?? 0
        }
        do {
            return try await restoreTime(home) ?? 0
        } catch {
            throw .unavailable
        }
    }
}
