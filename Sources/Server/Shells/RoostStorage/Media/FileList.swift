import RoostCore
import RoostFiles
import RoostMedia
import Synchronization

/// The files that a node should have, noted outside the folders of both records. So a file that vanishes together with
/// its records shows. Safe on any thread that may wait for the disk.
///
/// Each file has a row, `id 32 | kept until 8 | last change of a hold 8 | CRC-32C 4`, in little-endian order. A row
/// with a wrong checksum is free. Rows are written in place, so a full disk takes a deletion. They are not synced: the
/// records bring back what a power failure takes, and the row of an expired file asks for nothing.
final class FileList: Sendable {
    private struct Row: Equatable {
        let place: Int
        let keptUntil: WallTime
        let changedAt: WallTime
    }

    private struct State {
        /// For each of the 256 folders.
        var rows: [[FileID: Row]] = Array(repeating: [:], count: 256)
        /// The file of each row, in the order of the disk.
        var places: [FileID?] = []
        var freePlaces: [Int] = []
        /// Whether the disk may lack a change.
        var isBehind: Bool = false

        subscript(file: FileID) -> Row? {
            get { rows[Int(file.bytes[0])][file] }
            set { rows[Int(file.bytes[0])][file] = newValue }
        }

        mutating func free(_ row: Row) {
            places[row.place] = nil
            freePlaces.append(row.place)
        }
    }

    private static let rowBytes: Int = 52
    private static let freeRow: [UInt8] = Array(repeating: 0, count: rowBytes)
    /// Uploads wait while a portion is healed. It fills whole pages, so an unreadable one can be overwritten.
    private static let rowsInPortion: Int = 1024

    private let path: String
    private let files: any FileSystem
    /// The lock covers the file too.
    private let state: Mutex<State>

    /// The name does not begin with `media`, so that a pattern for both folders spares it.
    static func path(in directory: String) -> String { directory + "/file-list" }

    /// Reads the whole rows of a data directory's list.
    init(in directory: String, files: any FileSystem) throws(StorageError) {
        let path: String = Self.path(in: directory)
        let bytes: [UInt8] =
            try unlessLost { () throws(StorageError) in try files.withFile(path, .read, files.contents(of:)) } ?? []
        var found = State(places: Array(repeating: nil, count: bytes.count / Self.rowBytes))
        for place in found.places.indices {
            guard let (file, row) = Self.decode(bytes, at: place) else {
                found.freePlaces.append(place)
                continue
            }
            found.places[place] = file
            // A power failure can leave two rows of one file.
            if let other = exchange(&found[file], with: row) { found.free(other) }
        }
        (self.path, self.files) = (path, files)
        state = Mutex(found)
    }

    /// The files that belong into one of the 256 folders.
    func listing(_ index: Int) -> [FileID] { state.withLock { Array($0.rows[index].keys) } }

    /// Whether the node should still have a file, although its record is missing, or is an older one that has run out.
    func misses(_ file: FileID, with record: StoredFile?, at now: WallTime) -> Bool {
        record?.isKept(at: now) != true && isAhead(of: record, of: file, at: now)
    }

    /// Takes over a record that is on the disk, unless it is older than the row. Call it on the file's writer.
    func note(_ record: StoredFile?, of file: FileID, at now: WallTime) throws(StorageError) {
        guard !isAhead(of: record, of: file, at: now) else { return }
        guard let record, record.isKept(at: now) else { return try remove(file) }
        try state.withLock { state throws(StorageError) in
            let place: Int = state[file]?.place ?? state.freePlaces.popLast() ?? state.places.count
            let row = Row(place: place, keptUntil: record.keptUntil, changedAt: record.changedAt)
            guard exchange(&state[file], with: row) != row else { return }
            if place == state.places.count { state.places.append(nil) }
            if state.places[place] == nil { state.places[place] = file }
            try write(Self.encode(file, row), at: place, &state)
        }
    }

    func remove(_ file: FileID) throws(StorageError) {
        try state.withLock { state throws(StorageError) in
            guard let row = state[file].take() else { return }
            state.free(row)
            try write(Self.freeRow, at: row.place, &state)
        }
    }

    /// Writes the list again if it is missing, or a write has failed. A check also finds a damaged or older one.
    func heal(isCheck: Bool) throws(StorageError) {
        let (count, isBehind): (Int, Bool) = state.withLock { ($0.places.count, exchange(&$0.isBehind, with: false)) }
        guard isCheck || isBehind || !files.exists(path) else { return }
        for first in stride(from: 0, to: count, by: Self.rowsInPortion) {
            try state.withLock { state throws(StorageError) in
                try heal((first..<count).prefix(Self.rowsInPortion), fromDisk: isCheck && first == 0, &state)
            }
        }
    }

    private func heal(_ portion: Range<Int>, fromDisk: Bool, _ state: inout State) throws(StorageError) {
        let wasBehind: Bool = exchange(&state.isBehind, with: true)
        let stored: [UInt8]? = try unlessLost { () throws(StorageError) in
            try files.withFile(path, .read) { open throws(StorageError) in
                if fromDisk { open.dropFromCache() }
                return try files.read(open, in: portion.lowerBound * Self.rowBytes..<portion.upperBound * Self.rowBytes)
            }
        }
        state.isBehind = wasBehind
        let bytes: [UInt8] = state.places[portion].flatMap { file -> [UInt8] in
            guard let file, let row = state[file] else { return Self.freeRow }
            return Self.encode(file, row)
        }
        if stored != bytes { try write(bytes, at: portion.lowerBound, &state) }
    }

    private func isAhead(of record: StoredFile?, of file: FileID, at now: WallTime) -> Bool {
        guard let row = state.withLock({ $0[file] }), row.keptUntil > now else { return false }
        return record.map { $0.changedAt < row.changedAt } ?? true
    }

    private func write(_ bytes: [UInt8], at place: Int, _ state: inout State) throws(StorageError) {
        let (wasBehind, exists): (Bool, Bool) = (exchange(&state.isBehind, with: true), files.exists(path))
        try files.withFile(path, exists ? .update : .create) { open throws(StorageError) in
            try files.write(open, at: place * Self.rowBytes, bytes)
        }
        state.isBehind = wasBehind || !exists
    }

    private static func encode(_ file: FileID, _ row: Row) -> [UInt8] {
        var writer = ByteWriter(capacity: rowBytes)
        writer.writeRaw(file.bytes)
        writer.writeFixed(row.keptUntil.milliseconds)
        writer.writeFixed(row.changedAt.milliseconds)
        let checksum: UInt32 = CRC32C.checksum(writer.bytes)
        writer.writeFixed(checksum)
        return writer.bytes
    }

    private static func decode(_ list: [UInt8], at place: Int) -> (FileID, Row)? {
        let bytes: [UInt8] = Array(list[place * rowBytes..<(place + 1) * rowBytes])
        do throws(ByteReaderError) {
            var reader = ByteReader(bytes)
            guard let file = FileID(try reader.readRaw(SHA256.digestBytes)) else { return nil }
            let row = Row(
                place: place, keptUntil: WallTime(clamping: try reader.readUInt64()),
                changedAt: WallTime(clamping: try reader.readUInt64()))
            return encode(file, row) == bytes ? (file, row) : nil
        } catch {
            return nil
        }
    }
}

extension StoredFile {
    /// A deletion or a merge does not lower it, so it tells an older copy of a record.
    fileprivate var changedAt: WallTime { holds.map(\.since).max() ?? 0 }
}
