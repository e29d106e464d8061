import Foundation
import RoostCore
import RoostRegisters
import RoostTransport

/// Reads and changes the tickets of people at the provider or the app, and their ties to accounts.
struct SignOnAccess: Sendable {
    /// Longer than the creation of an account can take.
    private static let creationSeconds: Int = 60

    /// `nil` on a node that has only an app.
    let settings: SignOn?
    let accounts: AccountAccess
    var hasApp: Bool = false

    private var registers: any RegisterService { accounts.registers }
    var ledgers: SignOnLedgers { SignOnLedgers(accounts) }

    var isOnlyLogin: Bool { settings?.isOnlyLogin == true }

    /// The ticket in a text, if this node takes those of its source.
    func ticket(in text: String) -> SignOnTicket? {
        SignOnTicket(text).flatMap { ($0.source == .app ? hasApp : settings != nil) ? $0 : nil }
    }

    /// Whether a ticket may stand for the current password. An app says in each token whether it has asked again.
    func mayConfirm(_ ticket: SignOnTicket) -> Bool { ticket.source == .app || settings?.confirmsByPassword != true }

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
        if mustBeFresh, !mayConfirm(ticket) { throw .ticketConfirmsNothing }
        let found: SignOnVisit = try await visit(of: ticket, mustBeFresh: mustBeFresh)
        guard let account, found.tie?.holds(account) == true else { throw .badTicket(of: ticket.source) }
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
        guard isOnlyLogin, try await ledgers.ledger(of: account.name) != nil else { return }
        try await ledgers.update(of: account) { ledger, present in
            guard present.password == account.password else { throw Denial.changedMeanwhile }
            ledger.keepSay(over: present, under: Data(password.salt))
        }
    }

    /// Of several requests that have read the same tie, only one can replace it.
    func replace(_ old: SignOnIdentity.Tie?, with new: SignOnIdentity.Tie?, of person: String) async throws {
        try await holder(of: person).update(SignOnIdentity.self, key: person) { identity in
            guard identity?.tie == old || identity?.tie == new else { throw Denial.changedMeanwhile }
            identity = identity ?? SignOnIdentity()
            identity?.tie = new
        }
    }

    /// Removes a record whose tie has no account. It would hide the person's record in another region.
    func forget(_ tie: SignOnIdentity.Tie?, of person: String) async throws {
        guard try await account(of: tie, person: person) == nil else { return }
        try await holder(of: person).update(SignOnIdentity.self, key: person) { if $0?.tie == tie { $0 = nil } }
    }

    /// Gives a person a new account, which `create` stores. The tie is stored first: a crash must not leave an account
    /// that nobody can enter.
    func found<Value>(
        _ name: UserName, for visit: SignOnVisit, random: any PasswordService,
        _ create: (Account, SignOnIdentity.Tie) async throws -> Value
    ) async throws -> Value {
        // A repeated request keeps the salt, because its first try may still succeed.
        var salt: Data = Data(random.randomBytes(16))
        if let old = visit.tie, old.user == name.text, old.heldUntil > 0 { salt = old.salt }
        let tie = SignOnIdentity.Tie(user: name.text, salt: salt, heldUntil: WallClock.seconds + Self.creationSeconds)
        try await replace(visit.tie, with: tie, of: visit.key)
        let account: Account = Account(name: name, password: .unset(salt: Array(salt)))
        do {
            // Again, because another region may have stored a tie meanwhile.
            try await ownAccount(of: visit, named: name)
            let result: Value = try await create(account, tie)
            try await complete(tie, of: visit, with: account)
            return result
        } catch let error as Denial where error.isDueToRequest {
            try await release(tie, of: visit.key)
            throw error
        }
    }

    /// The steps after a tie's account was stored.
    func complete(_ tie: SignOnIdentity.Tie, of visit: SignOnVisit, with account: Account) async throws {
        try await note(visit, at: account, salt: tie.salt)
        try await release(tie, of: visit.key)
    }

    /// The creation of the tie's account has ended, with or without success.
    private func release(_ tie: SignOnIdentity.Tie, of person: String) async throws {
        try await holder(of: person).update(SignOnIdentity.self, key: person) { identity in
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
        guard visit.source == .provider, salt == Data(account.password.salt) else { return }
        try await registers.home(of: Address(account.name)).update(SignOnConnection.self, key: account.name.text) {
            $0 = SignOnConnection(salt: salt)
        }
    }
}
