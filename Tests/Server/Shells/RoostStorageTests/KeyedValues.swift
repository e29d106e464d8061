import Foundation
import RoostCore
import RoostLog
import RoostServerCore
import RoostStorage
import Testing

/// A user of the log that keeps the newest value of each key and releases older ones, like a mailbox with its
/// watermarks.
struct KeyedValues {
    struct Value {
        var version: Int
        var location: LogLocation?
        var body: [UInt8]
    }

    private typealias Written = (key: Int, version: Int, bodyBytes: Int)

    private enum Purpose {
        case write([Written], durability: LogDurability)
        case moved([Written], segment: UInt32)
    }

    let log: OpenLog
    var values: [Int: Value] = [:]
    /// The newest durable version of each key.
    var durable: [Int: Int] = [:]
    var cleaned: [UInt32] = []
    private var bodiesRead: [[UInt8]?]?
    private var purposes: [UInt64: Purpose] = [:]
    private var nextToken: UInt64 = 1

    init(log: OpenLog) {
        self.log = log
    }

    static func record(key: Int, version: Int, body: [UInt8]) -> LogRecord {
        LogRecord(slot: Slot(key % 1024), kind: 2, head: Array("\(key) \(version)".utf8), body: body)
    }

    static func parse(_ head: [UInt8]) -> (key: Int, version: Int)? {
        let parts = String(decoding: head, as: UTF8.self).split(separator: " ").compactMap { Int($0) }
        return parts.count == 2 ? (parts[0], parts[1]) : nil
    }

    mutating func write(_ keys: [Int], durability: LogDurability, random: inout SeededRandom) {
        var records: [LogRecord] = []
        var written: [Written] = []
        for key in keys {
            let body = (0..<random.below(300)).map { _ in UInt8(truncatingIfNeeded: random.next()) }
            let version = (values[key]?.version ?? 0) + 1
            if let old = values[key] { release(old) }
            values[key] = Value(version: version, location: nil, body: body)
            records.append(KeyedValues.record(key: key, version: version, body: body))
            written.append((key, version, body.count))
        }
        append(records, durability, .write(written, durability: durability), shard: 0)
    }

    private func release(_ value: Value) {
        guard let location = value.location else { return }
        let bytes = LogFormat.accountedBytes(bodyBytes: value.body.count)
        log.service.release(segment: location.segment, bytes: UInt32(bytes))
    }

    private mutating func append(_ records: [LogRecord], _ durability: LogDurability, _ purpose: Purpose, shard: Int) {
        purposes[nextToken] = purpose
        #expect(log.service.append(records, durability: durability, shard: shard, token: nextToken))
        nextToken += 1
    }

    /// Handles the log's next message. Returns false when none arrives for a while.
    mutating func step(within seconds: Double) -> Bool {
        guard let (shard, completion) = log.inbox.next(within: seconds) else { return false }
        switch completion {
        case .appended(let token, let locations):
            finish(purposes.removeValue(forKey: token), locations, shard: shard)
        case .clean(let segment, let records):
            clean(segment, records, shard: shard)
        case .read(_, let bodies):
            bodiesRead = bodies
        case .diskFull:
            break
        }
        return true
    }

    /// Handles the log's messages until all appends are answered and `isDone` holds.
    mutating func run(
        sourceLocation: SourceLocation = #_sourceLocation, until isDone: (KeyedValues) throws -> Bool = { _ in true }
    ) throws {
        let end = ContinuousClock.now + .seconds(patience)
        while try !purposes.isEmpty || !isDone(self) {
            let state: Comment = "\(log.service.bytesOnDisk) bytes on disk, \(liveBytes) live, cleaned: \(cleaned)"
            try #require(ContinuousClock.now < end, state, sourceLocation: sourceLocation)
            _ = step(within: 0.01)
        }
    }

    /// Handles the log's messages until its cleaner has looked for work and found none.
    mutating func settle(_ files: WatchedFiles) throws {
        var before: [Int]
        repeat {
            try passThroughLog()
            before = [files.events.count, cleaned.count]
            // The shortest time between two looks of the cleaner.
            usleep(100_000)
            try passThroughLog()
        } while log.service.isCleaning || before != [files.events.count, cleaned.count]
    }

    /// Waits until the log's thread has finished a whole round. It answers before it cleans, so that takes two appends.
    private mutating func passThroughLog() throws {
        for _ in 1...2 {
            append([], .durable, .write([], durability: .durable), shard: 0)
            try run()
        }
    }

    /// Reads a key's body from the log.
    mutating func read(_ key: Int) throws -> [[UInt8]?]? {
        bodiesRead = nil
        log.service.read([try #require(values[key]?.location)], shard: 0, token: 0)
        try run { $0.bodiesRead != nil }
        return bodiesRead
    }

    var liveBytes: Int { values.values.reduce(0) { $0 + $1.body.count + 64 } }

    private mutating func finish(_ purpose: Purpose?, _ locations: [LogLocation], shard: Int) {
        switch purpose {
        case .write(let written, let durability):
            for (value, location) in zip(written, locations) {
                place(value, location)
                if durability == .durable { durable[value.key] = max(durable[value.key] ?? 0, value.version) }
            }
        case .moved(let moved, let segment):
            for (value, location) in zip(moved, locations) { place(value, location) }
            log.service.cleaned(segment: segment, shard: shard)
        case nil:
            Issue.record("an answer without a request")
        }
    }

    private mutating func place(_ value: Written, _ location: LogLocation) {
        if values[value.key]?.version == value.version {
            values[value.key]?.location = location
        } else {
            // The record was dead before its location was known.
            let bytes = LogFormat.accountedBytes(bodyBytes: value.bodyBytes)
            log.service.release(segment: location.segment, bytes: UInt32(bytes))
        }
    }

    private mutating func clean(_ segment: UInt32, _ records: [StoredRecord], shard: Int) {
        cleaned.append(segment)
        var copies: [LogRecord] = []
        var moved: [Written] = []
        for stored in records {
            let record = stored.record
            guard let (key, version) = KeyedValues.parse(record.head) else { continue }
            #expect(key % 2 == shard, "a shard is offered only its own records")
            guard values[key]?.location == stored.location else { continue }
            copies.append(record)
            moved.append((key, version, record.body.count))
        }
        if copies.isEmpty {
            log.service.cleaned(segment: segment, shard: shard)
        } else {
            append(copies, .durable, .moved(moved, segment: segment), shard: shard)
        }
    }

    /// Replays a log and expects every durable value, or a newer one.
    static func expect(_ durable: [Int: Int], at path: String, note: String) throws {
        let log = try OpenLog(path, shards: 2)
        var newest: [Int: (version: Int, place: Int)] = [:]
        for (place, record) in log.replayed.enumerated() {
            guard let (key, version) = parse(record.head) else { continue }
            if version >= newest[key]?.version ?? 0 { newest[key] = (version, place) }
        }
        #expect(log.service.report.corruptions.isEmpty)
        let bodies = try log.replayedBodies()
        for (key, version) in durable {
            let found = try #require(newest[key], "\(note): key \(key) is lost")
            #expect(found.version >= version, "\(note): key \(key) fell back")
            #expect(bodies[found.place] != nil)
        }
        log.close()
    }
}
