import Foundation
import RoostCore
import RoostRegisters

/// An invitation to create accounts. Its key is the id of its ``LinkSecret``.
package struct Invitation: ClusterRecord {
    package static let kind: StoredKind = .invitation
    /// A claim takes 26 bytes, and all must fit a register.
    static let usesMax = 1000
    private static let claimsMax = 2 * usesMax

    /// A group to join, and the hash of the group's own link. Members give keys to a newcomer only while that is open.
    struct Door: Codable, Equatable, Sendable {
        let group: String
        let name: String
        let linkHash: Data
    }

    /// One request's hold on a place. Requests for the same name share a place, because only one of them can succeed.
    struct Claim: RawRepresentable, Codable, Equatable, Sendable {
        let rawValue: String

        var place: Substring { rawValue.prefix { $0 != "." } }
    }

    let secretHash: Data
    /// Keeps the invited from searching for two names with the same place.
    let salt: Data
    /// The user who made it; `nil` for an operator.
    let inviter: String?
    /// The name that an operator has chosen for the greeting.
    let from: String?
    let uses: Int
    let expiresAtMs: UInt64
    let doors: [Door]
    /// It gives accounts only while one of its doors is open.
    package let endsWithLinks: Bool?
    var claims: [Claim] = []

    var used: Int { Set(claims.map(\.place)).count }

    /// A claim for a name. A name that was given out again needs a new place.
    func claim(for name: UserName, releasedAt: WallTime?, attempt: [UInt8]) -> Claim {
        let holder = "\(name)/\(releasedAt?.milliseconds ?? 0)"
        let place: String = Base64URL.encode(SHA256.hash(Array(salt) + Array(holder.utf8)).prefix(8))
        return Claim(rawValue: "\(place).\(Base64URL.encode(attempt))")
    }

    func hasRoom(for claim: Claim) -> Bool {
        claims.count < Invitation.claimsMax && (used < uses || claims.contains { $0.place == claim.place })
    }

    /// Adds the claims for which there is room. A repetition changes nothing.
    mutating func grant(_ wanted: [Claim]) {
        var places = Set(claims.map(\.place))
        for claim in wanted where claims.count < Invitation.claimsMax && !claims.contains(claim) {
            guard places.count < uses || places.contains(claim.place) else { continue }
            places.insert(claim.place)
            claims.append(claim)
        }
    }
}
