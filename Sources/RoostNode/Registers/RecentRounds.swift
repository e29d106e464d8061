import RoostConsensus
import RoostCore

/// The rounds of registers that a gateway has just read or written. A change that starts above the round saves a
/// refused attempt. They are only hints: a missing or outdated one costs that attempt.
struct RecentRounds: Sendable {
    /// A change follows its read within milliseconds, so a full table can simply start again.
    private static let registersMax = 1024

    private var rounds: [Address: UInt64] = [:]

    /// Notes a ballot that a quorum has promised or accepted.
    mutating func note(_ ballot: Ballot, of key: Address) {
        if rounds.count >= RecentRounds.registersMax { rounds.removeAll(keepingCapacity: true) }
        rounds[key] = ballot.round
    }

    /// Removes and returns a register's round; 0 if it is not known.
    mutating func take(of key: Address) -> UInt64 {
        rounds.removeValue(forKey: key) ?? 0
    }
}
