import RoostCore
import RoostLog
import RoostServerCore
import Synchronization

/// Reads records by location, on any thread. Blocks are verified each time they are read from disk.
final class LogReader: Sendable {
    /// The segments at one moment, by number. They stay readable for whoever holds this, even after their deletion.
    typealias Snapshot = [UInt32: Segment]

    /// A segment, with its file if that is open.
    final class Segment: Sendable {
        fileprivate let name: SegmentName
        fileprivate let key: SegmentKey?
        fileprivate let state = Mutex<(handle: Handle?, isDeleted: Bool)>((nil, false))
        /// What has been written. Nobody holds this lock during I/O.
        fileprivate let extent: Mutex<SegmentExtent>

        fileprivate init(_ state: SegmentState) {
            name = state.name
            key = state.key
            extent = Mutex(state.extent)
        }
    }

    /// Closes a file after its last use.
    fileprivate final class Handle: Sendable {
        let file: SegmentFile

        init(_ file: SegmentFile) {
            self.file = file
        }

        deinit {
            file.close()
        }
    }

    private let directory: String
    private let files: any FileSystem
    /// Event loops take this lock, so nobody holds it during I/O.
    private let segments = Mutex<Snapshot>([:])
    /// The segments with an open file, in the order of their opening.
    private let opened = Mutex<[UInt32]>([])
    private let cache = Mutex(BlockCache(bytesMax: Limits.logCacheBytesMax))

    init(directory: String, segments: [SegmentState], files: any FileSystem) {
        self.directory = directory
        self.files = files
        for segment in segments { add(segment) }
    }

    var snapshot: Snapshot { segments.withLock { $0 } }

    /// The highest number, which in a running log is that of the open segment.
    var newest: UInt32? { snapshot.keys.max() }

    func add(_ state: SegmentState) {
        segments.withLock { $0[state.name.number] = Segment(state) }
    }

    /// Notes a write to the open segment.
    func extend(_ number: UInt32, to extent: SegmentExtent) {
        snapshot[number]?.extent.withLock { $0 = extent }
    }

    /// Opens the file that has the segment's path now; `nil` for a deleted segment. The caller closes it.
    func openAgain(_ number: UInt32) throws(StorageError) -> (SegmentFile, SegmentExtent)? {
        guard let segment = snapshot[number] else { return nil }
        return (try SegmentFile(segment.name, key: segment.key, in: directory, files), segment.extent.withLock { $0 })
    }

    /// Forgets a segment before its file is deleted. The file stays open until the last earlier snapshot is gone. If it
    /// cannot be opened, this throws and the segment stays.
    func remove(_ number: UInt32) throws(StorageError) {
        guard let segment = snapshot[number] else { return }
        let handle = try handle(of: segment)
        segment.state.withLock { $0 = (handle, true) }
        segments.withLock { $0[number] = nil }
        opened.withLock { $0.removeAll { $0 == number } }
    }

    /// Closes all files. No thread may read any more.
    func close() {
        _ = segments.withLock { exchange(&$0, with: [:]) }
    }

    func body(at location: LogLocation, in snapshot: Snapshot) throws(StorageError) -> [UInt8] {
        let key = BlockCache.Key(segment: location.segment, offset: location.blockOffset)
        let block: RecordBlock
        if let cached = cache.withLock({ $0.block(key) }) {
            block = cached
        } else {
            block = try withFile(of: location.segment, in: snapshot) { file throws(StorageError) in
                try file.records(at: Int(location.blockOffset))
            }
            cache.withLock { $0.insert(block, key) }
        }
        do throws(LogError) {
            return try block.body(at: location.index)
        } catch {
            guard let segment = snapshot[location.segment] else { throw .noSuchSegment(number: location.segment) }
            throw .log(segment.name, error)
        }
    }

    /// Scans a segment for all its damage. Later reads open it again too, so that they see the same file.
    func corruptions(of number: UInt32) throws(StorageError) -> [LogCorruption] {
        guard let (file, extent) = try openAgain(number) else { return [] }
        defer { file.close() }
        opened.withLock { $0.removeAll { $0 == number } }
        closeFile(of: number)
        return try file.corruptions(within: extent)
    }

    func withFile<Output>(
        of number: UInt32, in snapshot: Snapshot, _ body: (SegmentFile) throws(StorageError) -> Output
    ) throws(StorageError) -> Output {
        guard let segment = snapshot[number] else { throw .noSuchSegment(number: number) }
        let handle = try handle(of: segment)
        defer { withExtendedLifetime(handle) {} }
        return try body(handle.file)
    }

    private func handle(of segment: Segment) throws(StorageError) -> Handle {
        let (handle, isNew) = try segment.state.withLock { state throws(StorageError) -> (Handle, Bool) in
            if let handle = state.handle { return (handle, false) }
            let handle = Handle(try SegmentFile(segment.name, key: segment.key, in: directory, files))
            state.handle = handle
            return (handle, true)
        }
        guard isNew else { return handle }
        let oldest = opened.withLock { opened -> UInt32? in
            opened.append(segment.name.number)
            return opened.count > Limits.logOpenSegmentsMax ? opened.removeFirst() : nil
        }
        if let oldest { closeFile(of: oldest) }
        return handle
    }

    private func closeFile(of number: UInt32) {
        snapshot[number]?.state.withLock { state in
            if !state.isDeleted { state.handle = nil }
        }
    }
}
