import DequeModule
import RoostCore
import RoostRegisters

/// Lets a gateway run one round at a time on a register. Rounds side by side refuse each other's ballots, and sixteen
/// of them pause for seconds.
///
/// A change waits until its deadline at most, so the queue holds no more than the rounds would.
struct RoundQueue: Sendable {
    /// A round that has not begun.
    struct Turn: Sendable {
        let change: StoredChange
        /// Reads share a round. It begins after all of them, so its value is recent enough for each.
        var callers: [RegisterCaller]
        let deadline: Instant

        fileprivate var isRead: Bool { if case .keep = change { true } else { false } }
    }

    /// A register. One in a given region has its own line: a round may wait for a search, which reads that.
    struct Key: Hashable, Sendable {
        let address: Address
        let region: ClusterID?
    }

    /// Has an entry for each register with a round in progress.
    private var waiting: [Key: Deque<Turn>] = [:]

    /// Returns whether the round may begin now. Otherwise ``next(of:)`` returns it later.
    mutating func enter(_ turn: Turn, of key: Key) -> Bool {
        guard let index = waiting.index(forKey: key) else {
            waiting[key] = []
            return true
        }
        if turn.isRead, let place = waiting.values[index].firstIndex(where: \.isRead) {
            waiting.values[index][place].callers += turn.callers
        } else {
            waiting.values[index].append(turn)
        }
        return false
    }

    /// Ends a register's round. Returns the one that begins in its place.
    mutating func next(of key: Key) -> Turn? {
        if let turn = waiting[key]?.popFirst() { return turn }
        waiting[key] = nil
        return nil
    }
}
