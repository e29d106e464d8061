import RoostCore

/// A loss that was open when a backup was made.
public struct NotedLoss: Equatable, Sendable {
    let key: String
    /// Whether it has taken nothing but the files that it names.
    let isOnlyFiles: Bool

    /// Creates a note. The key is the one in the cluster's record of losses.
    public init(key: String, isOnlyFiles: Bool) {
        (self.key, self.isOnlyFiles) = (key, isOnlyFiles)
    }

    func write(to writer: inout ByteWriter) {
        writer.writeText(key)
        writer.write(isOnlyFiles)
    }

    static func read(from reader: inout ByteReader) throws -> NotedLoss {
        NotedLoss(key: try reader.readText(limit: PackEntry.nameBytesMax), isOnlyFiles: try reader.readBool())
    }
}
