import RoostCore

/// One row of a pack's table: an account, the record of a file, or a piece of a file.
struct PackEntry: Sendable {
    enum Kind: UInt8 {
        case account = 1
        case file, piece
    }

    /// What tells the entries of a slot apart.
    struct Key: Hashable {
        let kind: Kind
        let name: String
        var piece = 0
    }

    static let bytesMax = 1 << 30
    static let nameBytesMax = 1024
    /// The longest file that a node stores: `UploadTerms.lengthMax`. It also limits the memory of ``pieces``.
    static let fileBytesMax = 1 << 36

    let slot: Int
    let key: Key
    var version: UInt64 = 0
    var counts = BackupCounts()
    /// For the record of a file: the length of its content.
    var fileBytes = 0
    /// The row in the table.
    var position = 0
    /// Where the segment is in the pack.
    var range: Range<Int> = 0..<0

    /// For the record of a file: its pieces.
    var pieces: [Key] {
        (0..<BackupFile.pieces(inLength: fileBytes)).map { Key(kind: .piece, name: key.name, piece: $0) }
    }

    func write(to writer: inout ByteWriter) {
        writer.writeCount(slot)
        writer.write(key.kind.rawValue)
        writer.writeText(key.name)
        writer.writeCount(key.piece)
        writer.writeFixed(version)
        counts.write(to: &writer)
        writer.writeCount(fileBytes)
        writer.writeCount(range.count)
    }

    /// Decodes the table of a pack.
    static func table(_ bytes: [UInt8], of pack: Pack) throws -> [PackEntry] {
        var reader = ByteReader(bytes)
        var entries: [PackEntry] = []
        var offset: Int = FileSeal.headerBytes
        for position in 0..<pack.entries {
            let slot: Int = try reader.readCount(limit: SlotCount.most.value)
            guard slot >= pack.firstSlot, let kind = Kind(rawValue: try reader.readByte()) else {
                throw UnusableFile.Fault.damaged
            }
            let key = Key(
                kind: kind, name: try reader.readText(limit: nameBytesMax),
                piece: try reader.readCount(limit: fileBytesMax))
            var entry = PackEntry(
                slot: slot, key: key, version: try reader.readUInt64(), counts: try .read(from: &reader),
                fileBytes: try reader.readCount(limit: fileBytesMax), position: position)
            let length: Int = try reader.readCount(limit: pack.tableOffset - offset)
            entry.range = offset..<offset + length
            offset += length
            entries.append(entry)
        }
        try reader.finish()
        return entries
    }
}
