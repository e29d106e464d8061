import RoostCore

/// One of the clusters that form a service. All of them list the regions in the same order.
public struct Region: Equatable, Sendable {
    /// The most entries in a list, including retired ones.
    public static let countMax: Int = 64
    /// The most seeds of a region.
    public static let seedsMax: Int = 16

    /// The cluster.
    public let id: ClusterID
    /// The id by which clients know the cluster. A restore keeps it.
    public let origin: ClusterID
    /// The operator's name for the region, in the form of a user name. A retired region's name is free again.
    public let name: String
    /// The number of slots of its ring.
    public let slotCount: SlotCount
    /// Peer addresses of some of its members, as `host:port`.
    public var seeds: [String]
    /// Whether the region is gone for good. It keeps its place in the list.
    public var isRetired: Bool

    /// Creates an entry. Its fields are checked when a ring takes it.
    public init(
        id: ClusterID, name: String, slotCount: SlotCount, seeds: [String] = [], isRetired: Bool = false,
        origin: ClusterID? = nil
    ) {
        self.id = id
        self.origin = origin ?? id
        self.name = name
        self.slotCount = slotCount
        self.seeds = seeds
        self.isRetired = isRetired
    }

    /// The entry for the cluster of a record.
    public init(_ record: EpochRecord, name: String) {
        let seeds: [String] = record.members.staying.prefix(Region.seedsMax).map(\.address)
        self.init(id: record.clusterID, name: name, slotCount: record.slotCount, seeds: seeds, origin: record.origin)
    }

    /// Whether this entry can take the place of an earlier one: only the seeds change, and a region retires.
    func continues(_ earlier: Region) -> Bool {
        id == earlier.id && origin == earlier.origin && name == earlier.name && slotCount == earlier.slotCount
            && (isRetired || !earlier.isRetired)
    }
}

extension [Region] {
    /// Starts the list in a record. A ``Restoration``, which may follow, begins with another byte.
    static let mark: UInt8 = 0x80

    /// The regions that are not retired.
    public var active: [Region] { filter { !$0.isRetired } }

    /// Whether the entries and their slots are few enough. A node numbers the slots of all regions in one range.
    var isWithinLimits: Bool {
        count <= Region.countMax && reduce(0) { $0 + $1.slotCount.value } <= SlotCount.most.value
    }

    /// Whether this list can follow an earlier one.
    public func continues(_ earlier: [Region]) -> Bool {
        count >= earlier.count && zip(self, earlier).allSatisfy { $0.continues($1) }
    }

    /// Encodes the list.
    public func write(to writer: inout ByteWriter) {
        writer.writeCount(count)
        for region in self {
            writer.write(region.id)
            writer.write(region.origin)
            writer.writeText(region.name)
            writer.writeCount(region.slotCount.value)
            writer.write(region.isRetired)
            writer.writeCount(region.seeds.count)
            for seed in region.seeds { writer.writeText(seed) }
        }
    }

    /// Decodes a list.
    public init(from reader: inout ByteReader) throws(ByteReaderError) {
        self = []
        for _ in 0..<(try reader.readCount(limit: Region.countMax)) {
            let (id, origin): (ClusterID, ClusterID) = (try reader.readUniqueID(), try reader.readUniqueID())
            let name: String = try reader.readUserName().text
            guard let slots = SlotCount(try reader.readCount(limit: SlotCount.most.value)) else {
                throw .invalidValue(field: "slot count of a region")
            }
            var region = Region(id: id, name: name, slotCount: slots, isRetired: try reader.readBool(), origin: origin)
            for _ in 0..<(try reader.readCount(limit: Region.seedsMax)) {
                region.seeds.append(try reader.readText(limit: Member.textBytesMax))
            }
            append(region)
        }
    }
}
