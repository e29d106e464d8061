import RoostCore

/// What a region knows of a user's moves. It is the value of the register `alice/home`, which each region that the user
/// has left or entered has for itself.
public struct HomeMark: Equatable, Sendable {
    /// The steps of a move, in their order.
    public enum Stage: UInt8, Sendable, CaseIterable {
        /// The old home serves the user no longer. The move can still be given up.
        case leaving = 1
        /// The new home takes the copy.
        case arriving = 2
        /// The old home knows that the copy is complete. There is no way back.
        case released = 3
        /// The move is given up. Owners serve as soon as they accept `here`, so this must be decided first.
        case staying = 4
        /// This region serves the user.
        case here = 5
        /// This region keeps nothing of the user but this mark.
        case gone = 6
    }

    /// Rises with each move, and when one is given up.
    public let version: UInt64
    /// The user's home. During a move, the other region.
    public let region: ClusterID
    /// How far the move is.
    public let stage: Stage

    /// Makes a mark.
    public init(version: UInt64, region: ClusterID, stage: Stage) {
        (self.version, self.region, self.stage) = (version, region, stage)
    }

    /// Decodes a register's value; `nil` if it has no mark. A later release may append fields.
    public init?(stored value: [UInt8]) {
        var reader = ByteReader(value)
        do throws(ByteReaderError) {
            guard let stage = Stage(rawValue: try reader.readByte()) else { return nil }
            self.stage = stage
            version = try reader.readUInt64()
            region = try reader.readUniqueID()
        } catch {
            return nil
        }
    }

    /// The mark's binary form.
    public func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(stage.rawValue)
        writer.writeFixed(version)
        writer.write(region)
        return writer.bytes
    }

    /// Whether a move has still to be finished in this region.
    public var isUnderWay: Bool { stage != .here && stage != .gone }

    /// The same move at another stage.
    public func at(_ stage: Stage) -> HomeMark { HomeMark(version: version, region: region, stage: stage) }

    /// Whether this mark is of an earlier move, or of an earlier stage.
    public func precedes(_ other: HomeMark) -> Bool {
        (version, stage.rawValue) < (other.version, other.stage.rawValue)
    }
}
