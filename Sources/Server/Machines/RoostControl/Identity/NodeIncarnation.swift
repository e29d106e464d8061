import RoostCore

/// One incarnation of a node, from the start to the end of its process, with the position of its log.
///
/// A data directory durably increases its boot counter before the node sends anything, and its durable log never
/// shrinks. So everything ever reported about a node is a lower bound for all later incarnations of the same directory.
/// An incarnation below that bound comes from an older copy.
public struct NodeIncarnation: Equatable, Sendable {
    /// How often the directory has been opened.
    public var boot: BootCounter
    /// A random number drawn at the start. It distinguishes two copies of a directory that were opened equally often.
    public var process: UInt64
    /// The durable position of the log: the number of records since the directory was created.
    public var position: UInt64

    /// Makes an incarnation.
    public init(boot: BootCounter, process: UInt64, position: UInt64) {
        self.boot = boot
        self.process = process
        self.position = position
    }

    /// Whether this incarnation comes from an older copy of the directory, judging by a peer's memory.
    /// - Parameters:
    ///   - remembered: the latest incarnation that the peer knows, possibly this one.
    ///   - recovered: the log's position at startup; `nil` if parts of the log are damaged and its end is unknown.
    ///     Damaged parts are copied from the other owners.
    /// - Returns: in which way it is older; `nil` if it is not.
    public func rollback(by remembered: NodeIncarnation, recovered: UInt64?) -> Rollback? {
        if remembered.boot > boot || remembered.boot == boot && remembered.process != process {
            return .boot(found: boot, remembered: remembered.boot)
        }
        // Reports about this same incarnation include what it has appended since its start.
        if remembered.boot < boot, let recovered, recovered < remembered.position {
            return .position(found: recovered, remembered: remembered.position)
        }
        return nil
    }

    /// Encodes the incarnation.
    public func write(to writer: inout ByteWriter) {
        writer.writeNumber(boot)
        writer.writeFixed(process)
        writer.writeCounter(position)
    }

    /// Decodes an incarnation.
    public init(from reader: inout ByteReader) throws(ByteReaderError) {
        boot = try reader.readNumber()
        process = try reader.readUInt64()
        position = try reader.readCounter()
    }
}

/// In which way a data directory is older than its node's earlier reports.
public enum Rollback: Equatable, Sendable {
    /// It was opened less often, or equally often by another process.
    case boot(found: BootCounter, remembered: BootCounter)
    /// Its log ends before a position that was durable once.
    case position(found: UInt64, remembered: UInt64)
}
