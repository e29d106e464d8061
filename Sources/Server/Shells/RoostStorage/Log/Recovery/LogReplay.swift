import RoostCore
import RoostLog
import RoostServerCore

/// Passes the heads of a log's records to their users. It holds only a few indexes in memory at a time.
struct LogReplay: Sendable {
    /// Where an index is.
    enum Source: Sendable {
        case file(offset: Int)
        case memory(SegmentIndex)
    }

    /// One index of a segment.
    struct Piece: Sendable {
        let name: SegmentName
        let key: SegmentKey?
        let source: Source
        let hasBundles: Bool
        let hasOthers: Bool
    }

    /// The records that threw ``UnreadableRecord``, with the slots that they affect.
    typealias Unreadable = [LogLocation: LogCorruption.Slots]
    private typealias Loaded = (segment: UInt32, index: SegmentIndex)

    /// The indexes that are in memory together, about 10 MiB.
    private static let windowPieces = 48

    let directory: String
    let files: any FileSystem
    /// All indexes, in log order.
    let pieces: [Piece]
    let bodies: ReplayBodies
    let onProgress: @Sendable (Int) -> Void

    /// Passes all records to one user, in log order.
    func run(_ replay: (ReplayedRecord) throws -> Void) throws(StorageError) -> Unreadable {
        try forEachWindow(of: pieces) { window in [LogReplay.pass(window, where: { _ in true }, to: replay)] }
    }

    /// Passes to each shard its bundles and then its other records, both in log order. The shards run side by side.
    func run(into shards: inout [some ReplayTarget]) throws(StorageError) -> Unreadable {
        let count = shards.count
        var unreadable: Unreadable = [:]
        for wantsBundles in [true, false] {
            let wanted = pieces.filter { wantsBundles ? $0.hasBundles : $0.hasOthers }
            let found = try forEachWindow(of: wanted) { window in
                shards.updateOnAllCores { place, shard in
                    LogReplay.pass(window) { row in
                        (row.kind == LogFormat.bundleKind) == wantsBundles
                            && (row.slot.shard(of: count) == place || LogFormat.isOfManySlots(kind: row.kind))
                    } to: { record in
                        try shard.replay(record, bodies: bodies)
                    }
                }
            }
            unreadable.merge(found) { first, _ in first }
        }
        _ = shards.updateOnAllCores { _, shard in shard.replayed(bodies: bodies) }
        return unreadable
    }

    private func forEachWindow(
        of pieces: [Piece], _ body: ([Loaded]) -> [Result<Unreadable, StorageError>]
    ) throws(StorageError) -> Unreadable {
        var unreadable: Unreadable = [:]
        for start in stride(from: 0, to: pieces.count, by: LogReplay.windowPieces) {
            let loads = Array(pieces[start...].prefix(LogReplay.windowPieces)).mapOnAllCores { piece in
                Result { () throws(StorageError) -> Loaded in (piece.name.number, try load(piece)) }
            }
            let window: [Loaded] = try loads.map { load throws(StorageError) in try load.get() }
            for outcome in body(window) { unreadable.merge(try outcome.get()) { first, _ in first } }
            onProgress(window.reduce(0) { $0 + $1.index.rows.count })
        }
        return unreadable
    }

    private func load(_ piece: Piece) throws(StorageError) -> SegmentIndex {
        switch piece.source {
        case .memory(let index):
            return index
        case .file(let offset):
            let segment = try SegmentFile(piece.name, key: piece.key, in: directory, files)
            defer { segment.close() }
            return try segment.index(at: offset)
        }
    }

    private static func pass(
        _ window: [Loaded], where isWanted: (SegmentIndex.Row) -> Bool, to replay: (ReplayedRecord) throws -> Void
    ) -> Result<Unreadable, StorageError> {
        var unreadable: Unreadable = [:]
        for (segment, index) in window {
            for row in index.rows where isWanted(row) {
                let location = row.location(in: segment)
                do {
                    try replay(ReplayedRecord(index.entry(of: row), at: location))
                } catch is UnreadableRecord {
                    unreadable[location] = LogFormat.isOfManySlots(kind: row.kind) ? .all : .these([row.slot])
                } catch {
                    return .failure(.replayRefused(at: location, reason: "\(error)"))
                }
            }
        }
        return .success(unreadable)
    }
}
