import RoostCore

/// Why bytes of the log were rejected.
public enum LogError: Error, Equatable, Sendable {
    /// The file ends within the segment's header.
    case segmentHeaderTruncated(bytes: Int)
    /// The segment's header does not match its checksum.
    case segmentHeaderDamaged
    /// The segment was written in another version of the format.
    case versionUnknown(UInt32)
    /// The header belongs to another file.
    case segmentMisnamed(header: SegmentName, file: SegmentName)
    /// The file ends within the block.
    case blockTruncated(needed: Int, left: Int)
    /// No block begins here, or the block header does not match its checksum.
    case blockHeaderDamaged
    /// The block belongs to another segment or another offset.
    case blockMisplaced
    /// The payload does not match its checksum.
    case payloadDamaged
    /// The payload matches its checksum, but does not decode to the size that the header states.
    case payloadMalformed
    /// The block has no record with this index.
    case noSuchRecord(index: UInt32, records: Int)
    /// The segment has no footer: it was not sealed, or its end is damaged.
    case notSealed
    /// The segment is encrypted with this master key, which was not given.
    case keyMissing(MasterKey.ID)
    /// The master key with this id decrypts none of the segment's blocks, although their checksums are right.
    case keyWrong(MasterKey.ID)
    /// The payload matches its checksum, but the segment's key has not encrypted it for this block.
    case payloadNotAuthentic
}
