import RoostCore
import RoostLog

/// Compares the files of a log with its two lists, of which either may be missing or outdated.
struct LogInventory {
    let lengths: LogLengths
    /// The numbers in the ``SegmentList``.
    let listed: Set<UInt32>
    /// The segments that can be opened, the oldest first.
    private(set) var names: [SegmentName] = []
    /// The segments that the log needs and lacks, the oldest first.
    private(set) var missing: [UInt32] = []

    /// The highest number that a list has, or a missing segment.
    var highestNumber: UInt32 { listed.union(lengths.entries.keys).union(missing).max() ?? 0 }

    init(of dataDirectory: String, _ files: any FileSystem) throws(StorageError) {
        let directory: String = DataDirectory.logPath(in: dataDirectory)
        lengths = try LogLengths.read(in: dataDirectory, files)
        listed = Set(try SegmentList(directory: directory, files: files).read())
        for name in try LogRecovery.names(in: directory, files) {
            let segment = try SegmentFile(name, key: nil, in: directory, files)
            if segment.exists { names.append(name) }
            segment.close()
        }
        let found = Set<UInt32>(names.map(\.number))
        var noted = Set<UInt32>(lengths.entries.keys)
        // Release 0.7 does not keep the lengths. If it has run since, only the other list knows what it deleted.
        if listed.isEmpty, found.max() ?? 0 > noted.max() ?? 0 { noted = [] }
        var needed: Set<UInt32> = listed.union(noted).subtracting(found)
        for list in [listed, noted] {
            // A list that has a later segment and lacks this one was written for its deletion.
            let newest: UInt32 = list.max() ?? 0
            needed = needed.filter { $0 > newest || list.contains($0) }
        }
        missing = needed.filter { lengths.entries[$0]?.isEmptyForGood != true }.sorted()
        // A node has its log before its first ring.
        if noted.isEmpty, !files.exists(directory), files.exists(dataDirectory + "/ring") { missing = [1] }
    }

    /// The damage of a missing segment, which may have held data of any slot. Its last blocks can begin after the
    /// length at which it is full.
    static func loss(of number: UInt32) -> LogCorruption {
        LogCorruption(segment: number, range: 0..<2 * Limits.segmentBytesMax, slots: .all, hasLostHeads: true)
    }
}
