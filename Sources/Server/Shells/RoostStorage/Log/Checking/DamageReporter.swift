import Glibc
import RoostCore
import RoostLog
import Synchronization

/// Finds out exactly what is unreadable in a segment of a running log, and reports each part once.
final class DamageReporter: Sendable {
    /// The longest wait for the writer to seal a damaged segment. The cleaner finds what is damaged after that.
    private static let sealSpanMax = TimeSpan.seconds(5)

    private let reader: LogReader
    private let log: CommandQueue<LogCommand>
    private let onCorruption: (@Sendable ([LogCorruption]) -> Void)?
    /// The lock covers the report, so that no other thread answers for a damaged block before it.
    private let reported: Mutex<[UInt32: [Range<Int>]]>

    init(reader: LogReader, segments: [SegmentState], log: CommandQueue<LogCommand>, options: LogOptions) {
        self.reader = reader
        self.log = log
        onCorruption = options.onCorruption
        reported = Mutex(Dictionary(uniqueKeysWithValues: segments.map { ($0.name.number, $0.damage) }))
    }

    /// Scans a segment and reports its new damage. It does nothing if the block at `offset` is known to be damaged.
    func examine(_ number: UInt32, unreadableAt offset: Int? = nil) throws(StorageError) {
        try reported.withLock { reported throws(StorageError) in
            let known: [Range<Int>] = reported[number] ?? []
            if let offset, known.cover(offset..<offset + 1) { return }
            let wasOpen: Bool = reader.newest == number
            var found: [LogCorruption] = try reader.corruptions(of: number).filter { !known.cover($0.range) }
            if wasOpen, !found.isEmpty {
                // Until the seal, more records may go into a removed file. The index also names the slots.
                seal(number)
                found = try reader.corruptions(of: number).filter { !known.cover($0.range) }
            }
            let segments: LogReader.Snapshot = reader.snapshot
            guard !found.isEmpty, segments[number] != nil else { return }
            reported = reported.filter { segments[$0.key] != nil }
            reported[number] = known + found.map(\.range)
            log.push(.damaged(segment: number, found.map(\.range)), .urgent)
            onCorruption?(found)
        }
    }

    private func seal(_ number: UInt32) {
        guard log.push(.seal(segment: number), .urgent) else { return }
        let deadline: Instant = MonotonicClock.now + DamageReporter.sealSpanMax
        while reader.newest == number, MonotonicClock.now < deadline { usleep(2000) }
    }
}

extension [Range<Int>] {
    /// Whether one of these ranges includes all of `range`.
    func cover(_ range: Range<Int>) -> Bool {
        contains { $0.lowerBound <= range.lowerBound && range.upperBound <= $0.upperBound }
    }
}
