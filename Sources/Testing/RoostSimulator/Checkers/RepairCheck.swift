import RoostCore
import RoostRing

/// What damage has taken from each disk, and a repair must bring back to that same disk.
struct RepairCheck: Sendable {
    /// A register or mark that has become unreadable.
    struct Debt: Sendable {
        /// What the node knows without the damaged bytes, as long as it has their heads.
        var known: DiskFacts.Level
        /// How much of the former level another owner had.
        let shared: DiskFacts.Level
    }

    private var messages: [Int: [DiskIndex.Message]] = [:]
    private var debts: [Int: [DiskFacts.Name: Debt]] = [:]

    mutating func owe(_ message: DiskIndex.Message, on node: Int) { messages[node, default: []].append(message) }

    mutating func owe(_ name: DiskFacts.Name, _ debt: Debt, on node: Int) { debts[node, default: [:]][name] = debt }

    /// From now on the node depends on the other owners for what it owes.
    mutating func headsLost(on node: Int) {
        debts[node] = debts[node]?.mapValues { Debt(known: DiskFacts.Level(), shared: $0.shared) }
    }

    /// A node owes nothing for slots that it does not own.
    mutating func adopted(_ ring: RingTable, by id: NodeID, on node: Int) {
        func owns(_ address: Address) -> Bool { ring.owners(of: ring.slot(of: address)).isCurrent(id) }
        messages[node]?.removeAll { !owns($0.recipient) }
        debts[node] = debts[node]?.filter { owns($0.key.whole) }
    }

    /// The messages that a node must have again when it calls their slots restored.
    func owedMessages(on node: Int) -> [DiskIndex.Message] { messages[node] ?? [] }

    /// The last unreadable bytes have left a disk.
    /// - Parameters:
    ///   - node: the disk's node.
    ///   - facts: what the disk has now.
    ///   - areOthersWhole: whether the other owners have kept their copies meanwhile.
    /// - Returns: what has not come back.
    mutating func settle(on node: Int, with facts: DiskFacts, areOthersWhole: Bool) -> String? {
        messages[node] = nil
        let open: [String] = (debts.removeValue(forKey: node) ?? [:]).compactMap { name, debt in
            let owed: DiskFacts.Level = areOthersWhole ? max(debt.known, debt.shared) : debt.known
            return facts[name] < owed ? "\(name) at \(facts[name]) instead of \(owed)" : nil
        }
        return open.min()
    }
}
