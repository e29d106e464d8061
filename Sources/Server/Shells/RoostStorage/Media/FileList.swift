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
        let offset: Int
        let keptUntil: WallTime
        let changedAt: WallTime
    }

    private struct State {
        /// For each of the 256 folders.
        var rows: [[FileID: Row]] = Array(repeating: [:], count: 256)
        var freeOffsets: [Int] = []
        var length: Int = 0
        /// Whether the disk may lack a change.
        var isBehind: Bool = false

        subscript(file: FileID) -> Row? {
            get { rows[Int(file.bytes[0])][file] }
            set { rows[Int(file.bytes[0])][file] = newValue }
        }
    }

    private static let rowBytes: Int = 52

    private let path: String
    private let files: any FileSystem
    /// The lock covers the file too.
    private let state: Mutex<State>

    /// The name does not begin with `media`, so that a pattern for both folders spares it.
    static func path(in directory: String) -> String { directory + "/file-list" }

    /// Reads the whole rows of a data directory's list.
    init(in directory: String, files: any FileSystem) throws(StorageError) {
        let path: String = Self.path(in: directory)
        let bytes: [UInt8] = try Self.read(path, files)
        var found = State(length: bytes.count - bytes.count % Self.rowBytes)
        for offset in stride(from: 0, to: found.length, by: Self.rowBytes) {
            guard let (file, row) = Self.decode(bytes, at: offset) else {
                found.freeOffsets.append(offset)
                continue
            }
            // A power failure can leave two rows of one file.
            if let other = exchange(&found[file], with: row) { found.freeOffsets.append(other.offset) }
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
            let offset: Int = state[file]?.offset ?? state.freeOffsets.popLast() ?? state.length
            let row = Row(offset: offset, keptUntil: record.keptUntil, changedAt: record.changedAt)
            guard exchange(&state[file], with: row) != row else { return }
            state.length = max(state.length, offset + Self.rowBytes)
            try write(Self.encode(file, row), at: offset, &state)
        }
    }

    func remove(_ file: FileID) throws(StorageError) {
        try state.withLock { state throws(StorageError) in
            guard let row = state[file].take() else { return }
            state.freeOffsets.append(row.offset)
            try write([UInt8](repeating: 0, count: Self.rowBytes), at: row.offset, &state)
        }
    }

    /// Writes the list again if it is missing, or a write has failed. A check also finds a damaged or older one.
    func heal(isCheck: Bool) throws(StorageError) {
        try state.withLock { state throws(StorageError) in
            guard state.length > 0, isCheck || state.isBehind || !files.exists(path) else { return }
            var bytes = [UInt8](repeating: 0, count: state.length)
            for (file, row) in state.rows.joined() {
                bytes.replaceSubrange(row.offset..<row.offset + Self.rowBytes, with: Self.encode(file, row))
            }
            if try !Self.read(path, files).starts(with: bytes) { try write(bytes, at: 0, &state) }
            state.isBehind = false
        }
    }

    private func isAhead(of record: StoredFile?, of file: FileID, at now: WallTime) -> Bool {
        guard let row = state.withLock({ $0[file] }), row.keptUntil > now else { return false }
        return record.map { $0.changedAt < row.changedAt } ?? true
    }

    private func write(_ bytes: [UInt8], at offset: Int, _ state: inout State) throws(StorageError) {
        let (wasBehind, exists): (Bool, Bool) = (exchange(&state.isBehind, with: true), files.exists(path))
        try files.withFile(path, exists ? .update : .create) { open throws(StorageError) in
            try files.write(open, at: offset, bytes)
        }
        state.isBehind = wasBehind || !exists
    }

    private static func read(_ path: String, _ files: any FileSystem) throws(StorageError) -> [UInt8] {
        try unlessLost { () throws(StorageError) in
            try files.withFile(path, .read) { open throws(StorageError) in
                open.dropFromCache()
                return try files.contents(of: open)
            }
        } ?? []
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

    private static func decode(_ list: [UInt8], at offset: Int) -> (FileID, Row)? {
        let bytes: [UInt8] = Array(list[offset..<offset + rowBytes])
        do throws(ByteReaderError) {
            var reader = ByteReader(bytes)
            guard let file = FileID(try reader.readRaw(SHA256.digestBytes)) else { return nil }
            let row = Row(
                offset: offset, keptUntil: WallTime(clamping: try reader.readUInt64()),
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
