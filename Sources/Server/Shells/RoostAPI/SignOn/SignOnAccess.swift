import Foundation
import RoostCore
import RoostRegisters
import RoostTransport

/// Reads and changes the tickets of people at the provider, and their ties to accounts.
struct SignOnAccess: Sendable {
    let settings: SignOn
    let accounts: AccountAccess

    private var registers: any RegisterService { accounts.registers }
    var ledgers: SignOnLedgers { SignOnLedgers(accounts) }

    /// A person's record stays in the region of the first login.
    private func holder(of person: String) async throws(Denial) -> any RegisterService {
        try await registers.holder(of: SignOnIdentity.self, key: person)
    }

    func store(_ ticket: SignOnTicket, of person: SignOnPerson, isFresh: Bool) async throws {
        let (now, sealed): (Int, Data) = (WallClock.seconds, try ticket.seal(person))
        try await holder(of: ticket.person).update(SignOnIdentity.self, key: ticket.person) { identity in
            identity = identity ?? SignOnIdentity()
            identity?.add(ticket, session: person.session, sealedPerson: sealed, isFresh: isFresh, now: now)
        }
    }

    func identity(of person: String) async throws(Denial) -> SignOnIdentity {
        try await holder(of: person).record(SignOnIdentity.self, key: person) ?? SignOnIdentity()
    }

    /// Throws unless the ticket is valid.
    func visit(of ticket: SignOnTicket, mustBeFresh: Bool) async throws(Denial) -> SignOnVisit {
        try await identity(of: ticket.person).visit(of: ticket, mustBeFresh: mustBeFresh, now: WallClock.seconds)
    }

    /// Throws unless the ticket is valid for this account.
    func check(_ ticket: SignOnTicket, for account: Account?, mustBeFresh: Bool) async throws(Denial) {
        if mustBeFresh, settings.confirmsByPassword { throw .ticketConfirmsNothing }
        let found: SignOnVisit = try await visit(of: ticket, mustBeFresh: mustBeFresh)
        guard let account, found.tie?.holds(account) == true else { throw .badTicket }
    }

    /// The person's account, even if the tie no longer opens it.
    func account(of tie: SignOnIdentity.Tie?, person: String) async throws(Denial) -> Account? {
        try await ledgers.account(of: tie, at: SignOnIdentity.address(of: person))
    }

    /// The person's account with this name. Without one, it throws if the person has another, or is about to get one.
    /// First logins in two regions can leave a record in each.
    @discardableResult
    func ownAccount(of visit: SignOnVisit, named name: UserName) async throws(Denial) -> Account? {
        if visit.tie?.user == name.text, let own = try await account(of: visit.tie, person: visit.key) { return own }
        for region in registers.everywhere {
            guard let tie = try await region.record(SignOnIdentity.self, key: visit.key)?.tie, tie.user != name.text
            else { continue }
            if try await account(of: tie, person: visit.key) != nil { throw .alreadyConnected(to: tie.user) }
            if tie.heldUntil > WallClock.seconds { throw .changedMeanwhile }
        }
        return nil
    }

    /// Call it before a device changes the password. Where passwords admit nobody, a new one must not end the say of
    /// the provider.
    func keepSay(over account: Account, under password: PasswordRecord) async throws {
        guard settings.isOnlyLogin, try await ledgers.ledger(of: account.name) != nil else { return }
        try await ledgers.update(of: account) { ledger, present in
            guard present.password == account.password else { throw Denial.changedMeanwhile }
            ledger.keepSay(over: present, under: Data(password.salt))
        }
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

    /// Notes at the account that the provider has vouched for a person, whose tie has this salt.
    func note(_ visit: SignOnVisit, at account: Account, salt: Data) async throws {
        try await ledgers.update(of: account) { ledger, present in
            ledger.add(visit, to: account, salt: salt)
            guard ledger.people.contains(where: { $0.key == visit.key && $0.governs(present) }) else { return }
            ledger.confirmedAt = max(ledger.confirmedAt, visit.time)
        }
        guard salt == Data(account.password.salt) else { return }
        try await registers.home(of: Address(account.name)).update(SignOnConnection.self, key: account.name.text) {
            $0 = SignOnConnection(salt: salt)
        }
    }
}
