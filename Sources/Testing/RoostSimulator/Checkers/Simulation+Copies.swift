import RoostCore
import RoostLog
import RoostNode
import RoostRing

/// At the end all owners of a slot have equal copies, no other node has one, and records that are not needed are off
/// the disks.
extension Simulation {
    /// The share of dead records that the cleaner may leave in full segments.
    private static let deadPercentMax = 30

    /// The first difference between copies; `nil` if there is none.
    var unequalCopies: String? { firstOfRegions(unequalCopies(in:)) }

    private func unequalCopies(in region: Int) -> String? {
        guard let ring = epochs[region].ring, let slots = epochs[region].record?.slots else { return nil }
        let running = nodes(in: region).filter(\.isUp)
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
        // Messages that non-members write to a group are neither sent nor dropped.
        for node in nodes where node.isUp && node.shard.counts.strayMessages == 0 {
            guard node.disk.cleaning == nil else { return "n\(node.index) has not emptied a segment" }
            let (messages, all) = node.disk.log.sealedBytes
            guard messages * 100 > all * Simulation.deadPercentMax else { continue }
            return "n\(node.index) keeps \(messages) bytes of stored messages in \(all) of full segments"
        }
        return nil
    }
}
