import RoostCore

/// A decided ring with its number: the members, and the slots that each owns. Each record contains the hash of the
/// previous one, so that a node can tell whether a newer ring descends from the one it knows.
///
/// Every value meets the rules of rings: `first` and ``init(decoding:)`` refuse all others.
public struct EpochRecord: Equatable, Sendable {
    /// The cluster that the record belongs to.
    public let clusterID: ClusterID
    /// The epoch number, starting at 1.
    public let number: Epoch
    /// The ``hash`` of the previous record; 32 zero bytes in the first.
    public let previousHash: [UInt8]
    /// The first eight bytes of the hashes of earlier records, the latest first; at most ``ancestorsMax``.
    public let ancestors: [UInt64]
    /// The members, ordered by id.
    public let members: [Member]
    /// The members that decide on the next record, ordered by id.
    public let voters: [NodeID]
    /// The settings and progress of moving slots.
    public let handoff: HandoffSettings
    /// How often the ring continued without a majority of its voters.
    public let rescue: Rescue
    /// One entry for each slot.
    public let slots: [SlotEntry]
    /// The version of the formats that members write to disk and gossip. Only an operator raises it; it never falls.
    public let clusterVersion: ClusterVersion
    /// The backup that the cluster comes from; `nil` if it began empty.
    public let restoration: Restoration?
    /// All regions of the service, including this cluster; empty if it was never linked.
    public let regions: [Region]

    /// The number of slots, which is the same in all records of a cluster.
    public var slotCount: SlotCount {
        guard let count = SlotCount(slots.count) else { preconditionFailure("a record of \(slots.count) slots") }
        return count
    }

    /// The islands of the members that stay.
    public var islands: Islands { Islands(of: members.staying) }

    package var hasIslands: Bool { members.contains { $0.island > 0 } }

    /// The version of a slot; `nil` if the ring has no such slot.
    public func version(of slot: Slot) -> SlotVersion? {
        Int(slot.index) < slots.count ? slots[Int(slot.index)].version : nil
    }

    /// The number of earlier records whose hashes a record contains. A node that missed more accepts a newer record
    /// because its peers use it.
    public static let ancestorsMax = 64

    /// Creates the first ring of a new cluster. The order of `members` does not matter.
    ///
    /// Throws when there are no members or too many, when two share an id or a name, or when a field of one is invalid.
    public static func first(
        clusterID: ClusterID, members: [Member], slotCount: SlotCount = .standard,
        clusterVersion: ClusterVersion = EpochRecord.supportedVersions.upperBound, restoration: Restoration? = nil,
        regions: [Region] = []
    ) throws(RingError) -> EpochRecord {
        let members = members.sorted { $0.id < $1.id }
        try check(members)
        var places: [NodeID: UInt16] = [:]
        for (place, member) in members.enumerated() { places[member.id] = UInt16(place) }
        let slots = Placement.owners(members: members, slotCount: slotCount).map { owners in
            SlotEntry(version: 1, owners: owners.compactMap { places[$0] })
        }
        let record = EpochRecord(
            clusterID: clusterID, number: 1, previousHash: noHash, ancestors: [], members: members,
            voters: chooseVoters(members), handoff: HandoffSettings(), rescue: .none, slots: slots,
            clusterVersion: clusterVersion, restoration: restoration, regions: regions)
        try record.checkRestoration()
        try record.checkRegions()
        return record
    }

    /// The SHA-256 of the encoding, computed on each call.
    public var hash: [UInt8] { SHA256.hash(encode()) }

    /// Whether this record directly follows `previous`.
    public func follows(_ previous: EpochRecord) -> Bool {
        clusterID == previous.clusterID && slots.count == previous.slots.count && number.previous == previous.number
            && previousHash == previous.hash && clusterVersion >= previous.clusterVersion
    }

    /// Whether this record is a later one of the same chain. The check is exact for the last ``ancestorsMax`` records;
    /// for older ones it compares only the cluster id.
    public func descends(from older: EpochRecord) -> Bool {
        guard clusterID == older.clusterID, slots.count == older.slots.count, number > older.number else {
            return false
        }
        let distance = number.count(after: older.number)
        if distance == 1 { return previousHash == older.hash }
        return distance > UInt64(ancestors.count) || ancestors[Int(distance) - 1] == older.shortHash
    }

    /// The first eight bytes of ``hash``.
    public var shortHash: UInt64 { EpochRecord.short(hash) }

    static func short(_ hash: [UInt8]) -> UInt64 {
        hash.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }
}
