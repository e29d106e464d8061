import RoostCore
import RoostFiles

/// An owner's record of a stored file. It is stored next to the file's bytes.
public struct StoredFile: Equatable, Sendable {
    /// An account that wants the file to be kept, or has deleted it.
    ///
    /// A deletion stays in the record until the file would have expired. So an owner that missed it learns of it, and
    /// does not bring the file back.
    public struct Hold: Equatable, Sendable {
        /// The account. A profile or a group that shows the file as its picture holds it too, at an address of its own.
        public let account: Address
        /// When the account last uploaded or deleted the file.
        public let since: WallTime
        /// When the hold ends.
        public let until: WallTime
        /// Whether the account has deleted the file.
        public let isDeleted: Bool

        /// Creates a hold.
        public init(
            account: UserName, since: WallTime, until: WallTime, isDeleted: Bool = false
        ) {
            self.init(
                address: Address(account), since: since, until: until,
                isDeleted: isDeleted)
        }

        package init(address: Address, since: WallTime, until: WallTime, isDeleted: Bool = false) {
            account = address
            self.since = since
            self.until = until
            self.isDeleted = isDeleted
        }
    }

    /// The length of the file in bytes.
    public let length: Int
    /// The SHA-256 digests of the file's parts, 32 bytes each, one after the other.
    public let digests: [UInt8]
    /// The accounts that hold the file, sorted by name, at most `holdsMax`.
    public private(set) var holds: [Hold]
    /// When the last hold of the accounts beyond `holdsMax` ends, in milliseconds since 1970; 0 for none. They cannot
    /// delete the file earlier.
    public private(set) var othersUntil: WallTime = 0

    /// More accounts than this rarely upload the same encrypted bytes. The first names stay, so that all owners keep
    /// the same ones, whatever the order in which they learn of them.
    static let holdsMax = 64

    /// Creates the record of a file.
    public init(length: Int, digests: [UInt8], holds: [Hold]) {
        self.length = length
        self.digests = digests
        self.holds = []
        for hold in holds { merge(hold) }
    }

    /// Creates the record of a file whose holders are not known. Nobody can delete it before `end`.
    public init(length: Int, digests: [UInt8], keptUntil end: WallTime) {
        self.init(length: length, digests: digests, holds: [])
        othersUntil = end
    }

    /// Until when the file is kept; 0 if nobody keeps it.
    public var keptUntil: WallTime {
        holds.reduce(othersUntil) { $1.isDeleted ? $0 : max($0, $1.until) }
    }

    /// Whether the file can be read at this time.
    public func isKept(at now: WallTime) -> Bool { keptUntil > now }

    /// Whether one account has kept the file during all of this time. Accounts beyond `holdsMax` do not count: nobody
    /// knows when they began.
    public func isKept(since start: WallTime, at now: WallTime) -> Bool {
        holds.contains { !$0.isDeleted && $0.since <= start && $0.until > now }
    }

    /// Whether nothing of the record is needed any more, deletions included.
    public func isOver(at now: WallTime) -> Bool { overAt <= now }

    var overAt: WallTime { holds.reduce(othersUntil) { max($0, $1.until) } }

    /// Adds what is known of an account. Its latest change counts; of two at the same time, the deletion, and then
    /// the longer one. So all owners reach the same record, which their digests need.
    public mutating func merge(_ hold: Hold) {
        if let index = holds.firstIndex(where: { $0.account == hold.account }) {
            let known = holds[index]
            let isNewer =
                (hold.since, hold.isDeleted ? 1 : 0, hold.until) > (known.since, known.isDeleted ? 1 : 0, known.until)
            if isNewer { holds[index] = hold }
            return
        }
        holds.append(hold)
        holds.sort { $0.account < $1.account }
        guard holds.count > StoredFile.holdsMax else { return }
        let last = holds.removeLast()
        if !last.isDeleted { othersUntil = max(othersUntil, last.until) }
    }

    /// Adds what another owner knows of the file's accounts.
    public mutating func merge(_ other: StoredFile) {
        for hold in other.holds { merge(hold) }
        othersUntil = max(othersUntil, other.othersUntil)
    }

    /// Notes that an account has uploaded the file. That is newer than all that is known of the account, even if the
    /// clock of the node that deleted the file was ahead.
    public mutating func keep(
        by account: UserName, until: WallTime, at now: WallTime
    ) {
        keep(for: Address(account), until: until, at: now)
    }

    mutating func keep(for address: Address, until: WallTime, at now: WallTime) {
        let last = holds.first { $0.account == address }?.since ?? 0
        merge(
            Hold(address: address, since: max(now, last + .milliseconds(1)), until: until))
    }

    /// Notes that an account deletes the file. Returns false if the account does not hold it.
    public mutating func delete(by account: UserName, at now: WallTime) -> Bool {
        guard let hold = holds.first(where: { $0.account == Address(account) }) else { return false }
        guard !hold.isDeleted else { return true }
        merge(
            Hold(
                account: account, since: max(now, hold.since),
                until: hold.until, isDeleted: true))
        return true
    }

    /// The record with holds that end by this time. A merge with the original brings the longer ones back.
    func ending(by end: WallTime) -> StoredFile {
        var record: StoredFile = self
        record.othersUntil = min(othersUntil, end)
        record.holds = holds.map {
            Hold(address: $0.account, since: $0.since, until: min($0.until, end), isDeleted: $0.isDeleted)
        }
        return record
    }

    /// The digest of each part, in order.
    public func digest(ofPart index: Int) -> ArraySlice<UInt8> {
        digests[index * SHA256.digestBytes..<(index + 1) * SHA256.digestBytes]
    }

    /// The bytes of an existing part.
    public func range(ofPart index: Int) -> Range<Int> { (index * FileID.partBytes..<length).prefix(FileID.partBytes) }

    /// The number of parts.
    public var partCount: Int { StoredFile.partCount(ofLength: length) }

    /// Whether the hashes belong to this file. A record from another node may be wrong.
    public func isRecord(of file: FileID) -> Bool { FileID(ofParts: digests) == file }

    /// Whether these are the bytes of a part.
    public func isPart(_ index: Int, _ bytes: some Collection<UInt8>) -> Bool {
        guard (0..<partCount).contains(index) else { return false }
        return bytes.count == range(ofPart: index).count && digest(ofPart: index).elementsEqual(SHA256.hash(bytes))
    }

    /// The number of parts of a file of this length.
    private static func partCount(ofLength length: Int) -> Int {
        (length + FileID.partBytes - 1) / FileID.partBytes
    }
}

// MARK: Bytes

extension StoredFile {
    private static let version: UInt8 = 1
    /// A record with ``othersUntil``.
    private static let versionWithOthers: UInt8 = 2

    /// The record in bytes.
    public func encode() -> [UInt8] {
        var writer = ByteWriter(capacity: 64 + digests.count)
        write(to: &writer)
        return writer.bytes
    }

    /// Decodes a record.
    public init(decoding bytes: [UInt8]) throws(ByteReaderError) {
        var reader = ByteReader(bytes)
        try self.init(from: &reader)
        try reader.finish()
    }

    func write(to writer: inout ByteWriter) {
        let hasOthers = othersUntil > 0
        writer.write(hasOthers ? StoredFile.versionWithOthers : StoredFile.version)
        if hasOthers { writer.writeNumber(othersUntil) }
        writer.writeCount(length)
        writer.writeCount(holds.count)
        for hold in holds {
            writer.writeText(hold.account.text)
            writer.writeNumber(hold.since)
            writer.writeNumber(hold.until)
            writer.write(hold.isDeleted)
        }
        writer.writeRaw(digests)
    }

    init(from reader: inout ByteReader) throws(ByteReaderError) {
        let version = try reader.readByte()
        guard version == StoredFile.version || version == StoredFile.versionWithOthers else {
            throw .invalidValue(field: "version of a file's record")
        }
        let othersUntil = version == StoredFile.versionWithOthers ? try reader.readWallTime() : 0
        let length = try reader.readCount(limit: UploadTerms.lengthMax)
        var holds: [Hold] = []
        for _ in 0..<(try reader.readCount(limit: StoredFile.holdsMax)) {
            holds.append(
                Hold(
                    address: try reader.readAddress(), since: try reader.readWallTime(),
                    until: try reader.readWallTime(), isDeleted: try reader.readBool()))
        }
        let digests = try reader.readRaw(StoredFile.partCount(ofLength: length) * SHA256.digestBytes)
        self.init(length: length, digests: digests, holds: holds)
        self.othersUntil = othersUntil
    }
}
