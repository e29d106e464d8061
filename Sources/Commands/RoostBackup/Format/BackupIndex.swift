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

    /// The key that encrypts the backup; `nil` for none.
    public var keyID: MasterKey.ID? { key?.id }
    /// The length of all files that the backup needs.
    public var bytes: Int { packs.reduce(indexBytes) { $0 + $1.bytes } }
    /// The length of the files that it has added to the target.
    public var writtenBytes: Int { packs.filter { $0.number == number }.reduce(indexBytes) { $0 + $1.bytes } }

    var name: FileName { FileName(number: number) }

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
        let seal = FileSeal(key)
        let file: [UInt8] = seal.header + seal.seal(writer.bytes, position: 0, isLast: true)
        return file + SHA256.hash(file)
    }

    /// The hash comes first, so that damage is not taken for another key or a newer format.
    static func decode(_ file: [UInt8], keys: Keyring?) throws -> BackupIndex {
        let body = Array(file.dropLast(SHA256.digestBytes))
        guard SHA256.hash(body) == Array(file.suffix(SHA256.digestBytes)) else { throw UnusableFile.Fault.damaged }
        let seal = try FileSeal(of: body, keys: keys)
        var reader = ByteReader(try seal.open(body[FileSeal.headerBytes...], position: 0, isLast: true))
        var index = BackupIndex(
            number: try reader.readCount(limit: FileName.numberMax), time: try reader.readWallTime(),
            facts: ClusterFacts(
                cluster: try reader.readUniqueID(), origin: try reader.readUniqueID(),
                generation: try reader.readCount(limit: FileName.numberMax),
                slots: try reader.readCount(limit: SlotCount.most.value),
                clusterVersion: try reader.readCount(limit: Int(UInt16.max))),
            keep: try reader.readCount(limit: keptMax), key: seal.master, counts: try .read(from: &reader),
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
