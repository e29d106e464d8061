import RoostCore
import RoostLog

/// What the log had on stable storage, noted outside its folder. It tells a torn end from a lost one. The note follows
/// the syncs, so an outdated one says too little, and never too much.
///
/// `mark | list`. The mark is `position 8 | the open segment's entry | CRC-32C 4`, and the list `count | entries |
/// CRC-32C 4`. An entry is `number 4 | tag 8 | bytes 4 | records 4 | begin 8`, in little-endian order.
struct LogLengths {
    /// One segment.
    struct Entry {
        let name: SegmentName
        let extent: SegmentExtent
        let begun: WallTime

        /// Whether it was sealed without a record.
        var isEmptyForGood: Bool { extent.records == 0 && extent.bytes > LogFormat.segmentHeaderBytes }
    }

    /// The sequence number after the last synced record.
    private(set) var position: UInt64 = SegmentWriter.firstLSN
    private(set) var entries: [UInt32: Entry] = [:]

    subscript(name: SegmentName) -> Entry? { entries[name.number].flatMap { $0.name == name ? $0 : nil } }

    /// Reads the note of a data directory. It is empty if the file is missing or damaged.
    static func read(in directory: String, _ files: any FileSystem) throws(StorageError) -> LogLengths {
        guard let bytes = try files.contentsUnlessLost(at: path(in: directory)) else { return LogLengths() }
        do throws(ByteReaderError) {
            return try decode(bytes)
        } catch {
            return LogLengths()
        }
    }

    fileprivate static func path(in directory: String) -> String { directory + "/log-lengths" }

    private static func decode(_ bytes: [UInt8]) throws(ByteReaderError) -> LogLengths {
        var reader = ByteReader(bytes)
        let position: UInt64 = try reader.readUInt64()
        let open: Entry = try entry(from: &reader)
        _ = try reader.readUInt32()
        var listed: [Entry] = []
        for _ in 0..<(try reader.readCount(limit: bytes.count)) { listed.append(try entry(from: &reader)) }
        // The rest of a longer list may follow.
        guard bytes.starts(with: mark(open, position: position) + list(listed)), position < 1 << 62 else {
            throw .invalidValue(field: "checksum")
        }
        // A log without any record has nothing to lose, and uses its numbers again.
        guard position > SegmentWriter.firstLSN else { return LogLengths() }
        var lengths = LogLengths(position: position)
        for entry in listed { lengths.entries[entry.name.number] = entry.name == open.name ? open : entry }
        return lengths
    }

    private static func entry(from reader: inout ByteReader) throws(ByteReaderError) -> Entry {
        let name = SegmentName(number: try reader.readUInt32(), tag: try reader.readUInt64())
        let (bytes, records): (UInt32, UInt32) = (try reader.readUInt32(), try reader.readUInt32())
        guard name.number < .max else { throw .invalidValue(field: "segment number") }
        return Entry(
            name: name, extent: SegmentExtent(bytes: Int(bytes), records: records == .max ? nil : Int(records)),
            begun: WallTime(clamping: try reader.readUInt64()))
    }

    fileprivate static func mark(_ open: Entry, position: UInt64) -> [UInt8] {
        var writer = ByteWriter(capacity: 40)
        writer.writeFixed(position)
        return finish(&writer, with: CollectionOfOne(open))
    }

    fileprivate static func list(_ entries: [Entry]) -> [UInt8] {
        var writer = ByteWriter()
        writer.writeCount(entries.count)
        return finish(&writer, with: entries)
    }

    private static func finish(_ writer: inout ByteWriter, with entries: some Sequence<Entry>) -> [UInt8] {
        for entry in entries {
            writer.writeFixed(entry.name.number)
            writer.writeFixed(entry.name.tag)
            writer.writeFixed(UInt32(clamping: entry.extent.bytes))
            writer.writeFixed(UInt32(clamping: entry.extent.records ?? .max))
            writer.writeFixed(entry.begun.milliseconds)
        }
        let checksum: UInt32 = CRC32C.checksum(writer.bytes)
        writer.writeFixed(checksum)
        return writer.bytes
    }
}

extension LogLengths.Entry {
    init(_ state: SegmentState) {
        self.init(name: state.name, extent: state.extent, begun: state.begun)
    }

    /// A missing segment, of which only the number matters.
    init(lost number: UInt32) {
        self.init(
            name: SegmentName(number: number, tag: 0), extent: SegmentExtent(bytes: 0, records: nil),
            begun: WallTime(unchecked: 0))
    }
}

/// Writes ``LogLengths`` in place and without a sync, so that no message waits for it and a full disk takes it.
final class LogLengthsWriter {
    private let path: String
    private let files: any FileSystem
    private let onFailure: (StorageError) -> Void
    /// `nil` before the first list, and from a failure to the next list.
    private var file: OpenFile?
    /// On a full disk, the log writes its lists again with each group. Only the first failure in a row is reported.
    private var isFailing: Bool = false

    init(directory: String, files: any FileSystem, onFailure: @escaping (StorageError) -> Void) {
        path = LogLengths.path(in: directory)
        self.files = files
        self.onFailure = onFailure
    }

    deinit {
        close()
    }

    /// Notes all segments. It opens the file again, which may have been removed.
    func write(_ entries: [LogLengths.Entry], open: LogLengths.Entry, position: UInt64) {
        close()
        do throws(StorageError) {
            file = try files.open(path, files.exists(path) ? .update : .create)
        } catch {
            return failed(error)
        }
        write(LogLengths.mark(open, position: position) + LogLengths.list(entries))
    }

    /// Notes a sync of the open segment.
    func write(open: LogLengths.Entry, position: UInt64) {
        write(LogLengths.mark(open, position: position))
    }

    private func write(_ bytes: [UInt8]) {
        guard let file else { return }
        do throws(StorageError) {
            try files.write(file, at: 0, bytes)
            isFailing = false
        } catch {
            failed(error)
        }
    }

    private func failed(_ error: StorageError) {
        close()
        if !exchange(&isFailing, with: true) { onFailure(error) }
    }

    private func close() {
        if let open = file.take() { files.close(open) }
    }
}
