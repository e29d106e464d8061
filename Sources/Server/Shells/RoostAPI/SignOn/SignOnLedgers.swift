import Foundation
import RoostCore
import RoostRegisters
import RoostTransport

/// Reads and changes whose accounts are. It needs no provider.
package struct SignOnLedgers: Sendable {
    private let accounts: AccountAccess

    package init(_ accounts: AccountAccess) { self.accounts = accounts }

    private var registers: any RegisterService { accounts.registers }

    func ledger(of name: UserName) async throws(Denial) -> SignOnLedger? {
        try await ledger(in: try await registers.perform(.read(Address(name).part(.signOnLedger))).value(), of: name)
    }

    private func ledger(in stored: [UInt8], of name: UserName) async throws(Denial) -> SignOnLedger? {
        guard let ledger = try SignOnLedger.decode(stored) else { return nil }
        let released: WallTime = try await accounts.releaseTime(of: name) ?? 0
        return released <= ledger.sinceMs ? ledger : nil
    }

    /// `edit` also gets the present account. That is read after the ledger, so it has every token that is noted.
    func update(of account: Account, _ edit: (inout SignOnLedger, Account) throws -> Void) async throws {
        let name: UserName = account.name
        let encoder: JSONEncoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        _ = try await registers.update(Address(name).part(.signOnLedger)) { stored in
            guard let present = try await accounts.account(named: name), present.isPerson else { return stored }
            var next: SignOnLedger
            if let found = try await ledger(in: stored, of: name) {
                next = found
            } else {
                next = SignOnLedger(sinceMs: max(WallClock.now, try await accounts.releaseTime(of: name) ?? 0))
            }
            try edit(&next, present)
            return Array(try encoder.encode(next))
        }
    }

    /// The people of an account; `nil` for none.
    package func holders(of account: Account) async throws(Denial) -> [SignOnHolder]? {
        guard account.isPerson else { return nil }
        let found: [SignOnHolder] = try await ledger(of: account.name)?.holders(of: account) ?? []
        return found.isEmpty ? nil : found
    }

    /// The same from a listed value. The present salt shows that it is no former holder's, which saves two reads.
    func holders(of account: Account, listed: [UInt8]) async throws(Denial) -> [SignOnHolder]? {
        // A damaged value must not end the whole list. `roost user show` fails on it.
        guard account.isPerson, case .success(let ledger?) = Result(catching: { try SignOnLedger.decode(listed) })
        else { return nil }
        let found: [SignOnHolder] = ledger.holders(of: account)
        if found.contains(where: \.isConnected) { return found }
        return try await holders(of: account)
    }

    /// The account of the person whose record is at `address`, even if a new password has ended the tie.
    func account(of tie: SignOnIdentity.Tie?, at address: Address) async throws(Denial) -> Account? {
        guard let tie, let name = UserName(tie.user), let account = try await accounts.account(named: name),
            account.isPerson
        else { return nil }
        if tie.holds(account) { return account }
        if let people = try await ledger(of: name)?.people, !people.isEmpty {
            return people.contains { SignOnIdentity.address(of: $0.key) == address } ? account : nil
        }
        // A tie of release 0.7. It may also be that of a refused sign-up, or of the name's former holder.
        guard try await accounts.releaseTime(of: name) == nil, try await wasConnected(name, salt: tie.salt) else {
            return nil
        }
        return account
    }

    func isConnected(_ account: Account) async throws(Denial) -> Bool {
        try await wasConnected(account.name, salt: Data(account.password.salt))
    }

    private func wasConnected(_ name: UserName, salt: Data) async throws(Denial) -> Bool {
        let home: any RegisterService = try await registers.home(of: Address(name))
        if try await home.record(SignOnConnection.self, key: name.text)?.salt == salt { return true }
        guard !registers.otherRegions.isEmpty, try await !home.perform(.read(Address(name).part(.home))).value().isEmpty
        else { return false }
        // The user has moved, and the record may be in a former home.
        for region in registers.everywhere
        where try await region.record(SignOnConnection.self, key: name.text)?.salt == salt { return true }
        return false
    }
}
