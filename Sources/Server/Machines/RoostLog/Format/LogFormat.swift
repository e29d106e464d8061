import RoostCore

/// The constants of the log format.
public enum LogFormat {
    /// The format version that this code writes, and the only one that it reads.
    public static let version: UInt32 = 1
    /// The size of a segment header, in bytes.
    public static let segmentHeaderBytes = 64
    /// The size of a block header, in bytes.
    public static let blockHeaderBytes = 48
    /// The size of the block that ends a sealed segment. It is fixed, so that the block can be found from the end of
    /// the file.
    public static let endBlockBytes = blockHeaderBytes + endPayloadBytes
    /// The longest head of a record: a register's value with its address and ballots.
    public static let headBytesMax = 96 * 1024
    /// The longest body of a bundle. With the longest head, it fits into one block.
    public static let bodyBytesMax = 152 * 1024
    /// A block with a bundle ends at this size, unless it has only one record: a load reads the whole block.
    public static let bundleBlockBytesMax = 32 * 1024
    /// The longest decoded payload of a block: a full record block, or its index with the block's location.
    public static let decodedBytesMax = Limits.blockBytesMax + 1024
    /// The accounted size of a record's head and framing. It is fixed, because code that reports a record dead no
    /// longer has the record's head.
    public static let accountedHeadBytes = 64

    /// The kind of a register's record, whose value is in its head.
    public static let registerKind: UInt8 = 4
    /// The kind of a bundle: one record with everything of an idle account.
    public static let bundleKind: UInt8 = 60

    /// Whether records of a kind also belong to slots other than the one that they name: all kinds of group messages.
    @inlinable
    public static func isOfManySlots(kind: UInt8) -> Bool { kind == 30 || kind == 31 || kind == 53 || kind == 54 }

    static let endPayloadBytes = 8
    static let segmentMagic: UInt64 = 0x474F_4C54_534F_4F52
    static let blockMagic: UInt32 = 0x4B4C_4252
    /// LZ4 output is kept only if it saves at least 5 %; a smaller gain is not worth the decompression.
    static let compressedShareMax = 0.95

    /// The longest body of a kind. Releases without bundles take more than a message's bytes for damage.
    static func longestBody(ofKind kind: UInt8) -> Int {
        kind == bundleKind ? bodyBytesMax : MessageContent.bytesMax
    }

    /// The accounted size of a record, for the totals of live and dead bytes.
    public static func accountedBytes(kind: UInt8, headBytes: Int, bodyBytes: Int) -> Int {
        bodyBytes + (kind == registerKind ? max(headBytes, accountedHeadBytes) : accountedHeadBytes)
    }

    /// The accounted size of a record that is not a register's.
    public static func accountedBytes(bodyBytes: Int) -> Int {
        bodyBytes + accountedHeadBytes
    }
}
