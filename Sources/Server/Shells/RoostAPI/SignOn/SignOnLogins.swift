import Foundation
import RoostCore
import RoostRegisters
import RoostTransport

/// Lets logins last only while the provider vouches for them.
///
/// A login ends by a change of its token, which closes connections and stops pushes on nodes of any release. The device
/// stays in the account, so its messages wait for its next login.
package struct SignOnLogins: Sendable {
    let settings: SignOn
    let access: SignOnAccess

    package init(settings: SignOn, accounts: AccountAccess) {
        (self.settings, access) = (settings, SignOnAccess(settings: settings, accounts: accounts))
    }

    private var ledgers: SignOnLedgers { access.ledgers }

    /// Runs `add`, which stores the device, and notes what it rests on. Without a ticket, that is a password.
    ///
    /// A logout ends the proof first and the tokens then. This checks the proof last, so one of them sees the other.
    func admit(_ device: Account.Device, to account: Account, by ticket: SignOnTicket?, _ add: () async throws -> Void)
        async throws
    {
        let alone: Account = Account(name: account.name, password: account.password, devices: [device])
        let mark: UInt64 = alone.tokenMark(of: device.id) ?? 0
        guard let ticket else {
            let ledger: SignOnLedger? = try await ledgers.ledger(of: account.name)
            if let ledger { try allowPassword(of: account, ledger) }
            try await add()
            guard ledger != nil else { return }
            return try await ledgers.update(of: account) { ledger, present in
                try allowPassword(of: account, ledger)
                ledger.addLogin(tokenMark: mark, by: nil, to: present)
            }
        }
        let visit: SignOnVisit = try await access.visit(of: ticket, mustBeFresh: false)
        try await add()
        try await ledgers.update(of: account) { ledger, present in
            if ledger.people.isEmpty {
                ledger.add(visit, to: account, salt: Data(account.password.salt))
                ledger.confirmedAt = visit.time
            }
            ledger.addLogin(tokenMark: mark, by: visit, to: present)
        }
        try await access.check(ticket, for: account, mustBeFresh: false)
    }

    private func allowPassword(of account: Account, _ ledger: SignOnLedger) throws(Denial) {
        if ledger.governs(account), ledger.confirmedAt == 0 || isOld(ledger.confirmedAt) { throw .providerNeeded }
    }

    private func isOld(_ time: Int) -> Bool {
        settings.loginSeconds > 0 && time < Int(ExpiryClock.now.seconds) - settings.loginSeconds
    }

    // MARK: Endings

    /// Carries out a logout by one region's record of the person. Returns the user, if there is one.
    func end(_ logout: SignOnLogout, of person: String, in region: any RegisterService) async throws -> UserName? {
        guard let identity = try await region.record(SignOnIdentity.self, key: person),
            identity.logouts?.contains(logout.id) != true
        else { return nil }
        let tie: SignOnIdentity.Tie? = try await region.update(SignOnIdentity.self, key: person) { record in
            record?.tickets.removeAll { logout.ends(session: $0.session) }
        }?.tie
        let account: Account? = try await access.account(of: tie, person: person)
        if let account, let tie {
            var endsAll: Bool = false
            try await ledgers.update(of: account) { ledger, present in
                guard logout.session == nil else { return }
                ledger.add(SignOnVisit(key: person, person: nil, time: 0), to: present, salt: tie.salt)
                endsAll = ledger.people.contains { $0.key == person && $0.governs(present) }
                if endsAll { ledger.confirmedAt = 0 }
            }
            // A reset link gives a login for which the provider does not vouch. Its failure must not spare the others.
            var failure: (any Error)?
            do {
                if endsAll { try await Admission.endResetLink(of: account.name, in: access.accounts.registers) }
            } catch {
                failure = error
            }
            try await endLogins(of: account.name) { present, ledger in
                present.devices.filter { device in
                    let login: SignOnLedger.Login? = ledger?.login(of: device, in: present)
                    return endsAll || login?.person == person && logout.ends(session: login?.session)
                }
            }
            if let failure { throw failure }
        }
        try await region.update(SignOnIdentity.self, key: person) { $0?.note(logout) }
        return account?.name
    }

    /// Ends the logins of a slot that are too old. One account's failure does not spare the others.
    package func endOld(in slot: Slot, of directory: AccountDirectory) async throws {
        let values: [Address: [UInt8]] = try await directory.values(of: slot)
        var failure: (any Error)?
        for (address, value) in values {
            guard let name = address.user else { continue }
            do {
                let listed: SignOnLedger? = try SignOnLedger.decode(values[address.part(.signOnLedger)] ?? [])
                guard try await !oldDevices(of: Account(decoding: value), listed).isEmpty else { continue }
                try await endLogins(of: name, oldDevices)
            } catch {
                failure = error
            }
        }
        if let failure { throw failure }
    }

    private func oldDevices(of account: Account, _ ledger: SignOnLedger?) async throws -> [Account.Device] {
        let old: [Account.Device] = account.devices.filter {
            !$0.hasEndedLogin && isOld(ledger?.start(of: $0, in: account) ?? Int($0.addedAt.seconds))
        }
        if old.isEmpty || settings.isOnlyLogin || ledger?.governs(account) == true { return old }
        // Release 0.7 has made this account by a sign-on.
        if account.password.isUnset, try await ledgers.isConnected(account) { return old }
        return old.filter { ledger?.login(of: $0, in: account)?.person != nil }
    }

    private func endLogins(
        of name: UserName, _ select: (Account, SignOnLedger?) async throws -> [Account.Device]
    ) async throws {
        _ = try await access.accounts.registers.update(Address(name)) { stored in
            guard !stored.isEmpty else { return stored }
            var account: Account = try Account(decoding: stored)
            let selected: [Account.Device] = try await select(account, try await ledgers.ledger(of: name))
            guard account.isPerson, !selected.isEmpty else { return stored }
            for device in selected where !device.hasEndedLogin { _ = account.put(device.withEndedLogin()) }
            return account.encode()
        }
    }
}

/// In place of its token's hash, an ended login has 24 random bytes and 8 zeros. The random ones change the token's
/// mark, and the key of its links to files.
extension Account.Device {
    private static let endMark: [UInt8] = Array(repeating: 0, count: 8)

    /// Whether the device must log in again.
    package var hasEndedLogin: Bool { Array(secretHash.suffix(8)) == Self.endMark }

    fileprivate func withEndedLogin() -> Self {
        let random: [UInt8] = (0..<24).map { _ in UInt8.random(in: .min ... .max) }
        return Self(id: id, secretHash: random + Self.endMark, addedAt: addedAt)
    }
}
