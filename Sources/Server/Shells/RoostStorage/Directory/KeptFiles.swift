import RoostLog

/// The folder `damaged` of a data directory. For each open loss, it has the empty file `loss-KEY`, and this node's
/// damaged files as `loss-KEY-NAME`, which are hard links or whole copies. They also tell of a loss whose record is
/// gone.
package struct KeptFiles: Sendable {
    private static let pieceBytes: Int = 1024 * 1024
    private static let pageBytes: Int = 4096

    private let dataPath: String
    private let files: any FileSystem

    private var folder: String { dataPath + "/damaged" }

    package init(dataPath: String, files: any FileSystem = SystemFiles()) {
        (self.dataPath, self.files) = (dataPath, files)
    }

    /// The keys of the losses that have a file here.
    package func keys() throws(StorageError) -> Set<String> {
        Set(try names().compactMap(Self.key))
    }

    /// The files of those segments that still have one.
    package func paths(ofSegments numbers: Set<UInt32>) throws(StorageError) -> [String] {
        let log: String = DataDirectory.logPath(in: dataPath)
        guard !numbers.isEmpty, files.exists(log) else { return [] }
        return try files.names(in: log).compactMap(SegmentName.init(fileName:))
            .filter { numbers.contains($0.number) }.map { "\(log)/\($0.fileName)" }
    }

    package func mark(_ key: String) throws(StorageError) {
        let path: String = "\(folder)/loss-\(key)"
        guard !files.exists(path) else { return }
        try files.makeDirectory(folder)
        files.close(try files.open(path, .create))
        try syncName(path)
    }

    /// Keeps a file, if it still exists. Returns false if that needs a copy, and the disk has too little space for one.
    /// Call ``mark(_:)`` first.
    package func keep(_ path: String, for key: String) throws(StorageError) -> Bool {
        let target: String = "\(folder)/loss-\(key)-\(path.split(separator: "/").last ?? "")"
        guard files.exists(path), !files.exists(target) else { return true }
        do throws(StorageError) {
            try files.link(path, to: target)
        } catch .system {
            // Media may have a disk of their own.
            guard try copy(path, to: target) else { return false }
        }
        try syncName(target)
        return true
    }

    package func delete(_ keys: [String]) throws(StorageError) {
        guard !keys.isEmpty else { return }
        let doomed: [String] = try names().filter { Self.key(of: $0).map { keys.contains($0) } == true }
        for name in doomed { try files.delete("\(folder)/\(name)") }
        if !doomed.isEmpty { try files.syncDirectory(folder) }
    }

    /// A name that exists counts as stored, so it must not outlast a failed sync.
    private func syncName(_ path: String) throws(StorageError) {
        do throws(StorageError) {
            try files.syncDirectory(folder)
            try files.syncDirectory(dataPath)
        } catch {
            try files.delete(path)
            throw error
        }
    }

    private func copy(_ path: String, to target: String) throws(StorageError) -> Bool {
        let source: OpenFile? = try unlessLost { () throws(StorageError) in try files.open(path, .read) }
        // The disk gives nothing of it that could be kept.
        guard let source else { return true }
        defer { files.close(source) }
        let (length, space): (Int, DiskSpace) = (try files.size(of: source), try files.space(at: folder))
        guard space.freeBytes - length > space.totalBytes / 5 else { return false }
        let temporary: String = target + ".new"
        do throws(StorageError) {
            try files.withFile(temporary, .replace) { copy throws(StorageError) in
                try transfer(0..<length, from: source, to: copy, step: Self.pieceBytes)
                try files.truncate(copy, to: length)
                try files.syncData(copy)
            }
        } catch {
            try files.deleteIfPresent(temporary)
            throw error
        }
        try files.rename(temporary, to: target)
        return true
    }

    /// Pages that the disk cannot read stay zero.
    private func transfer(
        _ range: Range<Int>, from source: OpenFile, to copy: OpenFile, step: Int
    ) throws(StorageError) {
        for start in stride(from: range.lowerBound, to: range.upperBound, by: step) {
            let piece: Range<Int> = start..<min(start + step, range.upperBound)
            if let bytes = try unlessLost({ () throws(StorageError) in try files.read(source, in: piece) }) {
                try files.write(copy, at: start, bytes)
            } else if step > Self.pageBytes {
                try transfer(piece, from: source, to: copy, step: Self.pageBytes)
            }
        }
    }

    private func names() throws(StorageError) -> [String] {
        files.exists(folder) ? try files.names(in: folder) : []
    }

    private static func key(of name: String) -> String? {
        let words: [Substring] = name.split(separator: "-")
        return words.count > 1 && words[0] == "loss" && words[1].allSatisfy(\.isHexDigit) ? String(words[1]) : nil
    }
}
