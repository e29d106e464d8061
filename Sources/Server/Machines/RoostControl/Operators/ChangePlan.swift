import RoostCore
import RoostRing

/// A preview of a ring change, before the operator confirms it.
public struct ChangePlan: Equatable, Sendable {
    /// The number of slots that a member holds copies of.
    public struct Share: Equatable, Sendable {
        /// The member's name.
        public var name: String
        /// The current number.
        public var before: Int
        /// The number after all moves.
        public var after: Int
    }

    /// A risk that the operator should know before confirming.
    public enum Warning: Equatable, Sendable {
        /// Two owners of this many slots would be in the same zone, although there are several zones.
        case sharedZone(slots: Int)
        /// Islands would lack members or zones, so only this many would be left.
        case fewerIslands(Int)
        /// Slots would have only this many copies, fewer than three.
        case fewCopies(Int)
        /// This many slots have no majority without these dead members. They cannot move until the loss is accepted.
        case noMajority(slots: Int, dead: [String])
        /// The loss of these members' disks is accepted. This many slots continue with less than a majority of their
        /// owners, and `empty` of them with none.
        case lossAccepted(slots: Int, empty: Int, lost: [String])
        /// A majority of the voters is lost with these members. The remaining nodes, `deciders`, decide alone.
        case rescue(lost: [String], deciders: [String])
    }

    /// The epoch of the ring before the change.
    public var epoch: Epoch
    /// All members that have slots before or after the change, by name.
    public var shares: [Share]
    /// Number of copies that are created or removed.
    public var replicasToMove: Int
    /// The risks of the change.
    public var warnings: [Warning]

    /// Plans a change of a ring. Computes the placement of all slots, which takes milliseconds or tens of them.
    /// - Parameters:
    ///   - change: the requested change.
    ///   - record: the current ring.
    ///   - dead: the members that do not answer.
    /// - Throws: `RingChangeError` for a change that cannot be made.
    public init(_ change: RingChange, of record: EpochRecord, dead: [NodeID]) throws(RingChangeError) {
        let next = try record.changed(change)
        let target = next.target
        epoch = record.number
        replicasToMove = next.movesLeft
        var before: [NodeID: Int] = [:]
        for entry in record.slots {
            for owner in entry.owners { before[record.members[Int(owner)].id, default: 0] += 1 }
        }
        var after: [NodeID: Int] = [:]
        for owners in target { for owner in owners { after[owner, default: 0] += 1 } }
        let members = next.members + record.members.filter { old in !next.members.contains { $0.id == old.id } }
        shares = members.map { Share(name: $0.name, before: before[$0.id] ?? 0, after: after[$0.id] ?? 0) }
            .sorted { $0.name < $1.name }
        warnings = []
        let crowded = ChangePlan.slotsInOneZone(target, of: next)
        if crowded > 0 { warnings.append(.sharedZone(slots: crowded)) }
        let islands: Int = next.islands.groups.count
        if islands < record.islands.groups.count, change != .islands(islands) {
            warnings.append(.fewerIslands(islands))
        }
        let copies = target.map(\.count).min() ?? 0
        if copies < Owners.countMax { warnings.append(.fewCopies(copies)) }
        if !change.lost.isEmpty { warnings += ChangePlan.warnings(of: change.lost, in: record) }
        let stuck = next.slotsWithoutMajority(dead)
        if !stuck.isEmpty {
            warnings.append(.noMajority(slots: stuck.slots, dead: ChangePlan.names(of: stuck.dead, in: record)))
        }
    }

    private static func names(of nodes: [NodeID], in record: EpochRecord) -> [String] {
        nodes.map { node in record.members.first { $0.id == node }?.name ?? node.description }.sorted()
    }

    private static func warnings(of lost: [NodeID], in record: EpochRecord) -> [Warning] {
        let names = names(of: lost, in: record)
        let stuck = record.slotsWithoutMajority(lost)
        let empty = record.slots.count { entry in entry.owners.allSatisfy { lost.contains(record.members[Int($0)].id) }
        }
        var warnings: [Warning] = []
        if !stuck.isEmpty { warnings.append(.lossAccepted(slots: stuck.slots, empty: empty, lost: names)) }
        if record.needsRescue(without: lost) {
            let deciders = ChangePlan.names(of: record.rescuers(without: lost), in: record)
            warnings.append(.rescue(lost: names, deciders: deciders))
        }
        return warnings
    }

    private static func slotsInOneZone(_ target: [[NodeID]], of record: EpochRecord) -> Int {
        var zones: [NodeID: String] = [:]
        for member in record.members where member.standing != .leaving { zones[member.id] = member.zone }
        guard Set(zones.values).count > 1 else { return 0 }
        return target.count { owners in Set(owners.compactMap { zones[$0] }).count < owners.count }
    }
}

extension EpochRecord {
    /// The number of slots without a majority of their current owners if these nodes are dead, and the dead nodes that
    /// matter for them.
    fileprivate func slotsWithoutMajority(_ dead: [NodeID]) -> (slots: Int, dead: [NodeID], isEmpty: Bool) {
        var slots = 0
        var missing: Set<NodeID> = []
        for entry in self.slots {
            let owners = entry.owners.map { members[Int($0)].id }
            let away = owners.filter(dead.contains)
            guard (owners.count - away.count) * 2 <= owners.count else { continue }
            slots += 1
            missing.formUnion(away)
        }
        return (slots, missing.sorted(), slots == 0)
    }
}
