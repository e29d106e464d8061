import Foundation
import HTTPTypes
import Hummingbird
import RoostCore
import RoostMedia
import RoostRegisters
import RoostTransport

/// `POST /v1/password-reset`: a person chooses a new password with a link.
struct PasswordResets: ClientFeature {
    let accounts: AccountResources

    private struct Reset: Decodable {
        let code: String
        /// Without it, the link is only checked.
        var password: String?
        var session: Bool?
        var deviceName: String?
        var replace: String?
        /// A device that gets a new token, with its signature, as in a login.
        var device: String?
        var signature: Data?
    }

    var routes: [Route] { [Route("/v1/password-reset", [(.post, use)])] }

    func use(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let body = try await RequestBody.decode(Reset.self, request, context)
        var account: Account = try await accounts.admission.account(ofResetCode: body.code)
        guard let text = body.password else { return try .uncached(["user": account.name.text], request, context) }
        let password = try Password(new: text)
        let deviceName = try AccountResources.deviceName(body.deviceName)
        let replaced = try AccountResources.device(body.replace, field: "replace")
        let known: DeviceID? = replaced == nil ? try AccountResources.device(body.device, field: "device") : nil
        // Checked before the link is used.
        if body.session == true, let known {
            guard let old = account.devices.first(where: { $0.id == known }) else { throw Denial.unknownDevice }
            try await accounts.linked.allowRenewing(
                old, of: account, token: AccountAccess.token(of: request), signature: Array(body.signature ?? Data()))
        } else if body.session == true {
            if let replaced, !account.devices.contains(where: { $0.id == replaced }) {
                throw Denial.unknownDevice
            }
            guard replaced != nil || account.devices.count < Limits.devicesMax else {
                let linked: [DeviceID] = try await accounts.linked.all(of: account.name)
                throw Denial.tooManyDevices(listing: account.devices, linked: linked)
            }
        }
        let record = try await accounts.admission.random.newRecord(of: password, client: .account(account.name))
        let protection: WallTime = try await accounts.access.registers.chatBackups(of: account.name).protectedUntil
        // Again, because a thief's request may have been on its way at the first time.
        if account.password.isTakenBack { try await TakeBack(accounts.admission).endCode(of: account.name) }
        do throws(Denial) {
            account = try await accounts.access.change(
                account.name, .setPassword(from: account.password, to: record, keepingOnly: nil))
        } catch {
            throw error == .changedMeanwhile ? Denial.badResetLink : error
        }
        // The protected code may be a thief's. A later time comes from a device that has set yet another password.
        try await BackupRetirement(registers: accounts.access.registers, user: account.name).update {
            if $0.protectedUntil == protection { $0.endProtection(at: ExpiryClock.now) }
        }
        let mark: PasswordMark = PasswordMark(record)
        guard body.session == true else {
            return mark.added(to: try .uncached(["user": account.name.text], request, context))
        }
        let (token, device) = accounts.newToken(for: account.name, device: known, called: deviceName)
        try await accounts.add(device, to: account, inPlaceOf: replaced)
        return mark.added(to: try .uncached(accounts.answer(token, of: account), request, context))
    }
}
