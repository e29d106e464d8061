import RoostCore

/// A time whose messages a region may have lost, by a restore or a rewind.
public struct LostTime: Equatable, Sendable {
    /// Its start.
    public let backupAt: WallTime
    /// Its end.
    public let restoredAt: WallTime
    /// How many backups in a row the region comes from, at least 1.
    public let generation: Int

    /// Creates a lost time.
    public init(backupAt: WallTime, restoredAt: WallTime, generation: Int) {
        self.backupAt = backupAt
        self.restoredAt = restoredAt
        self.generation = generation
    }
}
