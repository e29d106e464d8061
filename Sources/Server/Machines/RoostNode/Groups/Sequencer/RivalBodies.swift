import RoostRing

/// Different bodies under one number of a sender's stream. A refused message stays with an owner that has taken it,
/// while its number is free. The other owners can then make the next message `sent`.
struct RivalBodies: Equatable, Sendable {
    /// The owners that hold each body, one bit each, by its hash.
    private var holders: [UInt64: UInt8]

    init(_ hash: UInt64, heldBy owners: UInt8) { holders = [hash: owners] }

    mutating func add(_ hash: UInt64, at place: Int) { holders[hash, default: 0] |= 1 << UInt8(place) }

    /// The hash of the body that members get; `nil` while a silent owner may decide that.
    func winner(among owners: Owners) -> UInt64? {
        if let majority = holders.first(where: { owners.isQuorum($0.value) }) { return majority.key }
        guard holders.values.reduce(0, |).nonzeroBitCount == owners.count else { return nil }
        // No body can get a quorum any more. Before a move, the current owners alone could make one `sent`.
        let current: UInt8 = 1 << UInt8(owners.currentCount) - 1
        func rank(_ places: UInt8) -> (Int, UInt8) { ((places & current).nonzeroBitCount, places) }
        return holders.max { rank($0.value) < rank($1.value) }?.key
    }
}
