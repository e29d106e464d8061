import RoostCore
import RoostLog
import RoostServerCore
import RoostStorage
import Testing

@Suite(Blocking()) struct ReplayTests {
    private static let fanOutKind: UInt8 = 30

    private struct Shard: ReplayTarget {
        let check: @Sendable (ReplayedRecord, ReplayBodies) throws -> Void
        var received: [ReplayedRecord] = []
        var countAtEnd = -1

        mutating func replay(_ record: ReplayedRecord, bodies: ReplayBodies) throws {
            try check(record, bodies)
            received.append(record)
        }

        mutating func replayed(bodies: ReplayBodies) { countAtEnd = received.count }
    }

    /// Opens a log with three shards, and returns what each has received.
    private func replay(
        _ path: String, files: any FileSystem = SystemFiles(),
        check: @escaping @Sendable (ReplayedRecord, ReplayBodies) throws -> Void = { _, _ in }
    ) throws -> (shards: [[ReplayedRecord]], report: LogReplayReport) {
        let directory = try DataDirectory.open(path, files: files)
        defer { directory.close() }
        var options = LogOptions(shardCount: 3, freeBytesMin: 1)
        options.reservesSpace = false
        var shards = Array(repeating: Shard(check: check), count: 3)
        let log = try LogService.open(directory, options: options, logger: OpenLog.logger, shards: &shards) { _, _ in }
        log.close()
        #expect(shards.map(\.countAtEnd) == shards.map(\.received.count))
        return (shards.map(\.received), log.report)
    }

    /// The heads fill more indexes than a start holds at once.
    @Test func `each shard receives its bundles and then its other records, in log order`() throws {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data, segmentBytesMax: 200_000)
        let kinds: [UInt8] = [1, LogFormat.bundleKind, 4, LogFormat.bundleKind, ReplayTests.fanOutKind]
        let padding = [UInt8](repeating: 0, count: 12_000)
        let records = (0..<1000).map {
            LogRecord(slot: Slot($0), kind: kinds[$0 % 5], head: randomBytes(200, seed: UInt64($0)) + padding)
        }
        let written = Array(zip(records, try log.append(records)))
        try scratch.copy(to: "crash")
        log.close()
        for path in [scratch.data, scratch.path + "/crash"] {
            let (shards, report) = try replay(path)
            #expect(report.records == 1000 && report.segments > 1)
            for (shard, received) in shards.enumerated() {
                let own = written.filter { $0.0.slot.shard(of: 3) == shard || $0.0.kind == ReplayTests.fanOutKind }
                let bundles = own.filter { $0.0.kind == LogFormat.bundleKind }
                let expected = bundles + own.filter { $0.0.kind != LogFormat.bundleKind }
                #expect(received.map(\.location) == expected.map(\.1))
                #expect(received.map { $0.head.prefix(8) } == expected.map { $0.0.head.prefix(8) })
            }
        }
    }

    @Test func `a record that no shard can read is reported once, and a refusal changes no segment`() throws {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data)
        _ = try log.append([LogRecord(slot: Slot(1), kind: ReplayTests.fanOutKind, head: [1])])
        _ = try log.append([LogRecord(slot: Slot(2), kind: LogFormat.bundleKind, head: [2])])
        try scratch.copy(to: "crash")
        log.close()
        let report = try replay(scratch.data) { _, _ in throw UnreadableRecord(reason: "impossible") }.report
        #expect(report.corruptions.map(\.slots) == [.all, .these([Slot(2)])])

        let before = try scratch.segments("crash/log").map(scratch.bytes)
        #expect(throws: StorageError.self) {
            try replay(scratch.path + "/crash") { _, _ in throw ByteReaderError.tooLong(3, limit: 2) }
        }
        #expect(try scratch.segments("crash/log").map(scratch.bytes) == before)
    }

    @Test func `a damaged body that the replay needs quarantines its slot, and another error ends the start`() throws {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data)
        let locations = try (0..<6).flatMap { try log.append([.numbered($0)]) }
        log.close()
        let path = try scratch.segments()[0]
        var bytes = try scratch.bytes(path)
        bytes[Int(locations[4].blockOffset) + 100] ^= 1
        try scratch.write(bytes, to: path)
        let (_, report) = try replay(scratch.data) { _, bodies in
            guard bodies.body(at: locations[3]) == LogRecord.numbered(3).body, bodies.body(at: locations[4]) == nil
            else { throw UnreadableRecord(reason: "a wrong body") }
        }
        let block = Int(locations[4].blockOffset)..<Int(locations[5].blockOffset)
        #expect(report.corruptions == [LogCorruption(segment: 1, range: block, slots: .these([Slot(4)]))])
        #expect(throws: StorageError.noSuchSegment(number: 99)) {
            try replay(scratch.data) { _ = $1.body(at: LogLocation(segment: 99, blockOffset: 64, index: 0)) }
        }
    }

    @Test(arguments: [1, LogFormat.bundleKind])
    func `a start reads no body, and no index in a pass that has nothing in it`(kind: UInt8) throws {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data, segmentBytesMax: 64 << 20)
        let records = (0..<200).map { (number: Int) in
            let bytes = randomBytes(6000, seed: UInt64(number))
            return LogRecord(slot: Slot(number), kind: kind, head: Array(bytes[..<1000]), body: Array(bytes[1000...]))
        }
        _ = try log.append(records)
        log.close()
        let files = WatchedFiles()
        #expect(try replay(scratch.data, files: files).shards.joined().count == 200)
        #expect(files.takeBytesRead() < 500_000, "200 KB of heads are verified once and replayed once")
    }
}
