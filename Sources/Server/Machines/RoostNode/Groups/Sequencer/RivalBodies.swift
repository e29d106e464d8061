import RoostCore
import RoostRing

/// Different bodies under one number of a sender's stream. A refused message stays with an owner that has taken it,
/// while its number is free. The other owners can then make the next message `sent`.
struct RivalBodies: Equatable, Sendable {
    /// The owners that hold each body, one bit each, by its hash.
    private var holders: [UInt64: UInt8]

    init(_ hash: UInt64, heldBy owners: UInt8) { holders = [hash: owners] }

    mutating func add(_ hash: UInt64, at place: Int) { holders[hash, default: 0] |= 1 << UInt8(place) }

    func isDecided(by owners: Owners) -> Bool { winners(among: owners) != 0 }

    /// Whether an owner holds the body that members get.
    func isWon(by owner: NodeID, of owners: Owners) -> Bool {
        owners.firstIndex(of: owner).map { winners(among: owners) & 1 << UInt8($0) != 0 } ?? false
    }

    private func winners(among owners: Owners) -> UInt8 {
        if let majority = holders.values.first(where: owners.isQuorum) { return majority }
        guard holders.values.reduce(0, |).nonzeroBitCount == owners.count else { return 0 }
        // No body can get a majority any more, and the stream must go on.
        return holders.values.max { ($0.nonzeroBitCount, $0) < ($1.nonzeroBitCount, $1) } ?? 0
    }
}
