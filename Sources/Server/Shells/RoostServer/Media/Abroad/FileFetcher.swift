import RoostAPI
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostTransport

/// Copies files from other regions to their owners in this one. Callers who want the same file share one copy.
actor FileFetcher {
    /// The parts in memory: of one file, and of all.
    private static let (partsAhead, partsMax): (Int, Int) = (4, 64)
    private static let pollInterval: Duration = .milliseconds(10)

    private let abroad: ForeignFiles
    private var copying: Set<FileID> = []
    private var parts: Int = 0

    init(abroad: ForeignFiles) { self.abroad = abroad }

    /// Begins a copy unless too many run, and returns at its end or after `patience`.
    func fetch(_ file: FileID, from source: ForeignFiles.Source, patience: Duration) async throws {
        let share: Int = min(source.record.partCount, Self.partsAhead)
        if parts + share <= Self.partsMax, copying.insert(file).inserted {
            parts += share
            // After a failure, readers get the bytes from the source, and the next one begins another copy.
            _ = Task {
                defer {
                    copying.remove(file)
                    parts -= share
                }
                try await copy(file, from: source)
            }
        }
        let end: ContinuousClock.Instant = .now + patience
        while copying.contains(file), .now < end { try await Task.sleep(for: Self.pollInterval) }
    }

    @concurrent private nonisolated func copy(_ file: FileID, from source: ForeignFiles.Source) async throws {
        // Another copy may have ended while the caller looked for the source.
        guard await !abroad.local.has(file) else { return }
        let record: StoredFile = source.record.copy(at: WallClock.now)
        var reads: [Task<[UInt8], any Error>] = []
        for part in 0..<record.partCount {
            for next in part + reads.count..<min(part + Self.partsAhead, record.partCount) {
                reads.append(Task { try await abroad.read(record.range(ofPart: next), of: file, from: source.region) })
            }
            // The owners compare each part with its hash.
            let piece = RestoredPart(part, of: record, bytes: try await reads.removeFirst().value)
            guard try await FileRestorer(media: abroad.local).store(piece, as: record) == part + 1 else { return }
        }
    }
}
