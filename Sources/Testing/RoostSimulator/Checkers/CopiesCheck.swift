import RoostCore
import RoostNode
import RoostRing

/// At the end the rings are at rest, all owners of a slot have equal copies, no other node has one, and records that
/// are not needed are off the disks.
package struct CopiesCheck {
    /// The share of dead records that the cleaner may leave in full segments.
    private static let deadPercentMax = 30

    private let nodes: NodeSet

    package init(nodes: NodeSet) { self.nodes = nodes }

    /// The first unfinished change of the ring; `nil` if there is none.
    package var unfinishedRing: String? { nodes.firstOfRegions(unfinishedRing(in:)) }

    private func unfinishedRing(in region: Int) -> String? {
        guard let ring = nodes.epochs[region].record else { return nil }
        if ring.members.contains(where: { nodes.isLost($0.id) }) {
            return "a node whose disk is lost is still a member"
        }
        if !ring.isAtRest { return "the ring of epoch \(ring.number) is not at rest" }
        for node in nodes where node.isUp && ring.members.contains(where: { $0.id == node.id }) {
            let counts = node.shard.counts
            if node.table?.epoch != ring.number {
                return "n\(node.index) uses epoch \(node.table?.epoch ?? 0) instead of \(ring.number)"
            }
            if counts.slotsArriving > 0 { return "n\(node.index) waits for \(counts.slotsArriving) slots" }
            if counts.slotsQuarantined > 0 {
                return "n\(node.index) keeps \(counts.slotsQuarantined) slots quarantined"
            }
            if counts.obsoleteSlots > 0 { return "n\(node.index) has \(counts.obsoleteSlots) obsolete slots" }
        }
        return nil
    }

    /// The first difference between copies; `nil` if there is none.
    package var unequalCopies: String? { nodes.firstOfRegions(unequalCopies(in:)) }

    private func unequalCopies(in region: Int) -> String? {
        guard let ring = nodes.epochs[region].ring, let slots = nodes.epochs[region].record?.slots else { return nil }
        let running = nodes.all(in: region).filter(\.isUp)
        for slot in slots.indices.map({ Slot($0) }) {
            let owners = ring.owners(of: slot)
            var first: (node: Int, digest: UInt64)?
            for node in running {
                guard owners.isCurrent(node.id) else {
                    guard node.holds(slot) else { continue }
                    return "n\(node.index) has data of slot \(slot), which it does not own"
                }
                let digest = node.digest(of: slot)
                guard let known = first else {
                    first = (node.index, digest)
                    continue
                }
                guard known.digest != digest else { continue }
                return "n\(known.node) and n\(node.index) have different copies of slot \(slot)"
            }
        }
        return nil
    }

    /// The first thing on a disk that should be gone; `nil` if there is none. By then the devices have stored all
    /// messages.
    var uncleanDisk: String? {
        // Those of non-members, and those behind a hostile client's gap, may wait. `ProgressCheck` allows no others.
        for node in nodes where node.isUp && node.shard.counts.pendingMessages == 0 {
            guard node.disk.cleaning == nil else { return "n\(node.index) has not emptied a segment" }
            let (messages, all) = node.disk.log.sealedBytes
            guard messages * 100 > all * Self.deadPercentMax else { continue }
            return "n\(node.index) keeps \(messages) bytes of stored messages in \(all) of full segments"
        }
        return nil
    }
}
