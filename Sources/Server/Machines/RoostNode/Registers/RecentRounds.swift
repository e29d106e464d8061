import RoostConsensus
import RoostCore
import RoostServerCore

/// The rounds of registers that a gateway has just read or written. A change that starts above the round saves a
/// refused attempt. They are only hints: a missing or outdated one costs that attempt.
struct RecentRounds: Sendable {
    /// A change follows its read within milliseconds, so a full table can simply start again.
    private static let registersMax = 1024

    private var rounds: [Address: UInt64] = [:]
    /// The latest changes of groups' sequences, and the versions of their slots. The next change skips phase one.
    private var decisions: [Address: (value: DecidedValue, version: SlotVersion)] = [:]

    /// Notes a ballot that a quorum has promised or accepted.
    mutating func note(_ ballot: Ballot, of key: Address) {
        if rounds.count >= RecentRounds.registersMax { rounds.removeAll(keepingCapacity: true) }
        rounds[key] = ballot.round
    }

    /// Removes and returns a register's round; 0 if it is not known.
    mutating func take(of key: Address) -> UInt64 {
        rounds.removeValue(forKey: key) ?? 0
    }

    /// Notes the result of a change.
    mutating func note(_ value: DecidedValue, of key: Address, version: SlotVersion) {
        if decisions.count >= RecentRounds.registersMax { decisions.removeAll(keepingCapacity: true) }
        decisions[key] = (value, version)
    }

    /// Removes a register's latest result, and returns it if the owners are still the same.
    mutating func takeDecision(of key: Address, version: SlotVersion) -> DecidedValue? {
        decisions.removeValue(forKey: key).flatMap { $0.version == version ? $0.value : nil }
    }
}
