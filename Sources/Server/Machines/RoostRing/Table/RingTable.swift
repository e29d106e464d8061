import RoostCore

/// The owners and version of each slot, as decided and not computed by a formula. A lookup is one array access.
public struct RingTable: Equatable, Sendable {
    /// The epoch that decided this table.
    public let epoch: Epoch
    /// The most bytes per second that a node receives as copies from other nodes; 0 for no limit.
    public let bytesPerSecondMax: UInt64
    /// All members, including joining and leaving ones.
    public let members: [Member]
    /// The number of slots.
    public let slotCount: SlotCount
    /// The version of the formats that the cluster writes.
    public let clusterVersion: ClusterVersion
    /// The latest time that the cluster has lost; `nil` if there is none.
    public let restoration: Restoration?
    /// The cluster, which is also its region.
    public let clusterID: ClusterID
    /// Where the slots of each region are, once the table is ``extended(by:)`` them.
    public private(set) var regionSlots: [RegionSlots]
    private var owned: [Owners]
    private var versions: [SlotVersion]
    private var lossVersions: [SlotVersion]

    /// Extracts the table from a record.
    public init(_ record: EpochRecord) {
        func nodes(_ places: [UInt16]) -> [NodeID] { places.map { record.members[Int($0)].id } }
        epoch = record.number
        clusterID = record.clusterID
        regionSlots = RegionSlots.all(of: record)
        clusterVersion = record.clusterVersion
        restoration = record.restoration
        members = record.members
        slotCount = record.slotCount
        bytesPerSecondMax = record.handoff.bytesPerSecondMax
        owned = record.slots.map { Owners(nodes($0.owners), next: nodes($0.next)) }
        versions = record.slots.map(\.version)
        lossVersions = record.slots.map(\.lossVersion)
    }

    /// Whether the ring can tell of a ``Rewind``.
    public var canRewind: Bool { Rewind.isPossible(in: clusterVersion, after: restoration) }

    /// The restoration, if it comes from a ``Rewind``.
    public var rewind: Restoration? { restoration?.isRewind == true ? restoration : nil }

    /// Whether this region or another one has a ``rewind``.
    public var knowsRewind: Bool { rewind != nil || regionSlots.contains { $0.restoration?.isRewind == true } }

    /// This table, followed by the slots of the other regions. ``nobody`` owns those of a region without a ring.
    public func extended(by rings: [ClusterID: RingTable]) -> RingTable {
        var table: RingTable = self
        for (index, region) in regions.enumerated() where region.id != clusterID {
            let count: Int = region.slotCount.value
            let ring: RingTable? = rings[region.id].flatMap { region.isRetired || $0.owned.count != count ? nil : $0 }
            table.regionSlots[index].nodes = Set(ring?.members.map(\.id) ?? [])
            table.regionSlots[index].restoration = ring?.restoration
            table.owned += ring?.owned ?? Array(repeating: Owners([RingTable.nobody]), count: count)
            table.versions += ring?.versions ?? Array(repeating: 0, count: count)
            table.lossVersions += ring?.lossVersions ?? Array(repeating: 0, count: count)
        }
        return table
    }

    /// All slots of the table, with those of other regions.
    public var allSlots: some Sequence<Slot> { owned.indices.lazy.map { Slot($0) } }

    /// The slot of an address. A part of a user's or a group's data has the slot of that user or group.
    public func slot(of address: Address) -> Slot {
        slotCount.slot(of: address)
    }

    /// Whether the ring has this slot. A peer may name any number.
    public func contains(_ slot: Slot) -> Bool {
        Int(slot.index) < owned.count
    }

    /// The owners of a slot that the ring has.
    public func owners(of slot: Slot) -> Owners {
        owned[Int(slot.index)]
    }

    /// The version of a slot that the ring has.
    public func version(of slot: Slot) -> SlotVersion {
        versions[Int(slot.index)]
    }

    /// The version at which an existing slot continued without a majority of its owners; 0 for never. Data from older
    /// versions may be lost on all nodes.
    public func lossVersion(of slot: Slot) -> SlotVersion {
        lossVersions[Int(slot.index)]
    }

    /// The slots that a node currently owns, in ascending order.
    public func slots(of node: NodeID) -> [Slot] {
        owned.indices.filter { owned[$0].isCurrent(node) }.map { Slot($0) }
    }
}
