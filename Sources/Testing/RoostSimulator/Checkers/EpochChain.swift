import RoostCore
import RoostRing

/// I5 and I6: the rings that nodes have adopted form one chain, and each has the right shape.
package struct EpochChain: Sendable {
    private var records: [Epoch: EpochRecord] = [:]
    /// The highest epoch that each node ever adopted.
    private var adopted: [NodeID: Epoch] = [:]
    /// The current ring: the highest that any node adopted.
    private(set) var ring: RingTable?
    /// The record of the current ring.
    var record: EpochRecord? { ring.flatMap { records[$0.epoch] } }

    var wasDivided: Bool { records.values.contains(where: \.hasIslands) }

    /// The record of an epoch; `nil` if no node has adopted it.
    func record(of epoch: Epoch) -> EpochRecord? { records[epoch] }

    /// Notes that a node has adopted a ring, and returns what is wrong with that.
    package mutating func adopt(_ new: EpochRecord, _ table: RingTable, by node: NodeID, index: Int) -> [Violation] {
        var faults: [String] = []
        if let before = adopted.updateValue(new.number, forKey: node), new.number < before {
            faults.append("n\(index) falls from epoch \(before) to \(new.number)")
        }
        var shape: String?
        if let known = records[new.number] {
            if known != new { faults.append("n\(index) adopts another record of epoch \(new.number)") }
        } else {
            records[new.number] = new
            if new.number > ring?.epoch ?? 0 { ring = table }
            let (previous, next) = (records[new.number.previous], records[new.number.next])
            for case (let earlier?, let later?) in [(previous, new), (new, next)] where !later.follows(earlier) {
                faults.append("epoch \(later.number) does not follow from epoch \(earlier.number)")
            }
            shape = EpochChain.wrongShape(of: new)
        }
        let violations = faults.map { Violation(rule: .epochChain, text: $0) }
        return shape.map { violations + [Violation(rule: .ring, text: $0)] } ?? violations
    }

    /// Owners are distinct members. While nothing moves, each slot has all of its owners and the shares differ by at
    /// most one.
    private static func wrongShape(of ring: EpochRecord) -> String? {
        let steady = ring.isAtRest
        let wanted = Placement.replicaCount(members: ring.members.count)
        var shares = [Int](repeating: 0, count: ring.members.count)
        for (slot, entry) in ring.slots.enumerated() {
            guard Set(entry.owners).count == entry.owners.count, !entry.owners.isEmpty else {
                return "epoch \(ring.number): slot \(slot) has the owners \(entry.owners)"
            }
            if steady, entry.owners.count != wanted {
                return "epoch \(ring.number): slot \(slot) has \(entry.owners.count) of \(wanted) owners"
            }
            for owner in entry.owners { shares[Int(owner)] += 1 }
        }
        guard steady else { return nil }
        for island in ring.islands.groups {
            let inside: [Bool] = ring.members.map(island.contains)
            if let slot = ring.slots.firstIndex(where: { Set($0.owners.map { inside[Int($0)] }).count > 1 }) {
                return "epoch \(ring.number): slot \(slot) is in two islands"
            }
            // The shares of two zones may have to differ; those within a zone must not.
            for zone in Set(island.map(\.zone)).sorted() {
                let own = shares.indices.filter { inside[$0] && ring.members[$0].zone == zone }.map { shares[$0] }
                guard let most = own.max(), let least = own.min(), most - least > 1 else { continue }
                return "epoch \(ring.number): shares from \(least) to \(most) in zone \(zone)"
            }
        }
        return nil
    }
}
