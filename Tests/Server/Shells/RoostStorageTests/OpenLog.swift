import Logging
import RoostCore
import RoostLog
import RoostServerCore
import RoostStorage
import Synchronization
import Testing

/// An open log for a test, with its replayed records.
struct OpenLog {
    let directory: DataDirectory
    let service: LogService
    let inbox = Inbox()
    let replayed: [ReplayedRecord]

    static let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }

    init(
        _ path: String, files: any FileSystem = SystemFiles(), shards: Int = 1, segmentBytesMax: Int = 1 << 20,
        _ change: (inout LogOptions) -> Void = { _ in }
    ) throws {
        directory = try DataDirectory.open(path, files: files)
        var options = LogOptions(shardCount: shards, freeBytesMin: 1)
        options.segmentBytesMax = segmentBytesMax
        options.reservesSpace = false
        change(&options)
        var replayed: [ReplayedRecord] = []
        service = try LogService.open(directory, options: options, logger: OpenLog.logger) { record in
            replayed.append(record)
        } completions: { [inbox] shard, completions in
            inbox.deliver(shard, completions)
        }
        self.replayed = replayed
    }

    func close() {
        service.close()
        directory.close()
    }

    /// Waits for a pass over the whole log.
    func check() {
        let isDone = Atomic(false)
        service.check { isDone.store(true, ordering: .releasing) }
        let hasEnded = eventually { isDone.load(ordering: .acquiring) }
        #expect(hasEnded)
    }

    /// Appends records and waits for the result.
    func append(_ records: [LogRecord], token: UInt64 = 1, durability: LogDurability = .durable) throws -> [LogLocation]
    {
        guard service.append(records, durability: durability, shard: 0, token: token) else { return [] }
        return try inbox.appended(token)
    }

    /// Reads the bodies of all replayed records.
    func replayedBodies() throws -> [[UInt8]?] {
        guard !replayed.isEmpty else { return [] }
        service.read(replayed.map(\.location), shard: 0, token: 77)
        return try inbox.bodies(77)
    }
}

/// Takes eight bytes at a time: tests are not optimized, and some need megabytes.
func randomBytes(_ count: Int, seed: UInt64) -> [UInt8] {
    var random = SeededRandom(seed: seed)
    var bytes = [UInt8](repeating: 0, count: count + 7)
    bytes.withUnsafeMutableBytes { buffer in
        var offset = 0
        while offset < count {
            buffer.storeBytes(of: random.next(), toByteOffset: offset, as: UInt64.self)
            offset += 8
        }
    }
    bytes.removeLast(7)
    return bytes
}

extension LogRecord {
    /// A record that contains its number.
    static func numbered(_ number: Int, bodyBytes: Int = 240) -> LogRecord {
        let body = randomBytes(bodyBytes, seed: UInt64(number))
        return LogRecord(slot: Slot(number % 1024), kind: 1, head: Array("\(number)".utf8), body: body)
    }

    /// Reads the number from a record's head.
    static func number(ofHead head: [UInt8]) -> Int? { Int(String(decoding: head, as: UTF8.self)) }
}
