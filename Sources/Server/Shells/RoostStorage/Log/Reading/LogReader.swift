import RoostCore
import RoostLog
import RoostServerCore

/// Reads records by location. Only one thread uses it. Blocks are verified each time they are read from disk.
final class LogReader {
    private let directory: String
    private let files: any FileSystem
    private var segments: [UInt32: (name: SegmentName, key: SegmentKey?)]
    private var open: [UInt32: SegmentFile] = [:]
    private var openOrder: [UInt32] = []
    private var cache = BlockCache(bytesMax: Limits.logCacheBytesMax)

    init(directory: String, segments: [SegmentState], files: any FileSystem) {
        self.directory = directory
        self.files = files
        self.segments = Dictionary(uniqueKeysWithValues: segments.map { ($0.name.number, ($0.name, $0.key)) })
    }

    deinit {
        for segment in open.values { segment.close() }
    }

    func add(_ name: SegmentName, key: SegmentKey?) {
        segments[name.number] = (name, key)
    }

    /// The segment's file was deleted: an open descriptor would keep its disk space allocated.
    func remove(_ number: UInt32) {
        segments.removeValue(forKey: number)
        open.removeValue(forKey: number)?.close()
        openOrder.removeAll { $0 == number }
    }

    func body(at location: LogLocation) throws(StorageError) -> [UInt8] {
        let key = BlockCache.Key(segment: location.segment, offset: location.blockOffset)
        let block: RecordBlock
        if let cached = cache.block(key) {
            block = cached
        } else {
            block = try segment(location.segment).records(at: Int(location.blockOffset))
            cache.insert(block, key)
        }
        do throws(LogError) {
            return try block.body(at: location.index)
        } catch {
            throw .log(try segment(location.segment).name, error)
        }
    }

    func segment(_ number: UInt32) throws(StorageError) -> SegmentFile {
        if let segment = open[number] { return segment }
        guard let (name, key) = segments[number] else { throw .noSuchSegment(number: number) }
        if openOrder.count >= Limits.logOpenSegmentsMax {
            open.removeValue(forKey: openOrder.removeFirst())?.close()
        }
        let segment = try SegmentFile(name, key: key, in: directory, files)
        open[number] = segment
        openOrder.append(number)
        return segment
    }
}
