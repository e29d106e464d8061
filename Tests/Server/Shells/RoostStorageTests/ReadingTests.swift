import RoostCore
import RoostLog
import RoostServerCore
import RoostStorage
import Testing

@Suite(Blocking()) struct ReadingTests {
    /// Devices that reconnect at the same time read the same blocks, a few messages at a time, each at a slightly
    /// different position. The log is larger than the cache.
    @Test func `parallel readers of the same part of the log read each block about once`() throws {
        let scratch = try ScratchDirectory()
        let files = WatchedFiles()
        let log = try OpenLog(scratch.data, files: files, segmentBytesMax: 64 << 20)
        let records = (0..<480).map { LogRecord.numbered($0, bodyBytes: 40_000) }
        let locations = try log.append(records)
        try #require(log.service.bytesOnDisk > 2 * Limits.logCacheBytesMax)
        _ = files.takeBytesRead()
        for place in stride(from: 0, to: records.count, by: 2) {
            for reader in 0..<4 {
                let from = place - 8 * reader
                guard from >= 0 else { continue }
                log.service.read(Array(locations[from..<from + 2]), shard: 0, token: UInt64(from))
                #expect(try log.inbox.bodies(UInt64(from)) == records[from..<from + 2].map(\.body))
            }
        }
        #expect(files.takeBytesRead() < 2 * log.service.bytesOnDisk)
        log.close()
    }

    @Test func `loading a bundle reads a small block, whatever was written with it`() throws {
        let scratch = try ScratchDirectory()
        let files = WatchedFiles()
        let log = try OpenLog(scratch.data, files: files)
        var records = (0..<50).map { LogRecord.numbered($0, bodyBytes: 5000) }
        records[25].kind = LogFormat.bundleKind
        let locations = try log.append(records)
        _ = files.takeBytesRead()
        log.service.read([locations[25]], shard: 0, token: 2)
        #expect(try log.inbox.bodies(2) == [records[25].body])
        #expect(files.takeBytesRead() < 40_000)
        log.close()
    }

    @Test func `a small read passes large ones, even when they fill the queue`() throws {
        let scratch = try ScratchDirectory()
        let files = WatchedFiles()
        let log = try OpenLog(scratch.data, files: files, segmentBytesMax: 100) { $0.readersPerLane = 2 }
        let records: [LogRecord] = [.numbered(0, bodyBytes: 50), .numbered(1)]
        let locations = try log.append(records)
        files.holdReads(of: try scratch.segments()[0])
        let half = Array(repeating: locations[0], count: Limits.logReadsQueuedMax / 2)
        for _ in 1...2 { log.service.read(half, shard: 0, token: 2) }
        #expect(eventually { files.heldReads == 2 })
        log.service.read(Array(half[..<5]), shard: 0, token: 3)
        #expect(try log.inbox.bodies(3) == [nil, nil, nil, nil, nil])
        log.service.read([locations[1]], shard: 0, token: 4)
        #expect(try log.inbox.bodies(4) == [records[1].body])
        files.holdReads(of: nil)
        for _ in 1...2 { #expect(try log.inbox.bodies(2).last == records[0].body) }
        log.service.read(Array(half[..<5]), shard: 0, token: 5)
        #expect(try log.inbox.bodies(5).last == records[0].body)
        log.close()
    }

    @Test func `a queued read outlasts the deletion of its segment, and few files stay open`() throws {
        let scratch = try ScratchDirectory()
        let files = WatchedFiles()
        let log = try OpenLog(scratch.data, files: files, segmentBytesMax: 100) { $0.readersPerLane = 1 }
        let records = (0..<Limits.logOpenSegmentsMax + 8).map { LogRecord.numbered($0) }
        let locations = try log.append(records)
        let paths = try scratch.segments()
        try #require(paths.count == records.count)
        log.service.release(segment: 1, bytes: 1000)
        _ = try #require(log.inbox.next(), "the segment is offered")

        files.holdReads(of: paths.last)
        log.service.read(locations.reversed(), shard: 0, token: 2)
        log.service.cleaned(segment: 1, shard: 0)
        #expect(eventually { !files.exists(paths[0]) })
        files.holdReads(of: nil)
        #expect(try log.inbox.bodies(2) == records.reversed().map(\.body))
        #expect(eventually { !files.openSegments.contains(paths[0]) })
        #expect(files.openSegments.count == Limits.logOpenSegmentsMax + 1, "one is the writer's")
        log.close()
        #expect(files.openSegments.isEmpty)
    }
}
