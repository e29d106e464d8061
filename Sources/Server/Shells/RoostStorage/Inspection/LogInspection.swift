import RoostCore
import RoostLog

/// The result of reading and verifying every block of a log. It changes nothing and takes no lock, so it works on a
/// running node. The newest segment may then look torn, because a write is in progress.
public struct LogInspection: Codable, Equatable, Sendable {
    /// One segment.
    public struct Segment: Codable, Equatable, Sendable {
        /// The segment's number.
        public var number: UInt32
        /// The name of the segment's file; empty if it is missing.
        public var file: String
        /// The length of the file.
        public var fileBytes: Int
        /// Whether the segment ends with a footer.
        public var isSealed: Bool
        /// The id of the segment's master key; absent for a plain segment.
        public var key: String?
        /// The number of record blocks.
        public var blocks: Int
        /// The number of records.
        public var records: Int
        /// The size of the blocks' payloads before compression.
        public var decodedBytes: Int
        /// Bytes of the blocks' payloads in the file.
        public var storedBytes: Int
        /// The accounted size of the segment's records.
        public var accountedBytes: Int
        /// The dead part of the accounted size; absent until reported with ``LogInspection/release(segment:bytes:)``.
        public var deadBytes: Int?
        /// The number of slots with records in the segment.
        public var slots: Int
        /// The number of bytes at the end that form no complete block.
        public var tornBytes: Int
        /// The unreadable parts.
        public var damage: [Damage]
    }

    /// An unreadable part of a segment.
    public struct Damage: Codable, Equatable, Sendable {
        /// The offset of the first unreadable byte.
        public var from: Int
        /// The offset after the last unreadable byte.
        public var to: Int
        /// The slots that may have lost data there; absent if unknown.
        public var slots: [UInt16]?
    }

    /// The segments, the oldest first.
    public var segments: [Segment] = []
    /// The number of records of each kind, ordered by kind.
    public var recordsByKind: [KindCount] = []

    /// The records of one kind.
    public struct KindCount: Codable, Equatable, Sendable {
        /// The kind's number.
        public var kind: UInt8
        /// The number of records.
        public var records: Int
        /// The size of their heads and bodies.
        public var bytes: Int
    }

    /// Whether the whole log is readable.
    public var isWhole: Bool { segments.allSatisfy { $0.damage.isEmpty } }

    /// The size before compression divided by the size in the file; 1 for a log without records.
    public var compressionRatio: Double {
        let stored = segments.reduce(0) { $0 + $1.storedBytes }
        return stored > 0 ? Double(segments.reduce(0) { $0 + $1.decodedBytes }) / Double(stored) : 1
    }

    /// Inspects the log of a data directory.
    /// - Parameters:
    ///   - dataDirectory: the node's data directory.
    ///   - keyring: the master keys of an encrypted log.
    ///   - files: the file system.
    ///   - visit: called with every record, in log order, so that a caller that understands the records can report dead
    ///     ones.
    /// - Throws: ``StorageError/system(call:path:code:)`` if there is no log, ``StorageError/log(_:_:)`` if a key is
    ///   missing or wrong. Damage is not an error.
    public init(
        of dataDirectory: String, keyring: Keyring? = nil, files: any FileSystem = SystemFiles(),
        visit: (ReplayedRecord) -> Void = { _ in }
    ) throws(StorageError) {
        let directory = DataDirectory.logPath(in: dataDirectory)
        guard files.exists(directory) else { throw .system(call: "open", path: directory, code: 2) }
        let inventory = try LogInventory(of: dataDirectory, files)
        let names = inventory.names
        var kinds = [(records: Int, bytes: Int)](repeating: (0, 0), count: 256)
        for name in names {
            var segment = try SegmentFile(name, key: nil, in: directory, files)
            defer { segment.close() }
            // A running node may have deleted the segment in the meantime.
            guard segment.exists else { continue }
            let synced: SegmentExtent? = inventory.lengths[name]?.extent
            var slots: Set<Slot> = []
            let scan = try segment.scan(with: keyring, isLast: name == names.last, synced: synced) { block in
                for place in 0..<block.count {
                    let entry = block.entry(at: place)
                    kinds[Int(entry.kind)].records += 1
                    kinds[Int(entry.kind)].bytes += entry.head.count + entry.bodyBytes
                    slots.insert(entry.slot)
                    visit(ReplayedRecord(entry, at: block.location(of: place, in: name.number)))
                }
            }
            segments.append(
                Segment(
                    number: name.number, file: name.fileName, fileBytes: try segment.size(),
                    isSealed: scan.isSealed, key: segment.key?.id.description, blocks: scan.blocks,
                    records: scan.records,
                    decodedBytes: scan.decodedBytes, storedBytes: scan.storedBytes, accountedBytes: scan.accountedBytes,
                    slots: slots.count,
                    tornBytes: scan.tornBytes, damage: scan.corruptions.map(Damage.init)))
        }
        // A running node may have deleted a segment just after its lists were read.
        for number in try LogInventory(of: dataDirectory, files).missing where inventory.missing.contains(number) {
            segments.append(
                Segment(
                    number: number, file: "", fileBytes: 0, isSealed: false, blocks: 0, records: 0, decodedBytes: 0,
                    storedBytes: 0, accountedBytes: 0, slots: 0, tornBytes: 0,
                    damage: [Damage(LogInventory.loss(of: number))]))
        }
        segments.sort { $0.number < $1.number }
        recordsByKind = kinds.indices.filter { kinds[$0].records > 0 }.map {
            KindCount(kind: UInt8($0), records: kinds[$0].records, bytes: kinds[$0].bytes)
        }
    }

    /// Opens the log of a data directory for reading single bodies. It changes nothing and takes no lock.
    public static func bodies(
        of dataDirectory: String, keyring: Keyring? = nil, files: any FileSystem = SystemFiles()
    ) throws(StorageError) -> ReplayBodies {
        let directory = DataDirectory.logPath(in: dataDirectory)
        var segments: [SegmentState] = []
        for name in try LogRecovery.names(in: directory, files) where files.exists(directory + "/" + name.fileName) {
            let keys = try LogRecovery.keys(of: [name], in: directory, keyring, files)
            segments.append(SegmentState(name: name, key: keys[0], extent: SegmentExtent(bytes: 0, records: nil)))
        }
        return ReplayBodies(directory: directory, segments: segments, files: files)
    }

    /// Reports bytes of a segment as dead, like ``LogService/release(segment:bytes:isLast:)`` for a running log.
    public mutating func release(segment: UInt32, bytes: UInt32) {
        guard let place = segments.firstIndex(where: { $0.number == segment }) else { return }
        let dead = (segments[place].deadBytes ?? 0) + Int(bytes)
        segments[place].deadBytes = min(dead, segments[place].accountedBytes)
    }
}

extension LogInspection.Damage {
    init(_ corruption: LogCorruption) {
        from = corruption.range.lowerBound
        to = corruption.range.upperBound
        slots =
            switch corruption.slots {
            case .all: nil
            case .these(let slots): slots.map(\.index)
            }
    }
}
