import RoostCore

/// A control file with a second copy, `NAME.copy`, so that either may be damaged, missing or older.
///
/// Release 0.7 reads and writes only the first, which therefore has no counter. Instead, the copy remembers earlier
/// contents: the first file is the newer one unless it has one of these.
///
/// The copy contains `count | 8 bytes of the SHA-256 of each earlier content | length | content`.
struct ControlFilePair {
    static let copySuffix: String = ".copy"
    private static let historyMax: Int = 500
    private static let digestBytes: Int = 8

    /// What the two files contain; `nil` for one that is missing or damaged.
    struct Reading {
        fileprivate(set) var first: [UInt8]?
        fileprivate(set) var copy: [UInt8]?
        fileprivate var history: [[UInt8]] = []
        fileprivate var isDamaged: Bool = false

        var newest: [UInt8]? { first.flatMap { history.contains(digest(of: $0)) ? nil : $0 } ?? copy }
    }

    let first: ControlFile
    private let copy: ControlFile

    init(directory: String, name: String, files: any FileSystem) {
        first = ControlFile(directory: directory, name: name, files: files)
        copy = ControlFile(directory: directory, name: name + ControlFilePair.copySuffix, files: files)
    }

    /// Reads the newest whole content; `nil` when neither file exists.
    func read() throws(StorageError) -> [UInt8]? {
        let reading: Reading = try readBoth()
        guard reading.newest != nil || !reading.isDamaged else { throw .controlFileDamaged(path: first.path) }
        return reading.newest
    }

    func readBoth() throws(StorageError) -> Reading {
        var reading = Reading()
        reading.first = try read(first, isDamaged: &reading.isDamaged)
        guard let bytes = try read(copy, isDamaged: &reading.isDamaged) else { return reading }
        do throws(ByteReaderError) {
            var reader = ByteReader(bytes)
            var history: [[UInt8]] = []
            for _ in 0..<(try reader.readCount(limit: ControlFilePair.historyMax)) {
                history.append(try reader.readRaw(ControlFilePair.digestBytes))
            }
            (reading.copy, reading.history) = (try reader.readBytes(limit: ControlFile.bytesMax), history)
        } catch {
            reading.isDamaged = true
        }
        return reading
    }

    /// Replaces both files, one after the other. Returns when they are on stable storage.
    func write(_ content: [UInt8]) throws(StorageError) {
        let before: Reading = try readBoth()
        var history: [[UInt8]] = before.history
        for case let earlier? in [before.copy, before.first] {
            let digest: [UInt8] = ControlFilePair.digest(of: earlier)
            if !history.contains(digest) { history.append(digest) }
        }
        let own: [UInt8] = ControlFilePair.digest(of: content)
        history = history.filter { $0 != own }.suffix(ControlFilePair.historyMax)
        var writer = ByteWriter()
        writer.writeCount(history.count)
        for digest in history { writer.writeRaw(digest) }
        writer.writeBytes(content)
        try first.write(content)
        try copy.write(writer.bytes)
    }

    private func read(_ file: ControlFile, isDamaged: inout Bool) throws(StorageError) -> [UInt8]? {
        do throws(StorageError) {
            return try file.read(fromDisk: true)
        } catch {
            guard error.isLossOfBytes else { throw error }
            isDamaged = true
        }
        return nil
    }

    private static func digest(of content: [UInt8]) -> [UInt8] { Array(SHA256.hash(content).prefix(digestBytes)) }
}
