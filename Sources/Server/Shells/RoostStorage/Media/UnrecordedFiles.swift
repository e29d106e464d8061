import RoostCore
import RoostFiles
import RoostMedia

/// The files that a node should have, but whose records it cannot read. The index lacks them, and a backup must not.
struct UnrecordedFiles: Sendable {
    /// Only its ids and their order count.
    private var files = FileIndex()

    mutating func insert(_ file: FileID) {
        files[file] = IndexedFile(
            file, StoredFile(length: 0, digests: [], holds: []), hasBytes: false, isDamaged: true, filesMove: false,
            limits: MediaLimits(), now: 0)
    }

    mutating func remove(_ file: FileID) {
        // The first write allocates the table.
        if files[file] != nil { files[file] = nil }
    }

    /// A page of `index` that also has these files, with the digest of a damaged one.
    func page(of places: Range<Int>, after last: FileID?, with index: FileIndex) -> [FileDigest] {
        let own: [FileDigest] = files.page(of: places, after: last)
        let indexed: [FileDigest] = index.page(of: places, after: last)
        guard !own.isEmpty else { return indexed }
        var both = FileIndex()
        for case .file(let file, _) in own + indexed { both[file] = index[file] ?? files[file] }
        return both.page(of: places, after: last)
    }
}
