import RoostCore
import RoostServerCore

/// A command for the log's writer thread.
enum LogCommand: Sendable {
    case append([LogRecord], LogDurability, shard: Int, token: UInt64, bytes: Int)
    case release(segment: UInt32, bytes: Int)
    /// A shard needs no more records from the offered part.
    case cleaned(segment: UInt32, shard: Int)
    /// A part of a segment was offered to these shards. The next part, if any, begins at `next`.
    case offered(segment: UInt32, to: [Int], next: Int?)
    /// The next part of a segment could not be read.
    case notOffered(segment: UInt32)
    /// These further parts of the segment are unreadable.
    case damaged(segment: UInt32, [Range<Int>])
    /// The data of the segment's first `parts` unreadable parts has been restored.
    case repaired(segment: UInt32, parts: Int)
    /// Seal the segment if it is still open.
    case seal(segment: UInt32)
    /// Write both lists of segments again: either may be damaged or missing by now.
    case renewLists
    /// Work that must be done before the later commands. It returns why it has failed, if it has.
    case run(@Sendable () -> StorageError?)
    /// The active key may have changed.
    case keysChanged
    /// The shards are ready for results that they did not ask for.
    case begin
}
