import RoostAPI
import RoostCore
import RoostRing

/// The body of `POST /admin/v1/restoration/check` and of `POST /admin/v1/restoration/begin`.
public struct RestorationRequest: Codable, Sendable {
    private let origin: String
    /// The generation of the cluster that was backed up.
    private let generation: Int
    private let backupAtMs: UInt64
    /// How waiting nodes form the cluster. A node with a ring ignores it.
    let create: InitRequest?

    /// Describes a backup.
    public init(origin: ClusterID, generation: Int, backupAt: WallTime, create: InitRequest?) {
        self.origin = origin.description
        self.generation = generation
        backupAtMs = backupAt.milliseconds
        self.create = create
    }

    func restoration(at now: WallTime) throws(Denial) -> Restoration {
        guard let id = ClusterID(origin), !id.isZero, let time = WallTime(exactly: backupAtMs),
            (0..<Restoration.generations.upperBound).contains(generation)
        else { throw .badAdminRequest("origin, generation and backupAtMs must be those of a backup") }
        // Numbers that must pass those of the lost cluster are taken from this time.
        guard time <= now + .seconds(60) else {
            throw .badAdminRequest(
                "this node's clock is \(time.seconds - now.seconds) s before the backup: set the clock")
        }
        return Restoration(origin: id, generation: generation + 1, backupAt: time, restoredAt: now, isUnderWay: true)
    }
}

/// The answer of `GET /admin/v1/backup/cluster`.
public struct ClusterFactsAnswer: Codable, Sendable {
    /// The id between nodes.
    public let cluster: String
    /// The id for clients.
    public let origin: String
    /// The number of restores since the origin.
    public let generation: Int
    /// The number of slots.
    public let slots: Int
    /// The version of the formats.
    public let clusterVersion: Int
    /// At the end of a restore: the name of the region, if the cluster stays closed until it is linked.
    public var awaitsLinkAs: String?
    /// If it serves alone: the names that went with the other regions, and stay closed.
    public var lostNames: [String]?

    init(_ record: EpochRecord) {
        cluster = record.clusterID.description
        origin = record.origin.description
        generation = record.restoration?.generation ?? 0
        slots = record.slots.count
        clusterVersion = Int(record.clusterVersion)
    }
}
