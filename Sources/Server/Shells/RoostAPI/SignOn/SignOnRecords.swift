import Foundation
import RoostCore
import RoostRegisters

/// What the cluster knows about a person at the provider, under `SignOnPerson.key`.
struct SignOnIdentity: ClusterRecord {
    static let kind: StoredKind = .signOn
    private static let ticketsMax = 8
    private static let ticketSeconds = 600

    /// Names an account together with the salt of its password. So the tie ends when the name gets a new holder, and
    /// when the password is changed or reset: a thief who has connected a login of their own is locked out.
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
    }

    var tie: Tie?
    var tickets: [Ticket] = []

    mutating func add(_ ticket: SignOnTicket, isFresh: Bool, now: Int) {
        let others: [Ticket] = tickets.filter { $0.endsAt > now && $0.hash != ticket.hash }
        tickets = others.suffix(Self.ticketsMax - 1)
        tickets.append(Ticket(hash: ticket.hash, isFresh: isFresh, endsAt: now + Self.ticketSeconds))
    }

    func accepts(_ ticket: SignOnTicket, mustBeFresh: Bool, now: Int) -> Bool {
        tickets.contains { $0.hash == ticket.hash && $0.endsAt > now && ($0.isFresh || !mustBeFresh) }
    }
}

/// Says under a user's name that a login is tied to the account with this salt. It grants nothing.
struct SignOnConnection: ClusterRecord {
    static let kind: StoredKind = .signOnUser

    let salt: Data
}
