import Foundation
import RoostCore
import RoostLog
import RoostServerCore
import RoostStorage
import Testing

@Suite(Blocking()) struct RecoveryTests {

    /// Random appends and crashes, compared with a list of the acknowledged records. A crash leaves every durable
    /// record, in order, and nothing that was never written.
    @Test(arguments: 0..<12 as Range<UInt64>) func `a crash loses no acknowledged record`(seed: UInt64) throws {
        let scratch = try ScratchDirectory()
        var random = SeededRandom(seed: seed)
        let files = WatchedFiles()
        let log = try OpenLog(scratch.data, files: files, segmentBytesMax: 20_000) {
            $0.lazyWriteDelay = .milliseconds(1)
            $0.lazySyncDelay = .milliseconds(5)
        }
        var appended: [LogRecord] = []
        var answered = 0
        for step in 0..<120 {
            let batch = (0...random.below(6)).map {
                LogRecord.numbered(appended.count + $0, bodyBytes: random.below(10) == 0 ? 8000 : random.below(400))
            }
            let durability: LogDurability = random.below(4) == 0 ? .lazy : .durable
            #expect(log.service.append(batch, durability: durability, shard: 0, token: UInt64(step)))
            appended += batch
            if random.below(3) > 0 {
                while let next = log.inbox.next(), case .appended(let token, _) = next.completion, token < step {}
                if durability == .durable { answered = appended.count }
            }
            if random.below(20) == 0 {
                try check(scratch, files, appended, answered: answered, random: &random)
            }
        }
        log.close()
        try check(scratch, files, appended, answered: appended.count, random: &random)
    }

    /// Opens the state that a crash would leave now: the newest segment is cut anywhere after its synced part, with
    /// garbage after the cut.
    private func check(
        _ scratch: ScratchDirectory, _ files: WatchedFiles, _ appended: [LogRecord], answered: Int,
        random: inout SeededRandom
    ) throws {
        let cut = try files.still { synced -> (from: Int, to: Int)? in
            try scratch.copy(to: "crash")
            guard let original = try scratch.segments().last, let last = try scratch.segments("crash/log").last else {
                return nil
            }
            var bytes = try scratch.bytes(last)
            let from = synced[original] ?? 0
            let kept = from + random.below(bytes.count - from + 1)
            bytes.removeSubrange(kept...)
            if random.below(2) == 0 {
                bytes += (0..<random.below(300)).map { _ in UInt8(truncatingIfNeeded: random.next()) }
            }
            try scratch.write(bytes, to: last)
            return (from, kept)
        }
        let again = try OpenLog(scratch.path + "/crash")
        #expect(again.service.report.corruptions.isEmpty)
        #expect(again.replayed.count >= answered, "cut at \(String(describing: cut))")
        #expect(again.replayed.map(\.head) == appended[..<again.replayed.count].map(\.head))
        #expect(try again.replayedBodies() == appended[..<again.replayed.count].map(\.body))
        // The log continues where it was cut.
        _ = try again.append([.numbered(1_000_000)])
        again.close()
        let more = try OpenLog(scratch.path + "/crash")
        #expect(more.replayed.count == again.replayed.count + 1)
        more.close()
        try scratch.remove("crash")
    }

    @Test func `a tail that was cut anywhere is repaired and sealed`() throws {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data)
        var ends: [Int] = []
        for number in 0..<60 {
            _ = try log.append([.numbered(number, bodyBytes: 1000)])
            ends.append(try scratch.bytes(try #require(scratch.segments().last)).count)
        }
        let last = try #require(scratch.segments().last)
        let whole = try scratch.bytes(last)
        try scratch.copy(to: "crash")
        log.close()
        let segment = try #require(scratch.segments("crash/log").last)
        for length in stride(from: 0, through: whole.count, by: 1499) {
            try scratch.write(Array(whole[..<length]), to: segment)
            // A tail can be torn only if it is not known as synced.
            try scratch.remove("crash/log-lengths")
            let again = try OpenLog(scratch.path + "/crash")
            let kept = ends.filter { $0 <= length }.count
            #expect(again.replayed.compactMap { LogRecord.number(ofHead: $0.head) } == Array(0..<kept))
            #expect(again.service.report.segmentsScanned == (kept > 0 ? 1 : 0))
            again.close()
            // A repaired segment is read from its footer from then on.
            let once = try OpenLog(scratch.path + "/crash")
            #expect(once.service.report.segmentsScanned == 0)
            #expect(once.service.report.tornBytes == 0)
            #expect(once.replayed.count == kept)
            #expect(try once.replayedBodies().allSatisfy { $0?.count == 1000 })
            once.close()
            for leftover in try scratch.segments("crash/log") where leftover != segment {
                try FileManager.default.removeItem(atPath: leftover)
            }
        }
    }

    @Test func `damage in the middle quarantines the affected slots`() throws {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data)
        var locations: [LogLocation] = []
        for number in 0..<20 { locations += try log.append([.numbered(number)]) }
        try scratch.copy(to: "crash")
        log.close()

        // Without a footer, the affected slots are unknown.
        try damage(try #require(scratch.segments("crash/log").last), at: Int(locations[5].blockOffset) + 100, scratch)
        let open = try OpenLog(scratch.path + "/crash")
        #expect(open.service.report.quarantined == .all)
        #expect(open.replayed.compactMap { LogRecord.number(ofHead: $0.head) } == (0..<20).filter { $0 != 5 })
        open.close()
        let again = try OpenLog(scratch.path + "/crash")
        #expect(again.service.report.quarantined == .all, "the slots stay quarantined until they are repaired")
        again.close()

        // A start does not read the bodies of a sealed segment. The damage appears on a later read, and is reported
        // once.
        try damage(try #require(scratch.segments().last), at: Int(locations[5].blockOffset) + 100, scratch)
        let reported = CorruptionReports()
        let sealed = try OpenLog(scratch.data) { $0.onCorruption = { reported.record($0) } }
        #expect(sealed.replayed.count == 20)
        for _ in 0..<2 {
            let bodies = try sealed.replayedBodies()
            #expect(bodies[5] == nil)
            #expect(bodies.filter { $0 != nil }.count == 19)
        }
        sealed.close()
        #expect(reported.all.map(\.slots) == [.these([Slot(5)])])

        // Without its footer, the segment is scanned block by block. It is no longer the newest, so none of it counts
        // as torn.
        let later = try OpenLog(scratch.data)
        _ = try later.append([.numbered(20)])
        later.close()
        let first = try #require(scratch.segments().first)
        try scratch.write(Array(try scratch.bytes(first).dropLast(10)), to: first)
        let scanned = try OpenLog(scratch.data)
        #expect(scanned.service.report.segmentsScanned == 1)
        #expect(scanned.service.report.tornBytes == 0)
        #expect(scanned.service.report.corruptions.count == 2)
        #expect(
            scanned.service.report.quarantined == .these([Slot(5)]), "only the end block is missing")
        #expect(scanned.replayed.count == 20)
        scanned.close()
    }

    private func damage(_ path: String, at place: Int, _ scratch: ScratchDirectory) throws {
        var bytes = try scratch.bytes(path)
        bytes[place] ^= 0xFF
        try scratch.write(bytes, to: path)
    }

    @Test func `a segment of another node is refused`() throws {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data)
        _ = try log.append([.numbered(1)])
        let owner = log.directory.nodeID
        log.close()
        let other = try OpenLog(scratch.path + "/other")
        other.close()
        let segment = try #require(scratch.segments().first)
        let name = try #require(SegmentName(fileName: URL(filePath: segment).lastPathComponent))
        try scratch.write(try scratch.bytes(segment), to: scratch.path + "/other/log/" + name.fileName)
        let path = scratch.path + "/other"
        #expect(throws: StorageError.foreignSegment(name, node: owner)) { try OpenLog(path) }
    }

    @Test func `a record that cannot be replayed stops the start`() throws {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data)
        let location = try #require(try log.append([.numbered(1)]).first)
        log.close()
        let directory = try DataDirectory.open(scratch.data)
        let error = StorageError.replayRefused(at: location, reason: "tooLong(3, limit: 2)")
        #expect(throws: error) {
            try LogService.open(directory, options: LogOptions(shardCount: 1), logger: OpenLog.logger) { _ in
                throw ByteReaderError.tooLong(3, limit: 2)
            } completions: { _, _ in
            }
        }
    }

    @Test func `a record with impossible values counts as damage to its slot at every start`()
        throws
    {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data)
        for number in 1...3 { _ = try log.append([.numbered(number)]) }
        try scratch.copy(to: "crash")
        log.close()
        // Read one copy from its footer, and the other one block by block.
        for path in [scratch.data, scratch.path + "/crash"] {
            for _ in 0..<2 {
                var taken: [Int] = []
                let directory = try DataDirectory.open(path)
                let service = try LogService.open(
                    directory, options: LogOptions(shardCount: 1), logger: OpenLog.logger
                ) { record in
                    let number = try #require(LogRecord.number(ofHead: record.head))
                    guard number != 2 else { throw UnreadableRecord(reason: "a number beyond its range") }
                    taken.append(number)
                } completions: { _, _ in
                }
                #expect(taken == [1, 3])
                #expect(service.report.quarantined == .these([Slot(2)]))
                #expect(service.report.corruptions.map(\.hasLostHeads) == [true])
                service.close()
                directory.close()
            }
        }
    }

    /// Peers remember a log's durable position. It must never appear to have fallen.
    @Test(arguments: 0..<8 as Range<UInt64>) func `the log's position never falls`(seed: UInt64) throws {
        let scratch = try ScratchDirectory()
        var random = SeededRandom(seed: seed)
        var remembered: UInt64 = 0
        var written: UInt64 = 0
        for incarnation in 0..<12 {
            let log = try OpenLog(scratch.data, segmentBytesMax: 4000)
            #expect(log.service.recoveredPosition >= remembered, "life \(incarnation)")
            #expect(log.service.recoveredPosition == written + 1)
            for number in 0..<random.below(30) {
                _ = try log.append([.numbered(number)], token: UInt64(number) + 1)
                written += 1
                #expect(log.service.durablePosition == written + 1, "acknowledged records are counted")
            }
            remembered = max(remembered, log.service.durablePosition)
            if random.below(2) == 0 {
                try scratch.copy(to: "crash")
                log.close()
                try scratch.remove("data")
                try FileManager.default.moveItem(atPath: scratch.path + "/crash", toPath: scratch.data)
            } else {
                log.close()
            }
            // The cleaner does this once all of their records are dead.
            if random.below(2) == 0 {
                for segment in try scratch.segments().dropLast() { try FileManager.default.removeItem(atPath: segment) }
            }
        }
    }

    @Test func `an empty segment is deleted when the log closes`() throws {
        let scratch = try ScratchDirectory()
        for _ in 0..<3 {
            let log = try OpenLog(scratch.data)
            #expect(try scratch.segments().count == 1)
            log.close()
            #expect(try scratch.segments().isEmpty)
        }
        let log = try OpenLog(scratch.data)
        try scratch.copy(to: "crash")
        log.close()
        let again = try OpenLog(scratch.path + "/crash")
        #expect(try scratch.segments("crash/log").count == 1)
        again.close()
    }
}

/// Collects the reported damage.
final class CorruptionReports: @unchecked Sendable {
    // `@unchecked`: `entries` is protected by `lock`.
    private let lock = NSLock()
    private var entries: [LogCorruption] = []

    var all: [LogCorruption] { lock.withLock { entries } }

    func record(_ corruptions: [LogCorruption]) {
        lock.withLock { entries += corruptions }
    }
}
