import RoostCore

/// The spare of an index: the same bytes once more, and the notes of its run.
struct IndexSpare {
    let index: [UInt8]
    /// `nil` if a later run has written the spare.
    let notes: BackupNotes?
    let key: MasterKey?

    func encode() -> [UInt8] {
        var writer = ByteWriter()
        writer.writeBytes(index)
        writer.write(notes != nil)
        notes?.write(to: &writer)
        return FileSeal.hashedFile(writer.bytes, key: key)
    }

    static func decode(_ file: [UInt8], keys: Keyring?) throws -> IndexSpare {
        let (content, key): ([UInt8], MasterKey?) = try FileSeal.content(ofHashed: file, keys: keys)
        var reader = ByteReader(content)
        let index: [UInt8] = try reader.readBytes(limit: BackupIndex.bytesMax)
        let hasNotes: Bool = try reader.readBool()
        return IndexSpare(index: index, notes: hasNotes ? try BackupNotes.read(from: &reader) : nil, key: key)
    }
}
