import Foundation
import RoostCore
import RoostRegisters

/// What the cluster knows about a person at the provider, under `SignOnPerson.key`.
package struct SignOnIdentity: ClusterRecord {
    package static let kind: StoredKind = .signOn
    private static let ticketsMax = 8
    private static let ticketSeconds = 600

    /// Names an account together with the salt of its password. So the tie ends when the name gets a new holder, and
    /// when the password is changed or reset: a thief who has connected a login of their own is locked out. An
    /// ended tie still keeps the person from a second account: see `SignOnLedgers.account(of:at:)`.
    struct Tie: Codable, Equatable, Sendable {
        let user: String
        let salt: Data
        /// Until this second the account may still be in the making, so no other tie replaces this one.
        var heldUntil: Int

        func holds(_ account: Account) -> Bool {
            account.name.text == user && account.state != .deleted && Data(account.password.salt) == salt
        }
    }

    struct Ticket: Codable, Equatable, Sendable {
        let hash: Data
        let isFresh: Bool
        /// Seconds since 1970.
        let endsAt: Int
        let session: String?
        let sealedPerson: Data?
    }

    var tie: Tie?
    var tickets: [Ticket] = []
    /// The ids of the last logouts. A copy of their tokens ends no later login.
    var logouts: [String]?

    mutating func add(_ ticket: SignOnTicket, session: String?, sealedPerson: Data, isFresh: Bool, now: Int) {
        let others: [Ticket] = tickets.filter { $0.endsAt > now && $0.hash != ticket.hash }
        tickets = others.suffix(Self.ticketsMax - 1)
        tickets.append(
            Ticket(
                hash: ticket.hash, isFresh: isFresh, endsAt: now + Self.ticketSeconds, session: session,
                sealedPerson: sealedPerson))
    }

    func visit(of ticket: SignOnTicket, mustBeFresh: Bool, now: Int) throws(Denial) -> SignOnVisit {
        guard let found = tickets.first(where: { $0.hash == ticket.hash }), found.endsAt > now,
            found.isFresh || !mustBeFresh
        else { throw .badTicket(of: ticket.source) }
        return SignOnVisit(
            key: ticket.person, person: try ticket.open(found.sealedPerson), time: found.endsAt - Self.ticketSeconds,
            tie: tie, source: ticket.source)
    }

    mutating func note(_ logout: SignOnLogout) {
        logouts = Array((logouts ?? []).filter { $0 != logout.id }.suffix(15)) + [logout.id]
    }
}

/// Says under a user's name that a login is tied to the account with this salt. It grants nothing.
struct SignOnConnection: ClusterRecord {
    static let kind: StoredKind = .signOnUser

    let salt: Data
}
