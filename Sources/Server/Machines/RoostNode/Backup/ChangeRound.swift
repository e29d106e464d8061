import RoostCore

/// The answer of `POST /admin/v1/backup/changes`.
public struct ChangeRound: Sendable {
    /// The cluster that has answered.
    public let cluster: UniqueID
    /// When it last found or accepted a loss of registers; 0 for never.
    public let lossAt: WallTime
    /// Whether no change since the request's cursor is missing.
    public let isComplete: Bool
    /// The body of the next request.
    public let cursor: [UInt8]
    /// Encoded ``RegisterChanges``.
    public var changes: [UInt8]

    /// Makes an answer.
    public init(cluster: UniqueID, lossAt: WallTime, isComplete: Bool, cursor: [UInt8], changes: [UInt8]) {
        (self.cluster, self.lossAt, self.isComplete) = (cluster, lossAt, isComplete)
        (self.cursor, self.changes) = (cursor, changes)
    }

    /// Decodes an answer. A later release may append fields.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(bytes)
        self.init(
            cluster: try reader.readUniqueID(), lossAt: try reader.readWallTime(), isComplete: try reader.readBool(),
            cursor: try reader.readBytes(limit: bytes.count), changes: try reader.readBytes(limit: bytes.count))
    }

    /// Encodes the answer. Backups store these bytes.
    public func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.write(cluster)
        writer.writeNumber(lossAt)
        writer.write(isComplete)
        writer.writeBytes(cursor)
        writer.writeBytes(changes)
        return writer.bytes
    }
}
