import RoostCore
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
}
