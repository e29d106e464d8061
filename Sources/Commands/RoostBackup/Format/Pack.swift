import RoostCore

/// What an index says about a pack: a file with many entries, which never changes.
struct Pack: Sendable {
    /// A pack ends at this length. It is held in memory, and its sync must not delay a log on the same disk for long.
    static let fullBytes = 8 << 20
    static let entriesMax = 16_384
    private static let bytesMax = 2 * PackEntry.bytesMax

    /// The backup that wrote it.
    let number: Int
    let salt: [UInt8]
    let hash: [UInt8]
    let bytes: Int
    let tableOffset: Int
    let firstSlot: Int
    let entries: Int
    /// A bit for each entry, set if it belongs to this index's backup.
    var current: [UInt8]
    var currentBytes: Int
    /// When a backup first left out one of the entries; 0 if none has.
    var staleSince: WallTime
    /// When a backup last wrote it, or chose it to be read again.
    var checkedAt: WallTime

    var name: FileName { FileName(number: number, pack: salt.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }) }
    var staleBytes: Int { tableOffset - FileSeal.headerBytes - currentBytes }

    var table: Range<Int> { tableOffset..<bytes }

    func isCurrent(_ entry: PackEntry) -> Bool { isCurrent(position: entry.position) }
    func isCurrent(position: Int) -> Bool { current[position / 8] & Pack.bit(at: position) != 0 }

    mutating func keep(_ entry: PackEntry) {
        guard !isCurrent(entry) else { return }
        current[entry.position / 8] |= Pack.bit(at: entry.position)
        currentBytes += entry.range.count
    }

    /// The same pack without any current entry.
    var emptied: Pack {
        var pack: Pack = self
        pack.current = [UInt8](repeating: 0, count: current.count)
        pack.currentBytes = 0
        return pack
    }

    private static func bit(at position: Int) -> UInt8 { 1 << UInt8(position % 8) }

    func write(to writer: inout ByteWriter) {
        writer.writeCount(number)
        writer.writeRaw(salt + hash)
        for count in [bytes, tableOffset, firstSlot, entries] { writer.writeCount(count) }
        writer.writeBytes(current)
        writer.writeCount(currentBytes)
        writer.writeNumber(staleSince)
        writer.writeNumber(checkedAt)
    }

    static func read(from reader: inout ByteReader) throws -> Pack {
        let pack = Pack(
            number: try reader.readCount(limit: FileName.numberMax), salt: try reader.readRaw(FileSeal.saltBytes),
            hash: try reader.readRaw(SHA256.digestBytes), bytes: try reader.readCount(limit: bytesMax),
            tableOffset: try reader.readCount(limit: bytesMax),
            firstSlot: try reader.readCount(limit: SlotCount.most.value),
            entries: try reader.readCount(limit: entriesMax), current: try reader.readBytes(limit: entriesMax),
            currentBytes: try reader.readCount(limit: bytesMax), staleSince: try reader.readWallTime(),
            checkedAt: try reader.readWallTime())
        guard pack.staleBytes >= 0, pack.tableOffset < pack.bytes, pack.current.count == (pack.entries + 7) / 8 else {
            throw UnusableFile.Fault.damaged
        }
        return pack
    }
}
