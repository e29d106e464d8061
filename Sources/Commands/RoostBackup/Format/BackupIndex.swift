import RoostCore

/// One backup: which entries of which packs belong to it. It needs no earlier index.
public struct BackupIndex: Sendable {
    /// The most backups that a target keeps.
    public static let keptMax = 10_000
    static let bytesMax = 1 << 30

    /// The backups of a target are numbered from 1.
    public let number: Int
    /// When the backup began. It has everything from before.
    public let time: WallTime
    /// The cluster at that time.
    public let facts: ClusterFacts
    /// How many backups the target keeps.
    let keep: Int
    /// The key of the index and of all its packs.
    let key: MasterKey?
    /// What the backup contains.
    public internal(set) var counts = BackupCounts()
    var packs: [Pack] = []
    /// The length of the index's own file.
    var indexBytes = 0
    /// The length of its spare; 0 without a whole one.
    var spareBytes: Int = 0
    /// `nil` if the backup is from release 0.7 or earlier, or its spare was lost.
    public internal(set) var notes: BackupNotes?
    /// The index or its spare, if only the other one is whole.
    public internal(set) var flaw: UnusableFile?

    /// The key that encrypts the backup; `nil` for none.
    public var keyID: MasterKey.ID? { key?.id }
    /// The length of all files that the backup needs.
    public var bytes: Int { length(of: packs) }
    /// The length of the files that it has added to the target.
    public var writtenBytes: Int { length(of: packs.filter { $0.number == number }) }
    /// Whether its run was told to leave out the files. Without notes, one that has no files counts too.
    public var isWithoutMedia: Bool { notes?.isWithoutMedia ?? (counts.files == 0) }

    var name: FileName { FileName(number: number) }

    private func length(of packs: [Pack]) -> Int {
        packs.reduce(indexBytes + spareBytes) { $0 + $1.bytes + (spareBytes == 0 ? 0 : $1.table.count) }
    }

    /// The setback after which this is the first backup.
    public var newSetback: Setback? { notes?.setback.flatMap { $0.after == number ? $0 : nil } }

    func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.writeCount(number)
        writer.writeNumber(time)
        writer.write(facts.cluster)
        writer.write(facts.origin)
        for count in [facts.generation, facts.slots, facts.clusterVersion, keep] { writer.writeCount(count) }
        counts.write(to: &writer)
        writer.writeCount(packs.count)
        for pack in packs { pack.write(to: &writer) }
        return FileSeal.hashedFile(writer.bytes, key: key)
    }

    static func decode(_ file: [UInt8], keys: Keyring?) throws -> BackupIndex {
        let (content, key): ([UInt8], MasterKey?) = try FileSeal.content(ofHashed: file, keys: keys)
        var reader = ByteReader(content)
        var index = BackupIndex(
            number: try reader.readCount(limit: FileName.numberMax), time: try reader.readWallTime(),
            facts: ClusterFacts(
                cluster: try reader.readUniqueID(), origin: try reader.readUniqueID(),
                generation: try reader.readCount(limit: FileName.numberMax),
                slots: try reader.readCount(limit: SlotCount.most.value),
                clusterVersion: try reader.readCount(limit: Int(UInt16.max))),
            keep: try reader.readCount(limit: keptMax), key: key, counts: try .read(from: &reader),
            indexBytes: file.count)
        if index.facts.isNewer {
            throw UnusableFile.Fault.unknownContent("cluster version \(index.facts.clusterVersion)")
        }
        let count: Int = try reader.readCount(limit: file.count)
        for _ in 0..<count { index.packs.append(try .read(from: &reader)) }
        try reader.finish()
        return index
    }
}
