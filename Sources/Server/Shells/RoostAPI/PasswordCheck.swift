import RoostCore
import RoostTransport

/// Checks and hashes passwords within the rate limits.
struct PasswordCheck: Sendable {
    let passwords: any PasswordService
    let access: AccountAccess
    /// With single sign-on or an app's login, a ticket can stand for the password.
    var signOn: SignOnAccess?

    var limits: RequestLimits { access.limits }

    /// Throws unless the password or ticket lets a device log in to the account.
    func logIn(_ text: String, to account: Account?, counting key: LimitKey, client: LimitKey) async throws(Denial) {
        let person: Account? = account?.isPerson == true ? account : nil
        if let signOn, let ticket = signOn.ticket(in: text) {
            try limits.take(.login, key)
            return try await signOn.check(ticket, for: person, mustBeFresh: false)
        }
        guard signOn?.isOnlyLogin != true else { throw .passwordsOff }
        try await check(text, person?.password, counting: key, client: client)
    }

    /// Throws unless the password matches `record`. Without a record it takes just as long.
    /// - Parameters:
    ///   - text: the password to check.
    ///   - record: the account's password record.
    ///   - key: the key that counts the attempts.
    ///   - client: the key of the client's queue.
    /// - Throws: the error for the client.
    func check(
        _ text: String, _ record: PasswordRecord?, counting key: LimitKey, client: LimitKey
    ) async throws(Denial) {
        guard let password = Password(text) else { throw .wrongCredentials }
        let matches = try await limits.counting(.login, key) { () async throws(Denial) -> Bool in
            do {
                return try await passwords.matches(password, record?.isUnset == true ? nil : record, for: client)
            } catch {
                throw Denial.overloaded
            }
        }
        guard matches else { throw .wrongCredentials }
    }

    /// Throws unless the rules allow all these deeds to a logged-in device, which may have `shown` further proofs.
    func allow(
        _ deeds: [Deed], to caller: AccountAccess.Caller, password: String?, shown: Set<Proof> = []
    ) async throws(Denial) {
        var proofs: Set<Proof> = shown.union([.login])
        if deeds.contains(where: { $0.verdict(on: proofs) == .needsPassword }) {
            try await confirm(password, of: caller)
            proofs.insert(.password)
        }
        for deed in deeds {
            switch deed.verdict(on: proofs) {
            case .allowed: break
            case .unlessProtected: try await access.registers.allowEndingRecoveryCode(of: caller.name)
            case .needsPassword, .refused: throw .wrongCredentials
            }
        }
    }

    /// Throws unless a logged-in device has sent its account's password. Each device has its own attempts: guesses
    /// elsewhere cannot block the owner.
    private func confirm(_ password: String?, of caller: AccountAccess.Caller) async throws(Denial) {
        guard let password else { throw .passwordNeeded }
        if let signOn, let ticket = signOn.ticket(in: password) {
            try await signOn.check(ticket, for: caller.account, mustBeFresh: true)
        } else {
            let key = LimitKey.device(caller.name, caller.device)
            try await check(password, caller.account.password, counting: key, client: key)
        }
        guard try await access.renewed(caller).account.password == caller.account.password else {
            throw .changedMeanwhile
        }
    }
}

extension PasswordService {
    /// The record of a new password.
    package func newRecord(of password: Password, client: LimitKey) async throws(Denial) -> PasswordRecord {
        do {
            return try await record(of: password, for: client)
        } catch {
            throw .overloaded
        }
    }
}
