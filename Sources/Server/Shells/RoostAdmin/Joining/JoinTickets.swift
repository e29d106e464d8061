import Foundation
import RoostAPI
import RoostRegisters

/// The cluster's open join tokens, without their secrets.
struct JoinTickets: ClusterRecord {
    static let kind: StoredKind = .joins
    static let countMax = 128

    struct Ticket: Codable, Equatable, Sendable {
        let id: Data
        let expiresAtMs: UInt64
        /// The public key of the host that has used the token. That host may repeat its requests.
        var host: Data?
        var name: String?
    }

    var tickets: [Ticket] = []

    /// Returns false if the list is full.
    mutating func add(_ ticket: Ticket, now: UInt64) -> Bool {
        tickets.removeAll { $0.expiresAtMs <= now || $0.id == ticket.id }
        guard tickets.count < JoinTickets.countMax else { return false }
        tickets.append(ticket)
        return true
    }

    /// Binds a token to a host, and reserves its name.
    mutating func claim(_ id: Data, for request: JoinRequest, now: UInt64) throws(JoinRefusal) {
        let advice = "Make a new one on a member: roost join-token"
        guard let place = tickets.firstIndex(where: { $0.id == id }) else {
            throw JoinRefusal(description: "This token was used, was revoked or has expired. \(advice)")
        }
        guard now < tickets[place].expiresAtMs else {
            throw JoinRefusal(description: "This token has expired. \(advice)")
        }
        guard tickets[place].host ?? request.host == request.host else {
            throw JoinRefusal(description: "This token was used by another host. \(advice)")
        }
        for other in tickets where other.name == request.name && other.host != request.host && now < other.expiresAtMs {
            throw JoinRefusal(description: "Another host is joining as \(request.name). Choose a name with --name.")
        }
        tickets[place].host = request.host
        tickets[place].name = request.name
    }
}
