import RoostCore

/// The contents of a block.
public enum BlockType: UInt8, Sendable {
    /// A batch of records.
    case records = 1
    /// The heads and locations of the records since the previous index.
    case index = 2
    /// The locations of the indexes, and the usage of each slot in the segment.
    case footer = 3
    /// The location of the footer; the last block of a sealed segment.
    case end = 4
}

/// The 48 bytes in front of a block's payload.
///
/// `magic 4 | type 1 | encoding 1 | zero 2 | stored length 4 | decoded length 4 | segment tag 8 | LSN 8 | records 4 |
/// own offset 4 | CRC-32C of the stored payload 4 | CRC-32C of the rest of the header 4`, in little-endian order.
public struct BlockHeader: Equatable, Sendable {
    /// How the payload is stored.
    public enum Encoding: UInt8, Sendable {
        /// Uncompressed.
        case raw = 0
        /// LZ4 block format.
        case lz4 = 1
        /// Uncompressed and encrypted, see ``SegmentKey``.
        case encryptedRaw = 2
        /// LZ4 block format, then encrypted.
        case encryptedLZ4 = 3

        init(isCompressed: Bool, isEncrypted: Bool) {
            self = isEncrypted ? (isCompressed ? .encryptedLZ4 : .encryptedRaw) : (isCompressed ? .lz4 : .raw)
        }

        var isCompressed: Bool { self == .lz4 || self == .encryptedLZ4 }
        var isEncrypted: Bool { self == .encryptedRaw || self == .encryptedLZ4 }
        var overheadBytes: Int { isEncrypted ? SegmentKey.overheadBytes : 0 }
    }

    /// The contents of the block.
    public let type: BlockType
    /// How the payload is stored.
    public let encoding: Encoding
    /// The payload's length in the file.
    public let storedBytes: Int
    /// The payload's length after decoding.
    public let decodedBytes: Int
    /// The first half of the segment's UUID.
    public let tag: UInt64
    /// The sequence number of the block's first record; in a block without records, that of the next record.
    public let lsn: UInt64
    /// The number of records in the block or, for an index, the number of records that it covers.
    public let records: Int
    /// The block's offset in the segment.
    public let offset: Int
    /// CRC-32C of the stored payload.
    public internal(set) var payloadChecksum: UInt32

    /// The offset of the next block in the segment.
    public var end: Int { offset + LogFormat.blockHeaderBytes + storedBytes }

    /// The header without its two checksums. The authentication tag of an encrypted block covers these bytes.
    var authenticatedBytes: [UInt8] {
        var bytes = [UInt8](repeating: 0, count: LogFormat.blockHeaderBytes)
        bytes.withUnsafeMutableBytes { encode(into: $0) }
        bytes.removeLast(8)
        return bytes
    }

    /// Encodes the header into its 48 bytes.
    func encode(into target: UnsafeMutableRawBufferPointer) {
        var position = 0
        func put(_ value: some FixedWidthInteger) {
            withUnsafeBytes(of: value.littleEndian) {
                UnsafeMutableRawBufferPointer(rebasing: target[position...]).copyMemory(from: $0)
                position += $0.count
            }
        }
        put(LogFormat.blockMagic)
        put(type.rawValue)
        put(encoding.rawValue)
        put(UInt16(0))
        put(UInt32(storedBytes))
        put(UInt32(decodedBytes))
        put(tag)
        put(lsn)
        put(UInt32(records))
        put(UInt32(offset))
        put(payloadChecksum)
        put(CRC32C.checksum(UnsafeRawBufferPointer(rebasing: target[..<position])))
    }
}

extension BlockHeader {
    /// Decodes the header at the start of `bytes`, and checks that it belongs to this segment and offset.
    public init(decoding bytes: UnsafeRawBufferPointer, name: SegmentName, offset: Int) throws(LogError) {
        let length = LogFormat.blockHeaderBytes
        guard bytes.count >= length else { throw .blockTruncated(needed: length, left: bytes.count) }
        var reader = RawReader(UnsafeRawBufferPointer(rebasing: bytes[..<length]))
        guard reader.fixed(UInt32.self) == LogFormat.blockMagic, let type = reader.byte().flatMap(BlockType.init),
            let encoding = reader.byte().flatMap(Encoding.init), reader.fixed(UInt16.self) == 0,
            let storedBytes = reader.fixed(UInt32.self), let decodedBytes = reader.fixed(UInt32.self),
            let tag = reader.fixed(UInt64.self), let lsn = reader.lsn(),
            let records = reader.fixed(UInt32.self), let ownOffset = reader.fixed(UInt32.self),
            let payloadChecksum = reader.fixed(UInt32.self), let headerChecksum = reader.fixed(UInt32.self),
            headerChecksum == CRC32C.checksum(UnsafeRawBufferPointer(rebasing: bytes[..<(length - 4)])),
            decodedBytes <= LogFormat.decodedBytesMax, storedBytes <= Int(decodedBytes) + encoding.overheadBytes,
            encoding.isCompressed || storedBytes == Int(decodedBytes) + encoding.overheadBytes
        else { throw .blockHeaderDamaged }
        guard tag == name.tag, ownOffset == offset else { throw .blockMisplaced }
        self.init(
            type: type, encoding: encoding, storedBytes: Int(storedBytes), decodedBytes: Int(decodedBytes), tag: tag,
            lsn: lsn, records: Int(records), offset: offset, payloadChecksum: payloadChecksum)
    }
}
