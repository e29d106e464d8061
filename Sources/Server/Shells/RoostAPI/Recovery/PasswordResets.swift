import Foundation
import HTTPTypes
import Hummingbird
import RoostCore
import RoostRegisters
import RoostTransport

/// Links with which a person chooses a new password. A code is the user's name, a dot and a ``LinkSecret``.
struct PasswordResets: ClientFeature {
    let accounts: AccountResources

    /// An account's latest link. Its key is the user's name.
    private struct Link: ClusterRecord {
        static let kind: StoredKind = .reset

        let secretHash: Data
        /// The salt of the password that it replaces. So the change of the password ends the link in the same step.
        let salt: Data
        let expiresAtMs: UInt64
    }

    private struct Terms: Decodable {
        var lifetimeS: Int?
    }

    struct NewLink: Encodable {
        let user: String
        let code: String
        let link: String
        let expiresAtMs: UInt64
    }

    private struct Reset: Decodable {
        let code: String
        /// Without it, the link is only checked.
        var password: String?
        var session: Bool?
        var deviceName: String?
        var replace: String?
    }

    private static let badLink = Denial(
        .forbidden, .badResetLink, "this link is incomplete, used or expired: ask the operator for a new one")

    private var access: AccountAccess { accounts.access }

    var routes: [Route] { [Route("/v1/password-reset", [(.post, use)])] }

    /// `POST /admin/v1/users/{name}/reset`
    func create(_ request: Request, _ context: ResourceContext) async throws -> Response {
        guard let name = UserName(context.pathPart("name")) else { throw Denial.badUserName }
        let terms = try await RequestBody.decode(Terms.self, request, context, empty: Terms())
        let end: UInt64 = try LinkSecret.end(after: terms.lifetimeS, daysDefault: 1, daysMax: 30)
        guard let account = try await access.account(named: name), account.isPerson else {
            throw Denial.unknownUser
        }
        guard account.state == .active else {
            throw Denial(.forbidden, .accountDisabled, "the account is disabled: run roost user enable \(name)")
        }
        let link: NewLink = try await PasswordResets.newLink(for: account, until: end, accounts.admission)
        return try .uncached(link, request, context)
    }

    /// Makes a link, which ends the account's earlier one.
    static func newLink(for account: Account, until end: UInt64, _ admission: Admission) async throws -> NewLink {
        let name: String = account.name.text
        let secret = LinkSecret(random: admission.random)
        let link = Link(secretHash: secret.hash, salt: Data(account.password.salt), expiresAtMs: end)
        try await admission.registers.home(of: account.name).update(Link.self, key: name) { $0 = link }
        let code = "\(name).\(secret.text)"
        return NewLink(user: name, code: code, link: "\(admission.publicURL)/#reset=\(code)", expiresAtMs: end)
    }

    /// Whether the account has a link that still works.
    static func hasLink(_ account: Account, _ admission: Admission) async throws -> Bool {
        let home: any RegisterService = try await admission.registers.home(of: account.name)
        guard let link = try await home.record(Link.self, key: account.name.text) else { return false }
        return WallClock.now.milliseconds < link.expiresAtMs && link.salt == Data(account.password.salt)
    }

    /// `POST /v1/password-reset`
    func use(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let body = try await RequestBody.decode(Reset.self, request, context)
        let account: Account = try await account(of: body.code)
        guard let text = body.password else { return try .uncached(["user": account.name.text], request, context) }
        let password = try Password(new: text)
        let deviceName = try AccountResources.deviceName(body.deviceName)
        let replaced = try AccountResources.device(body.replace, field: "replace")
        if body.session == true {
            // Checked before the link is used.
            if let replaced, !account.devices.contains(where: { $0.id == replaced }) {
                throw Denial.unknownDevice
            }
            guard replaced != nil || account.devices.count < Limits.devicesMax else {
                throw Denial.tooManyDevices(listing: account.devices)
            }
        }
        let record = try await accounts.passwords.record(of: password, client: .account(account.name))
        do throws(Denial) {
            try await access.change(account.name, .setPassword(from: account.password, to: record, keepingOnly: nil))
        } catch {
            throw error == .changedMeanwhile ? PasswordResets.badLink : error
        }
        guard body.session == true else { return try .uncached(["user": account.name.text], request, context) }
        let (token, device) = accounts.newToken(for: account.name, device: nil, called: deviceName)
        try await accounts.add(device, to: account, inPlaceOf: replaced)
        return try .uncached(accounts.answer(token), request, context)
    }

    private func account(of pasted: String) async throws(Denial) -> Account {
        let code: [UInt8] = LinkSecret.code(in: pasted)
        guard let dot = code.lastIndex(of: UInt8(ascii: ".")), let secret = LinkSecret(code[(dot + 1)...]),
            let name = UserName(String(decoding: code[..<dot], as: UTF8.self)),
            let link = try await access.registers.home(of: name).record(Link.self, key: name.text),
            link.secretHash == secret.hash,
            WallClock.now.milliseconds < link.expiresAtMs, let account = try await access.account(named: name),
            account.isPerson, Data(account.password.salt) == link.salt
        else { throw PasswordResets.badLink }
        guard account.state == .active else { throw .accountDisabled }
        return account
    }
}
