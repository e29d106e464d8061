import RoostCore

/// A node's accounts and memory: the part of its status that needs a link of `EpochRecord.scaleVersion`.
public struct NodeUsage: Equatable, Sendable {
    /// The accounts of which it has a copy.
    public var accounts: Int = 0
    /// The accounts that are only on its disk.
    public var idleAccounts: Int = 0
    /// How often it has read an idle account or group since its start.
    public var loads: Int = 0
    /// Its memory without mapped files.
    public var memoryBytes: Int = 0
    /// The memory that it may use.
    public var memoryLimitBytes: Int = 0
    /// Whether it has no memory for new accounts.
    public var isMemoryFull: Bool = false

    /// Creates the usage of an empty node.
    public init() {}

    /// Encodes the usage.
    public func write(to writer: inout ByteWriter) {
        for number in [accounts, idleAccounts, loads, memoryBytes, memoryLimitBytes] {
            writer.writeCount(min(max(number, 0), Int(Limits.counterMax)))
        }
        writer.write(isMemoryFull)
    }

    /// Decodes a usage.
    public init(from reader: inout ByteReader) throws(ByteReaderError) {
        let limit = Int(Limits.counterMax)
        accounts = try reader.readCount(limit: limit)
        idleAccounts = try reader.readCount(limit: limit)
        loads = try reader.readCount(limit: limit)
        memoryBytes = try reader.readCount(limit: limit)
        memoryLimitBytes = try reader.readCount(limit: limit)
        isMemoryFull = try reader.readBool()
    }
}
