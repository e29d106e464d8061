import RoostCore

/// A region's part of a ``RingTable``. A node numbers its own slots first, and those of other regions behind them. So a
/// gateway treats all owners alike.
public struct RegionSlots: Equatable, Sendable {
    /// The region.
    public let region: Region
    /// The number of its first slot on this node; 0 for the node's own region.
    public let base: Int
    /// Its nodes; none for the node's own region, and while its ring is not known.
    public internal(set) var nodes: Set<NodeID> = []

    /// The backup that it comes from.
    public internal(set) var restoration: Restoration?

    /// The slot that an address has if it is at home in this region.
    public func slot(of address: Address) -> Slot { Slot(base + Int(region.slotCount.slot(of: address).index)) }

    /// Whether a slot is one of this region's.
    public func contains(_ slot: Slot) -> Bool { (base..<base + region.slotCount.value).contains(Int(slot.index)) }

    static func all(of record: EpochRecord) -> [RegionSlots] {
        var next: Int = record.slots.count
        return record.regions.map { region in
            guard region.id != record.clusterID else {
                return RegionSlots(region: region, base: 0, restoration: record.restoration)
            }
            defer { next += region.slotCount.value }
            return RegionSlots(region: region, base: next)
        }
    }
}

extension RingTable {
    /// Owns the slots of a region whose ring is not known. No link leads to it.
    public static let nobody: NodeID = NodeID(high: 0, low: 0)

    /// All regions, with this one and the retired ones; none if the cluster was never linked.
    public var regions: [Region] { regionSlots.map(\.region) }

    /// Whether the cluster was ever linked to another.
    public var hasRegions: Bool { !regionSlots.isEmpty }

    /// The regions that are not retired, in the order that all of them know.
    public var activeRegions: [ClusterID] { regionSlots.filter { !$0.region.isRetired }.map(\.region.id) }

    /// The nodes of other regions, sorted.
    public var foreignNodes: [NodeID] { regionSlots.flatMap(\.nodes).sorted() }

    /// The slots of the other region that a node belongs to.
    public func foreignSlots(of node: NodeID) -> RegionSlots? { regionSlots.first { $0.nodes.contains(node) } }

    /// A node's region. An unknown node counts as one of this region.
    public func region(ofNode node: NodeID) -> ClusterID { foreignSlots(of: node)?.region.id ?? clusterID }

    /// A slot's region.
    public func region(ofSlot slot: Slot) -> ClusterID {
        regionSlots.first { $0.contains(slot) }?.region.id ?? clusterID
    }

    /// The slot of an address in a region; `nil` if that is unknown or retired.
    public func slot(of address: Address, in region: ClusterID) -> Slot? {
        guard region != clusterID else { return slot(of: address) }
        return regionSlots.first { $0.region.id == region && !$0.region.isRetired }?.slot(of: address)
    }
}
