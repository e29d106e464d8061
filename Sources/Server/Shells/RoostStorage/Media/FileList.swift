import RoostCore
import RoostFiles
import RoostMedia
import Synchronization

/// The files that a node should have and their holds, noted outside the folders of both records. So a file that
/// vanishes with its records shows, and older records get their holds back. Safe on any thread that may wait for the
/// disk.
///
/// Each hold has a row, see ``ListedHold``. A row with a wrong checksum is free. Rows are written in place, so a full
/// disk takes a deletion. They are not synced: the records bring back what a power failure takes, and an older row
/// loses in a merge.
final class FileList: Sendable {
    private struct Row {
        let place: Int
        let hold: ListedHold
    }

    private struct State {
        /// For each of the 256 folders.
        var rows: [[FileID: [Row]]] = Array(repeating: [:], count: 256)
        /// The file of each row, in the order of the disk.
        var places: [FileID?] = []
        var freePlaces: [Int] = []

        init(_ bytes: [UInt8]) {
            let rowBytes: Int = ListedHold.rowBytes
            for place in 0..<bytes.count / rowBytes {
                let found: (FileID, ListedHold)? = ListedHold.decode(
                    Array(bytes[(place * rowBytes)...].prefix(rowBytes)))
                places.append(found?.0)
                if let (file, hold) = found {
                    self[file].append(Row(place: place, hold: hold))
                } else {
                    freePlaces.append(place)
                }
            }
        }

        subscript(file: FileID) -> [Row] {
            get { rows[Int(file.bytes[0])][file] ?? [] }
            set { rows[Int(file.bytes[0])][file] = newValue.isEmpty ? nil : newValue }
        }

        /// Returns the places that have changed.
        mutating func set(_ holds: [ListedHold], of file: FileID) -> Set<Int> {
            var (missing, staying, changed): ([ListedHold], [Row], Set<Int>) = (holds, [], [])
            for row in self[file] {
                if let index = missing.firstIndex(of: row.hold) {
                    missing.remove(at: index)
                    staying.append(row)
                } else {
                    places[row.place] = nil
                    freePlaces.append(row.place)
                    changed.insert(row.place)
                }
            }
            for hold in missing {
                let place: Int = freePlaces.popLast() ?? places.count
                if place == places.count { places.append(file) } else { places[place] = file }
                staying.append(Row(place: place, hold: hold))
                changed.insert(place)
            }
            self[file] = staying
            return changed
        }

        func bytes(at place: Int) -> [UInt8] {
            places[place].flatMap { file in self[file].first { $0.place == place }?.hold.row(of: file) }
                ?? FileList.freeRow
        }
    }

    private static let rowBytes: Int = ListedHold.rowBytes
    private static let freeRow: [UInt8] = Array(repeating: 0, count: rowBytes)
    /// Uploads wait while a portion is healed. It fills whole pages, so an unreadable one can be overwritten.
    private static let rowsInPortion: Int = 1024

    private let path: String
    private let files: any FileSystem
    /// Whether the disk may lack a change. The lock covers the file, and is taken first.
    private let isBehind: Mutex<Bool> = Mutex(false)
    /// Downloads take this lock, so nobody waits for the disk in it.
    private let state: Mutex<State>

    /// The name does not begin with `media`, so that a pattern for both folders spares it.
    static func path(in directory: String) -> String { directory + "/file-list" }

    /// Reads the whole rows of a data directory's list.
    init(in directory: String, files: any FileSystem) throws(StorageError) {
        let path: String = Self.path(in: directory)
        let bytes: [UInt8] =
            try unlessLost { () throws(StorageError) in try files.withFile(path, .read, files.contents(of:)) } ?? []
        (self.path, self.files) = (path, files)
        state = Mutex(State(bytes))
    }

    /// The files that belong into one of the 256 folders.
    func listing(_ index: Int) -> [FileID] { state.withLock { Array($0.rows[index].keys) } }

    /// Whether the node should still have a file. A picture may be in use after its hold has run out.
    func keeps(_ file: FileID, at now: WallTime) -> Bool {
        let listed: StoredFile = holds(of: file)
        return listed.isKept(at: now) || !listed.avatarOwners(endingBefore: .highest).isEmpty
    }

    /// A record that has only the listed holds.
    func holds(of file: FileID) -> StoredFile { completed(StoredFile(length: 0, digests: [], holds: []), of: file) }

    /// A record from the disk, with the holds and deletions that it lacks if it is an older copy.
    func completed(_ record: StoredFile, of file: FileID) -> StoredFile {
        state.withLock { $0[file] }.reduce(into: record) { $1.hold.merge(into: &$0) }
    }

    /// Takes over a completed record, or forgets the file. Call it on the file's writer.
    func note(_ record: StoredFile?, of file: FileID) throws(StorageError) {
        try isBehind.withLock { isBehind throws(StorageError) in
            let changed: Set<Int> = state.withLock { $0.set(record.map(ListedHold.all) ?? [], of: file) }
            for place in changed.sorted() {
                try write(state.withLock { $0.bytes(at: place) }, at: place, &isBehind)
            }
        }
    }

    /// Writes the list again if it is missing, or a write has failed. A check also finds a damaged or older one.
    func heal(isCheck: Bool) throws(StorageError) {
        let wasBehind: Bool = isBehind.withLock { exchange(&$0, with: false) }
        let count: Int = state.withLock { $0.places.count }
        guard isCheck || wasBehind || !files.exists(path) else { return }
        for first in stride(from: 0, to: count, by: Self.rowsInPortion) {
            try isBehind.withLock { isBehind throws(StorageError) in
                try heal((first..<count).prefix(Self.rowsInPortion), fromDisk: isCheck && first == 0, &isBehind)
            }
        }
    }

    private func heal(_ portion: Range<Int>, fromDisk: Bool, _ isBehind: inout Bool) throws(StorageError) {
        let wasBehind: Bool = exchange(&isBehind, with: true)
        let stored: [UInt8]? = try unlessLost { () throws(StorageError) in
            try files.withFile(path, .read) { open throws(StorageError) in
                if fromDisk { open.dropFromCache() }
                return try files.read(open, in: portion.lowerBound * Self.rowBytes..<portion.upperBound * Self.rowBytes)
            }
        }
        isBehind = wasBehind
        let bytes: [UInt8] = portion.flatMap { place in state.withLock { $0.bytes(at: place) } }
        if stored != bytes { try write(bytes, at: portion.lowerBound, &isBehind) }
    }

    private func write(_ bytes: [UInt8], at place: Int, _ isBehind: inout Bool) throws(StorageError) {
        let (wasBehind, exists): (Bool, Bool) = (exchange(&isBehind, with: true), files.exists(path))
        try files.withFile(path, exists ? .update : .create) { open throws(StorageError) in
            try files.write(open, at: place * Self.rowBytes, bytes)
        }
        isBehind = wasBehind || !exists
    }
}
