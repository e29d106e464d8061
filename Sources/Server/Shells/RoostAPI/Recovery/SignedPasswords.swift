import Foundation
import HTTPTypes
import Hummingbird
import RoostCore
import RoostMedia
import RoostRegisters
import RoostTransport

/// `POST /v1/recovery`: the recovery code or a linked device sets a new password with its signature.
struct SignedPasswords: ClientFeature {
    let access: AccountAccess
    let keys: KeyAccess
    let passwords: PasswordCheck

    private struct Change: Decodable {
        let name: String
        let device: String
        /// Without them, the answer is the challenge.
        var password: String?
        var signature: Data?
    }

    /// The time that the owner of a stolen device has to use the code.
    private static let protection = TimeSpan.days(3)

    var routes: [Route] { [Route("/v1/recovery", [(.post, set)])] }

    func set(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let body = try await RequestBody.decode(Change.self, request, context)
        guard let name = UserName(body.name), let id = DeviceID(body.device) else {
            throw Denial.wrongCredentials
        }
        guard let published = try await keys.keys(of: name), let signer = published.device(id),
            let account = try await access.account(named: name), account.isPerson
        else {
            try access.limits.take(.login, .login(name, from: context.clientAddress.limitKey))
            throw Denial.wrongCredentials
        }
        try access.limits.take(.login, .knownDevice(name, id, from: context.clientAddress.limitKey))
        var proofs: Set<Proof> = [published.proof(of: id)]
        if !id.isRecoveryCode {
            // A device that was logged out can still be in the chain.
            let caller = try await access.caller(of: request, share: .device)
            guard caller.name == name, caller.device == id else { throw Denial.wrongCredentials }
            proofs.insert(.login)
        }
        guard !account.password.isTakenBack else { throw Denial.codeEnded }
        // Somebody whom the provider no longer admits must not get in by a password.
        if let signOn = passwords.signOn, signOn.isOnlyLogin || account.password.isUnset {
            throw Denial.passwordsOff
        }
        // It changes with the password, so a signature works once.
        let challenge: [UInt8] = SHA256.hash(Array("Roost 1 password challenge".utf8) + account.password.salt)
        guard let text = body.password, let signature = body.signature else {
            return try .uncached(["challenge": Data(challenge)], request, context)
        }
        let signed: [UInt8] = challenge + Array(text.utf8)
        guard Ed25519.isSignature(Array(signature), by: signer.signingKey, label: "Roost 1 password", signed) else {
            throw Denial.wrongCredentials
        }
        guard account.state == .active else { throw Denial.accountDisabled }
        let client: LimitKey = .device(name, id)
        guard Deed.setPassword.verdict(on: proofs) == .allowed else {
            // Clients come here with an ended code before they open the backups. The owner has the present password.
            do throws(Denial) {
                let tries: LimitKey = .login(name, from: context.clientAddress.limitKey)
                try await passwords.check(text, account.password, counting: tries, client: client)
            } catch {
                throw error == .wrongCredentials ? Denial.codeEnded : error
            }
            return Response(status: .noContent)
        }
        let record = try await passwords.passwords.newRecord(of: try Password(new: text), client: client)
        if published.recoveryCode != nil {
            try await BackupRetirement(registers: access.registers, user: name).update { all in
                if id.isRecoveryCode { return all.endProtection(at: ExpiryClock.now) }
                all.protectedUntil = WallClock.now + SignedPasswords.protection
            }
        }
        try await access.change(name, .setPassword(from: account.password, to: record, keepingOnly: nil))
        return PasswordMark(record).added()
    }
}
