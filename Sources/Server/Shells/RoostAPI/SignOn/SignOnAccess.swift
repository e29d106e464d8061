import Foundation
import RoostCore
import RoostRegisters
import RoostTransport

/// Reads and changes the tickets of people at the provider, and their ties to accounts.
struct SignOnAccess: Sendable {
    let settings: SignOn
    let accounts: AccountAccess

    private var registers: any RegisterService { accounts.registers }

    /// A person's record stays in the region of the first login.
    private func holder(of person: String) async throws(Denial) -> any RegisterService {
        try await registers.holder(of: SignOnIdentity.self, key: person)
    }

    func store(_ ticket: SignOnTicket, isFresh: Bool) async throws {
        let now = WallClock.seconds
        try await holder(of: ticket.person).update(SignOnIdentity.self, key: ticket.person) { identity in
            identity = identity ?? SignOnIdentity()
            identity?.add(ticket, isFresh: isFresh, now: now)
        }
    }

    /// Throws unless the ticket is valid. Returns the tie of its person, which may have ended.
    func tie(of ticket: SignOnTicket, mustBeFresh: Bool) async throws(Denial) -> SignOnIdentity.Tie? {
        guard let identity = try await holder(of: ticket.person).record(SignOnIdentity.self, key: ticket.person),
            identity.accepts(ticket, mustBeFresh: mustBeFresh, now: WallClock.seconds)
        else { throw .badTicket }
        return identity.tie
    }

    /// Throws unless the ticket is valid for this account.
    func check(_ ticket: SignOnTicket, for account: Account?, mustBeFresh: Bool) async throws(Denial) {
        let found = try await tie(of: ticket, mustBeFresh: mustBeFresh)
        guard let account, found?.holds(account) == true else { throw .badTicket }
    }

    func account(of person: SignOnPerson) async throws(Denial) -> Account? {
        try await account(of: holder(of: person.key).record(SignOnIdentity.self, key: person.key)?.tie)
    }

    func account(of tie: SignOnIdentity.Tie?) async throws(Denial) -> Account? {
        guard let tie, let name = UserName(tie.user), let account = try await accounts.account(named: name) else {
            return nil
        }
        return tie.holds(account) && account.isPerson ? account : nil
    }

    /// Of several requests that have read the same tie, only one can replace it.
    func replace(_ old: SignOnIdentity.Tie?, with new: SignOnIdentity.Tie?, of ticket: SignOnTicket) async throws {
        try await holder(of: ticket.person).update(SignOnIdentity.self, key: ticket.person) { identity in
            guard identity?.tie == old || identity?.tie == new else { throw Denial.changedMeanwhile }
            identity?.tie = new
        }
    }

    /// The creation of the tie's account has ended, with or without success.
    func release(_ tie: SignOnIdentity.Tie, of ticket: SignOnTicket) async throws {
        try await holder(of: ticket.person).update(SignOnIdentity.self, key: ticket.person) { identity in
            if identity?.tie == tie { identity?.tie?.heldUntil = 0 }
        }
    }

    func noteConnection(of name: UserName, salt: [UInt8]) async throws {
        try await registers.home(of: Address(name)).update(SignOnConnection.self, key: name.text) {
            $0 = SignOnConnection(salt: Data(salt))
        }
    }

    func isConnected(_ account: Account) async throws(Denial) -> Bool {
        let (name, salt): (String, Data) = (account.name.text, Data(account.password.salt))
        let home: any RegisterService = try await registers.home(of: Address(account.name))
        if try await home.record(SignOnConnection.self, key: name)?.salt == salt { return true }
        guard !registers.otherRegions.isEmpty,
            try await !home.perform(.read(Address(account.name).part(.home))).value().isEmpty
        else { return false }
        // The user has moved, and the record may be in a former home.
        for region in registers.everywhere
        where try await region.record(SignOnConnection.self, key: name)?.salt == salt { return true }
        return false
    }
}
