import Glibc
import Logging
import NIOCore
import RoostCore
import RoostLog
import RoostServerCore

/// The options of a log; the defaults are the product's.
public struct LogOptions: Sendable {
    /// The number of shards. When a segment is cleaned, the records of a slot are offered to shard `slot mod
    /// shardCount`.
    public var shardCount: Int
    /// Below this many free bytes, new messages are refused; 0 means the larger of 5 % and 1 GiB.
    public var freeBytesMin: Int
    /// A segment is sealed when it reaches this length.
    public var segmentBytesMax = Limits.segmentBytesMax
    /// Decides which segments are cleaned, and how much disk space is reserved for it.
    public var policy = CleanerPolicy()
    /// The time from one sync to the next while few records arrive. It is also the most that this delays a record.
    /// By default no record waits.
    public var syncInterval = TimeSpan.milliseconds(0)
    /// How long a lazy record waits for a durable one to share its write.
    public var lazyWriteDelay = TimeSpan.milliseconds(20)
    /// The longest time between the write and the sync of a lazy record.
    public var lazySyncDelay = TimeSpan.seconds(1)
    /// The shortest time before a segment is sealed because of its dead records: under load, all of them are dead soon.
    public var sealPause = TimeSpan.seconds(15)
    /// The time from ``LogService/begin()`` to the first slow pass over the log.
    public var firstCheckDelay = TimeSpan.seconds(3)
    /// The time from the begin of one pass to that of the next.
    public var checkInterval = TimeSpan.days(1)
    /// The clock for the age of segments, and for ``LogService/lastCheck``.
    public var wallTime: @Sendable () -> WallTime = { WallTime(clamping: UInt64(clamping: time(nil)) * 1000) }
    /// The master keys at the start. Without them the log is plain.
    public var keyring: Keyring?
    /// Whether to reserve disk space.
    public var reservesSpace = true
    /// The number of threads for small reads. As many again serve large reads and the cleaner.
    public var readersPerLane = min(max(System.coreCount / 2, 2), 16)
    /// Told during the start, on any thread, how many more heads were read. Each is read two or three times.
    public var onProgress: @Sendable (Int) -> Void = { _ in }
    /// Told on the log's thread how long each sync has taken.
    public var onSync: @Sendable (TimeSpan) -> Void = { _ in }
    /// Receives the newly found unreadable parts of a segment, all at once, on a thread of the log.
    public var onCorruption: (@Sendable ([LogCorruption]) -> Void)?
    /// Called on the log's thread when the log cannot continue. By default, the process logs the error and exits with
    /// status 74: after a failed sync the state of the disk is unknown until the next start reads it.
    public var onFailure: (@Sendable (StorageError) -> Void)?

    /// Creates options for a number of shards.
    public init(shardCount: Int, freeBytesMin: Int = 0) {
        precondition(shardCount > 0, "a log needs at least one shard, not \(shardCount)")
        self.shardCount = shardCount
        self.freeBytesMin = freeBytesMin
    }

    /// Below this many free bytes, a disk of this size refuses new messages.
    func freeBytesMin(ofTotal bytes: Int) -> Int {
        freeBytesMin > 0 ? freeBytesMin : max(bytes / 20, 1 << 30)
    }

    var reservedBytes: Int { policy.reservedSegments * segmentBytesMax }
}

/// When an append is acknowledged.
public enum LogDurability: Sendable {
    /// After all of its bytes are synced.
    case durable
    /// After the write. The sync follows within a second.
    case lazy
}

/// A result or request that the log delivers to a shard.
public enum LogCompletion: Sendable {
    /// The records appended with this token are at these locations.
    case appended(token: UInt64, locations: [LogLocation])
    /// The bodies read with this token; `nil` for each unreadable one.
    case read(token: UInt64, bodies: [[UInt8]?])
    /// A part of a segment that is being cleaned. Append the live records again, then answer with
    /// ``LogService/cleaned(segment:shard:)``.
    case clean(segment: UInt32, records: [StoredRecord])
    /// The disk has become too full for new messages, or has enough space again.
    case diskFull(Bool)
}

/// A record that the log replays at start.
public struct ReplayedRecord: Equatable, Sendable {
    /// The record's location.
    public let location: LogLocation
    /// The slot.
    public let slot: Slot
    /// The kind.
    public let kind: UInt8
    /// The head.
    public let head: [UInt8]
    /// The length of the body.
    public let bodyBytes: Int

    init(_ entry: LogEntry, at location: LogLocation) {
        self.location = location
        slot = entry.slot
        kind = entry.kind
        head = entry.head
        bodyBytes = entry.bodyBytes
    }
}

/// Thrown when a replayed record contains values that no node writes. The start continues: the record's slot counts as
/// damaged and is copied from its other owners.
public struct UnreadableRecord: Error, Equatable {
    /// The reason, for the log.
    public let reason: String

    /// Creates the error.
    public init(reason: String) {
        self.reason = reason
    }
}

/// The result of a start.
public struct LogReplayReport: Equatable, Sendable {
    /// The number of segments.
    public var segments = 0
    /// The number of segments without a usable footer, which were read block by block.
    public var segmentsScanned = 0
    /// The number of records.
    public var records = 0
    /// The torn bytes at the very end that were cut off; no client was told that they are stored.
    public var tornBytes = 0
    /// The unreadable parts.
    public var corruptions: [LogCorruption] = []
    /// The begin of the oldest damaged segment, if that is known.
    public var lostSince: WallTime?
    /// Whether damage may have lowered ``LogService/recoveredPosition``.
    public var isEndUnknown = false

    /// The slots whose copy on this node may be incomplete. They accept writes, but answer no reads until they are
    /// merged again.
    public var quarantined: LogCorruption.Slots {
        var slots: Set<Slot> = []
        for corruption in corruptions {
            switch corruption.slots {
            case .all: return .all
            case .these(let touched): slots.formUnion(touched)
            }
        }
        return .these(slots.sorted())
    }
}
