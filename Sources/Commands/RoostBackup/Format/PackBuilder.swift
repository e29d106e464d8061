import RoostCore

/// A pack that is being filled, in the order of the slots.
struct PackBuilder {
    private let seal: FileSeal
    private var file: [UInt8]
    private var table = ByteWriter()
    private var entries = 0
    private var firstSlot = 0

    init(key: MasterKey?) {
        seal = FileSeal(key)
        file = seal.header
    }

    var isEmpty: Bool { entries == 0 }
    var isFull: Bool { file.count >= Pack.fullBytes || entries == Pack.entriesMax }

    mutating func add(_ entry: PackEntry, _ bytes: [UInt8]) throws(BackupError) {
        guard bytes.count <= PackEntry.bytesMax, entry.key.name.utf8.count <= PackEntry.nameBytesMax else {
            throw .invalidAnswer(name: entry.key.name)
        }
        if isEmpty { firstSlot = entry.slot }
        var entry: PackEntry = entry
        let start: Int = file.count
        file += seal.seal(bytes, position: entries, isLast: false)
        entry.range = start..<file.count
        entry.write(to: &table)
        entries += 1
    }

    /// Ends the pack and begins the next one.
    mutating func finish(number: Int, now: WallTime) -> (pack: Pack, file: [UInt8]) {
        defer { self = PackBuilder(key: seal.master) }
        let tableOffset: Int = file.count
        file += seal.seal(table.bytes, position: entries, isLast: true)
        let pack = Pack(
            number: number, salt: seal.salt, hash: SHA256.hash(file), bytes: file.count, tableOffset: tableOffset,
            firstSlot: firstSlot, entries: entries, current: [UInt8](repeating: 0xFF, count: (entries + 7) / 8),
            currentBytes: tableOffset - FileSeal.headerBytes, staleSince: 0, checkedAt: now)
        return (pack, file)
    }
}
