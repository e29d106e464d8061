import RoostCore
import RoostFiles

/// The chat backups that were removed or overwritten lately. It is the value of the register `alice/retired`.
///
/// A thief can do all that the owner can, so no request of an account takes one away before its time.
public struct RetiredBackups: Equatable, Sendable {
    /// One state of a backup.
    public struct Version: Equatable, Sendable {
        /// The file that names the others.
        public let head: FileID
        /// When it goes.
        public let until: WallTime
    }

    /// What one device has saved for one code.
    public struct Series: Equatable, Sendable {
        /// The chain's first entry, and those by which one device has added the next, down to the writer.
        public let entries: [ChainEntry]
        /// The recovery code that opens it.
        public let code: DeviceID
        /// That code's public signing key.
        public let codeKey: [UInt8]
        /// The oldest first.
        public fileprivate(set) var versions: [Version] = []
        /// A stolen device can begin a chain with the same first entry again.
        fileprivate let chain: UInt64
        /// Orders by the entry from which the chain had both the writer and the code, and then by the writer's.
        fileprivate let rank: Int
    }

    private static let lifetime: TimeSpan = .days(14)
    private static let format: UInt8 = 1
    /// Together they fit into a register.
    private static let seriesBytesMax: Int = 32 * 1024
    private static let filesMax: Int = 4000

    /// By chain and rank. The last ones give way, so what a thief adds displaces nothing of the owner.
    public private(set) var series: [Series] = []
    /// By the first bytes of their ids. A file that is mistaken for another only stays longer.
    private var files: [UInt32: WallTime] = [:]
    /// Stands for the files that did not fit.
    private var allFilesUntil: WallTime = 0

    /// Until when a file must stay; 0 if none of these backups needs it.
    public func needs(_ file: FileID) -> WallTime { max(allFilesUntil, files[Self.short(file.bytes)] ?? 0) }

    /// Whether a version of this backup was retired within a day. An ordinary save then retires no other.
    public func hasRecent(_ backup: ChatBackups.Backup, chain: UInt64, at now: WallTime) -> Bool {
        series.contains { one in
            one.chain == chain && one.code == backup.code && one.entries.last?.device == backup.device
                && one.versions.last?.isRecent(until: now + Self.lifetime) == true
        }
    }

    /// Keeps a backup, if it is complete and the `entries` of the chain have its writer and its code.
    public mutating func add(_ backup: ChatBackups.Backup, chain: UInt64, entries: [ChainEntry], at now: WallTime) {
        guard let head = backup.head, let new = Series(backup, chain: chain, of: entries) else { return }
        let (index, until): (Int, WallTime) = (place(new), now + Self.lifetime)
        // The first of a day stays, however often the device saves afterwards.
        if series[index].versions.suffix(2).count(where: { $0.isRecent(until: until) }) == 2 {
            series[index].versions.removeLast()
        }
        series[index].versions.append(Version(head: head, until: until))
        while series.reduce(0, { $0 + $1.encode().count }) > Self.seriesBytesMax { series.removeLast() }
        guard index < series.count else { return }
        for id in backup.files.map(Self.short) { files[id] = max(until, files[id] ?? 0) }
        if files.count > Self.filesMax { (allFilesUntil, files) = (files.values.reduce(allFilesUntil, max), [:]) }
    }

    /// Forgets what has had its time.
    public mutating func expire(at now: WallTime) {
        for index in series.indices { series[index].versions.removeAll { $0.until <= now } }
        series.removeAll { $0.versions.isEmpty }
        files = files.filter { $0.value > now }
        if allFilesUntil <= now { allFilesUntil = 0 }
    }

    private mutating func place(_ new: Series) -> Int {
        let kin: [Int] = series.indices.filter {
            series[$0].chain == new.chain && series[$0].entries.first == new.entries.first
        }
        for index in kin where series[index].code == new.code && series[index].entries == new.entries { return index }
        let end: Int = kin.last.map { $0 + 1 } ?? series.count
        let index: Int = kin.first { series[$0].rank > new.rank } ?? end
        series.insert(new, at: index)
        return index
    }

    private static func short(_ id: [UInt8]) -> UInt32 { id.prefix(4).reduce(0) { $0 << 8 | UInt32($1) } }

    // MARK: Bytes

    /// Decodes a register's value, which may be empty.
    public init(stored: [UInt8]) throws(ByteReaderError) {
        guard !stored.isEmpty else { return }
        var reader: ByteReader = ByteReader(stored)
        guard try reader.readByte() == Self.format else { throw .invalidValue(field: "format of retired backups") }
        for _ in 0..<(try reader.readCount(limit: stored.count)) { series.append(try Series(from: &reader)) }
        allFilesUntil = try reader.readWallTime()
        for _ in 0..<(try reader.readCount(limit: Self.filesMax)) {
            let id: UInt32 = try reader.readUInt32()
            files[id] = try reader.readWallTime()
        }
        try reader.finish()
    }

    /// The register's value.
    public func encode() -> [UInt8] {
        guard !series.isEmpty else { return [] }
        var writer: ByteWriter = ByteWriter()
        writer.write(Self.format)
        writer.writeCount(series.count)
        for one in series { writer.writeRaw(one.encode()) }
        writer.writeNumber(allFilesUntil)
        writer.writeCount(files.count)
        for (id, until) in files.sorted(by: { $0.key < $1.key }) {
            writer.writeFixed(id)
            writer.writeNumber(until)
        }
        return writer.bytes
    }
}

extension RetiredBackups.Version {
    /// One from a clock that was far ahead must not stop later ones.
    fileprivate func isRecent(until end: WallTime) -> Bool { max(until, end) < min(until, end) + TimeSpan.days(1) }
}

extension RetiredBackups.Series {
    fileprivate init?(_ backup: ChatBackups.Backup, chain: UInt64, of all: [ChainEntry]) {
        guard let writer = all.firstIndex(where: { $0.device == backup.device }),
            let code = all.firstIndex(where: { $0.device == backup.code }), case .add(let key) = all[code].change
        else { return nil }
        var path: [ChainEntry] = [all[writer]]
        for entry in all[..<writer].reversed() where entry.device == path.last?.signer { path.append(entry) }
        let order: Int = max(writer, code) * Limits.chainEntriesMax + writer
        self.init(entries: path.reversed(), code: backup.code, codeKey: key, chain: chain, rank: order)
    }

    fileprivate init(from reader: inout ByteReader) throws(ByteReaderError) {
        var path: [ChainEntry] = []
        for _ in 0..<(try reader.readCount(limit: Limits.chainEntriesMax)) {
            guard let entry = ChainEntry(try reader.readRaw(ChainEntry.byteCount)) else {
                throw .invalidValue(field: "entry of a retired backup")
            }
            path.append(entry)
        }
        self.init(
            entries: path, code: try reader.readID(), codeKey: try reader.readRaw(Ed25519.keyBytes),
            chain: try reader.readCounter(),
            rank: try reader.readCount(limit: Limits.chainEntriesMax * Limits.chainEntriesMax))
        for _ in 0..<(try reader.readCount(limit: reader.left)) {
            guard let head = FileID(try reader.readRaw(SHA256.digestBytes)) else {
                throw .invalidValue(field: "head of a retired backup")
            }
            versions.append(RetiredBackups.Version(head: head, until: try reader.readWallTime()))
        }
    }

    fileprivate func encode() -> [UInt8] {
        var writer: ByteWriter = ByteWriter()
        writer.writeCount(entries.count)
        for entry in entries { writer.writeRaw(entry.bytes) }
        writer.writeFixed(code)
        writer.writeRaw(codeKey)
        writer.writeCounter(chain)
        writer.writeCount(rank)
        writer.writeCount(versions.count)
        for version in versions {
            writer.writeRaw(version.head.bytes)
            writer.writeNumber(version.until)
        }
        return writer.bytes
    }
}
