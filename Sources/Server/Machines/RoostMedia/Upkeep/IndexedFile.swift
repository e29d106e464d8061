import RoostCore
import RoostFiles

/// A file in the ``FileIndex``. The usual one, with one holder of a short name, allocates nothing.
public struct IndexedFile: Sendable {
    typealias Key = (UInt64, UInt64, UInt64, UInt64)

    let key: Key
    /// A hash of the record. It is 0 if the bytes are lost or damaged, so that the file counts as missing.
    public let digest: UInt64
    /// The length of the file if its bytes are on this disk, otherwise 0.
    public let storedBytes: Int
    /// From when on the file needs work: it expires, moves to the bucket, or has a hold to check or prolong.
    public let dueAt: WallTime
    private let firstHolder: UserName?
    private let otherHolders: [UserName]

    /// Describes a file on this disk. With `filesMove`, a record without bytes stands for an object in the bucket.
    public init(
        _ file: FileID, _ record: StoredFile, hasBytes: Bool, isDamaged: Bool = false, filesMove: Bool,
        limits: MediaLimits, now: WallTime
    ) {
        let isKept: Bool = record.isKept(at: now)
        key = IndexedFile.key(of: file)
        digest = !isDamaged && (hasBytes || filesMove || !isKept) ? SHA256.hash64(record.encode()) : 0
        storedBytes = hasBytes ? record.length : 0
        let end: WallTime = hasBytes || isKept ? record.keptUntil : record.overAt
        let renewal: WallTime =
            record.firstAvatarEnd - TimeSpan(nanoseconds: TimeSpan.days(limits.days).nanoseconds / 2)
        dueAt = hasBytes && filesMove ? 0 : min(end, renewal, record.nextBackupCheck)
        let holders: [UserName] = record.holders(at: now)
        firstHolder = holders.first
        otherHolders = holders.filter { $0 != holders.first }
    }

    /// The id.
    public var file: FileID {
        var writer = ByteWriter(capacity: SHA256.digestBytes)
        for word in [key.0, key.1, key.2, key.3] { writer.writeFixed(word) }
        guard let file = FileID(writer.bytes) else { preconditionFailure("a key has the length of an id") }
        return file
    }

    /// The accounts that kept the file when its record was last read.
    public var holders: [UserName] { firstHolder.map { [$0] + otherHolders } ?? [] }

    static func key(of file: FileID) -> Key {
        func word(_ start: Int) -> UInt64 {
            file.bytes[start..<start + 8].reversed().reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        }
        return (word(0), word(8), word(16), word(24))
    }
}
