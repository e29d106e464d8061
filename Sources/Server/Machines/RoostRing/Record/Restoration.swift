import RoostCore

/// The backup from which a cluster was filled, or is being filled. A cluster also has one after a ``Rewind``.
public struct Restoration: Equatable, Sendable {
    /// The steps of a restore, in their order.
    public enum Stage: UInt8, Sendable {
        /// The members turn clients away. A last sign-up may still arrive, and then the restore is called off.
        case closing = 1
        /// The cluster was found empty, and takes the backup.
        case filling = 2
        /// The cluster serves clients.
        case finished = 3
    }

    /// The id of the first cluster in a line of restores. Clients know all of them by it.
    public var origin: ClusterID
    /// The number of restores since that cluster, including this one.
    public var generation: Int
    /// The time of the backup.
    public var backupAt: WallTime
    /// When the restore began. It stays the same if the restore is resumed.
    public var restoredAt: WallTime
    /// How far the restore is.
    public var stage: Stage

    /// The valid generations.
    public static let generations: ClosedRange<Int> = 1...1_000_000
    /// The length of the shortest encoding.
    static let bytesMin = 20

    /// Creates a restoration that is filling or finished.
    public init(origin: ClusterID, generation: Int, backupAt: WallTime, restoredAt: WallTime, isUnderWay: Bool) {
        self.origin = origin
        self.generation = generation
        self.backupAt = backupAt
        self.restoredAt = restoredAt
        stage = isUnderWay ? .filling : .finished
    }

    /// Whether clients must wait.
    public var isUnderWay: Bool { stage != .finished }

    /// Whether it comes from no backup. The record has no field for that, because release 0.7 must read it. So the
    /// lost time of a rewind is a whole number of days, to the millisecond. One restore in 86 million looks the same,
    /// and its groups only begin their memberships once more.
    public var isRewind: Bool {
        backupAt < restoredAt && restoredAt.since(backupAt).nanoseconds.isMultiple(of: TimeSpan.days(1).nanoseconds)
    }

    /// The same restoration at another stage.
    public func at(_ stage: Stage) -> Restoration {
        var next: Restoration = self
        next.stage = stage
        return next
    }

    /// Whether both come from the same backup.
    public func hasBackup(of other: Restoration) -> Bool {
        origin == other.origin && generation == other.generation && backupAt == other.backupAt
    }

    func write(to writer: inout ByteWriter) {
        writer.write(stage.rawValue)
        writer.write(origin)
        writer.writeCount(generation)
        writer.writeNumber(backupAt)
        writer.writeNumber(restoredAt)
    }

    init(from reader: inout ByteReader) throws(ByteReaderError) {
        guard let stage = Stage(rawValue: try reader.readByte()) else { throw .invalidValue(field: "restore stage") }
        self.stage = stage
        origin = try reader.readUniqueID()
        generation = try reader.readCount(limit: Restoration.generations.upperBound)
        backupAt = try reader.readWallTime()
        restoredAt = try reader.readWallTime()
    }
}

extension EpochRecord {
    /// The id by which clients know the cluster. Between nodes only ``clusterID`` counts, so that a survivor of the
    /// former cluster cannot take part.
    public var origin: ClusterID { restoration?.origin ?? clusterID }

    func checkRestoration() throws(RingError) {
        guard let restoration else { return }
        guard clusterVersion >= EpochRecord.restorationVersion else {
            throw .invalid("a restore needs cluster version \(EpochRecord.restorationVersion) on all nodes")
        }
        guard !restoration.origin.isZero, Restoration.generations.contains(restoration.generation) else {
            throw .invalid("a restore needs an origin and a generation")
        }
    }
}
