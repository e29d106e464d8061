import RoostCore
import RoostFiles

/// The files that a node is copying or will copy. Each is here once, however many owners offer it.
public struct MissingFiles: Sendable {
    /// The most files. Further offers must be repeated.
    public static let countMax = 1024
    private static let sourcesMax = 8

    /// What has become of an offer.
    public enum Outcome: Equatable, Sendable {
        /// The caller must start a copy.
        case new
        /// A copy waits or runs already.
        case known
        /// There is no room.
        case full
    }

    private struct Entry: Sendable {
        var record: StoredFile
        var sources: [NodeID]
        var tried = 0
    }

    private var entries: [FileID: Entry] = [:]

    /// Creates an empty table.
    public init() {}

    /// Notes an offer.
    public mutating func add(_ file: FileID, _ record: StoredFile, from source: NodeID) -> Outcome {
        guard var entry = entries[file] else {
            guard entries.count < MissingFiles.countMax else { return .full }
            entries[file] = Entry(record: record, sources: [source])
            return .new
        }
        entry.record.merge(record)
        if entry.sources.count < MissingFiles.sourcesMax, !entry.sources.contains(source) {
            entry.sources.append(source)
        }
        entries[file] = entry
        return .known
    }

    /// The next node to copy a file from; `nil` when all were tried.
    public mutating func nextSource(of file: FileID) -> (source: NodeID, record: StoredFile)? {
        guard let entry = entries[file], entry.tried < entry.sources.count else { return nil }
        entries[file]?.tried += 1
        return (entry.sources[entry.tried], entry.record)
    }

    /// A copy has ended, with or without success.
    public mutating func remove(_ file: FileID) {
        entries[file] = nil
    }
}
