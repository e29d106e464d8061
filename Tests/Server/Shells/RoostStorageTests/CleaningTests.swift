import Foundation
import RoostCore
import RoostLog
import RoostServerCore
import RoostStorage
import Testing

@Suite(Blocking()) struct CleaningTests {
    /// Overwrites keys repeatedly, with crashes at random moments: disk usage stays limited, and nothing is lost.
    @Test(arguments: 0..<4 as Range<UInt64>)
    func `cleaning limits disk usage and loses nothing, even with crashes`(seed: UInt64) throws {
        let scratch = try ScratchDirectory()
        var random = SeededRandom(seed: seed)
        let files = WatchedFiles()
        let log = try OpenLog(scratch.data, files: files, shards: 2, segmentBytesMax: 30_000) {
            $0.lazyWriteDelay = .milliseconds(2)
        }
        var user = KeyedValues(log: log)
        var crashes = 0
        for step in 0..<400 {
            let keys = (0...random.below(8)).map { _ in random.below(random.below(4) == 0 ? 400 : 60) }
            user.write(Array(Set(keys)).sorted(), durability: random.below(4) == 0 ? .lazy : .durable, random: &random)
            while user.step(within: 0) {}
            if step % 8 == 0 { try user.run() }
            guard step % 50 == 49 else { continue }
            crashes += 1
            try crash(scratch, files, user, note: "step \(step)")
        }
        try user.run { user in
            let segments = try Set(scratch.segments().compactMap(SegmentCheck.number))
            return !user.cleaned.isEmpty && segments.isDisjoint(with: user.cleaned)
                && log.service.bytesOnDisk < user.liveBytes * 2 + 90_000
        }
        for (key, value) in user.values { #expect(try user.read(key) == [value.body]) }
        log.close()
        #expect(try scratch.segments().reduce(0) { try $0 + scratch.bytes($1).count } == log.service.bytesOnDisk)
        try KeyedValues.expect(user.values.mapValues(\.version), at: scratch.data, note: "the end")
        #expect(crashes == 8)
    }

    /// Whenever a segment's file is deleted, the remaining files contain all live data.
    @Test func `a segment is deleted only when the others have all live data`() throws {
        let scratch = try ScratchDirectory()
        var random = SeededRandom(seed: 9)
        let files = WatchedFiles()
        let log = try OpenLog(scratch.data, files: files, shards: 2, segmentBytesMax: 20_000)
        var user = KeyedValues(log: log)
        var deletions = 0
        var end = ContinuousClock.now + .seconds(patience)
        for step in 0... {
            guard deletions < 12, ContinuousClock.now < end else { break }
            user.write(
                [random.below(50), 50 + random.below(50), 200 + step % 300], durability: .durable, random: &random)
            if step % 8 == 0 { try user.run() }
            while user.step(within: step % 8 == 0 ? 0.01 : 0) {}
            let now = files.events.filter { if case .deleted = $0 { true } else { false } }.count
            guard now > deletions else { continue }
            deletions = now
            try crash(scratch, files, user, note: "deletion \(now)")
            end = .now + .seconds(patience)
        }
        #expect(deletions >= 12)
        // There is always a sync between the last write and a deletion.
        var isDirty = false
        for event in files.events {
            switch event {
            case .wrote: isDirty = true
            case .synced: isDirty = false
            case .deleted: #expect(!isDirty)
            case .syncedDirectory: break
            }
        }
        log.close()
    }

    private func crash(_ scratch: ScratchDirectory, _ files: WatchedFiles, _ user: KeyedValues, note: String) throws {
        let durable = user.durable
        try files.still { synced in
            try scratch.copy(to: "crash")
            guard let original = try scratch.segments().last, let last = try scratch.segments("crash/log").last else {
                return
            }
            try scratch.write(Array(try scratch.bytes(last)[..<(synced[original] ?? 0)]), to: last)
        }
        try KeyedValues.expect(durable, at: scratch.path + "/crash", note: note)
        try scratch.remove("crash")
    }

    /// A log with little traffic, which then stops.
    @Test func `dead records are cleaned before their segment is full, and live ones stay`() throws {
        let scratch = try ScratchDirectory()
        var random = SeededRandom(seed: 3)
        let log = try OpenLog(scratch.data, shards: 2, segmentBytesMax: 64 << 20) {
            $0.policy.openDeadBytesMax = 20_000
            $0.sealPause = .milliseconds(50)
        }
        var user = KeyedValues(log: log)
        for _ in 0..<40 {
            user.write(Array(0..<20), durability: .durable, random: &random)
            try user.run()
        }
        try user.run { $0.cleaned.contains(1) && log.service.bytesOnDisk < $0.liveBytes + 20_000 + 4096 }
        log.close()
        try KeyedValues.expect(user.values.mapValues(\.version), at: scratch.data, note: "the end")
    }

    @Test func `records that stay are not copied again with each early seal`() throws {
        let scratch = try ScratchDirectory()
        var random = SeededRandom(seed: 4)
        let files = WatchedFiles()
        let log = try OpenLog(scratch.data, files: files, shards: 2, segmentBytesMax: 64 << 20) {
            $0.policy.openDeadBytesMax = 10_000
            $0.sealPause = .seconds(0)
        }
        var user = KeyedValues(log: log)
        user.write(Array(100..<400), durability: .durable, random: &random)
        var segments: Set<UInt32?> = []
        for _ in 0..<100 where Set(user.cleaned).count < 4 {
            user.write(Array(0..<40), durability: .durable, random: &random)
            try user.settle(files)
            segments.insert(user.values[100]?.location?.segment)
        }
        #expect(Set(user.cleaned).count >= 4 && segments.count <= 3, "\(segments)")
        log.close()
    }

    /// A large segment is offered to a shard part by part, each after the answer for the previous one.
    @Test(arguments: [(0, 11...30), (80, 3...6)])
    func `a segment is cleaned in small parts, unless the log grows faster`(
        appended: Int, expectedParts: ClosedRange<Int>
    ) throws {
        let scratch = try ScratchDirectory()
        let log = try OpenLog(scratch.data, segmentBytesMax: 3 << 20)
        let records = (0..<80).map { LogRecord.numbered($0, bodyBytes: 50_000) }
        let locations = try log.append(records)
        let ofFirst = locations.filter { $0.segment == 1 }
        #expect(ofFirst.count < locations.count)
        for _ in ofFirst { log.service.release(segment: 1, bytes: UInt32(LogFormat.accountedBytes(bodyBytes: 50_000))) }
        var offered: [LogLocation] = []
        var parts = 0
        while offered.count < ofFirst.count, let next = log.inbox.next(), case .clean(1, let part) = next.completion {
            #expect(part.map(\.record) == Array(records[offered.count..<offered.count + part.count]))
            offered += part.map(\.location)
            parts += 1
            #expect(log.inbox.next(within: 0.05) == nil, "parts are offered one at a time")
            if parts == 1, appended > 0 { _ = try log.append(Array(records[..<appended])) }
            log.service.cleaned(segment: 1, shard: 0)
        }
        #expect(offered == ofFirst)
        #expect(expectedParts.contains(parts), "\(parts) parts")
        log.close()
    }

    @Test func `a part has a limited number of records, however well they compress`() throws {
        let scratch = try ScratchDirectory()
        let first = try OpenLog(scratch.data)
        let marks = Array(repeating: LogRecord(slot: Slot(1), kind: 2, head: [1]), count: 1000)
        let locations = try (0..<10).flatMap { _ in try first.append(marks) }
        first.close()
        let log = try OpenLog(scratch.data)
        log.service.release(segment: 1, bytes: .max)
        var offered: [LogLocation] = []
        while offered.count < locations.count, case .clean(1, let part)? = log.inbox.next()?.completion {
            #expect(part.count <= CleanerPolicy.partWorkMax)
            offered += part.map(\.location)
            log.service.cleaned(segment: 1, shard: 0)
        }
        #expect(offered == locations)
        log.close()
    }

    @Test(arguments: [false, true])
    func `one dead register does not make a segment of registers look dead`(restarts: Bool) throws {
        let scratch = try ScratchDirectory()
        var log = try OpenLog(scratch.data, segmentBytesMax: 30_000)
        let register = LogRecord(slot: Slot(1), kind: LogFormat.registerKind, head: randomBytes(3000, seed: 1))
        try #require(try log.append(Array(repeating: register, count: 21)).last?.segment == 3)
        if restarts {
            log.close()
            log = try OpenLog(scratch.data)
        }
        log.service.release(segment: 1, bytes: 3000)
        log.service.release(segment: 2, bytes: 30_000)
        let victim: UInt32? = if case .clean(let segment, _)? = log.inbox.next()?.completion { segment } else { nil }
        #expect(victim == 2)
        log.close()
    }

    /// A newer state may be logged lazily. The record that it replaces is deleted only after the newer one is synced.
    @Test func `a record is deleted only after its replacement is synced`() throws {
        let scratch = try ScratchDirectory()
        let files = WatchedFiles()
        let log = try OpenLog(scratch.data, files: files, segmentBytesMax: 10_000) {
            $0.lazyWriteDelay = .seconds(1000)
            $0.lazySyncDelay = .seconds(1000)
        }
        var ofFirst = 0
        for number in 0..<60 where try log.append([.numbered(number)]).first?.segment == 1 { ofFirst += 1 }
        for _ in 0..<ofFirst {
            log.service.release(segment: 1, bytes: UInt32(LogFormat.accountedBytes(bodyBytes: 240)))
        }
        // The release reports alone would not wake the log's thread in time.
        #expect(log.service.append([.numbered(100)], durability: .durable, shard: 0, token: 7))
        // The offer and the answer come from two threads, in any order.
        let messages = try (1...2).map { _ in try #require(log.inbox.next()).completion }
        try #require(messages.contains { if case .clean(1, _) = $0 { true } else { false } })
        let before = files.events.count
        #expect(log.service.append([.numbered(101)], durability: .lazy, shard: 0, token: 8))
        log.service.cleaned(segment: 1, shard: 0)
        #expect(try log.inbox.appended(8).count == 1)
        #expect(eventually { files.events.count >= before + 7 })
        let kinds = files.events[before...].prefix(7).map(\.kind)
        // Sync the record, then write the list without this segment, then delete the file.
        let list = ["wrote", "synced", "synced directory"]
        #expect(kinds == ["wrote", "synced"] + list + ["deleted", "synced directory"])
        log.close()
    }

    @Test func `a damaged segment is kept until it is repaired`() throws {
        let scratch = try ScratchDirectory()
        let reported = CorruptionReports()
        let log = try OpenLog(scratch.data, segmentBytesMax: 10_000) { $0.onCorruption = { reported.record($0) } }
        var locations: [LogLocation] = []
        for number in 0..<100 { locations += try log.append([.numbered(number)]) }
        let first = try #require(scratch.segments().first)
        let ofFirst = locations.filter { $0.segment == locations[0].segment }
        var bytes = try scratch.bytes(first)
        bytes[Int(ofFirst[3].blockOffset) + 90] ^= 1
        try scratch.write(bytes, to: first)
        for location in ofFirst {
            log.service.release(segment: location.segment, bytes: UInt32(LogFormat.accountedBytes(bodyBytes: 240)))
        }
        #expect(eventually { !reported.all.isEmpty })
        #expect(log.inbox.next(within: 0.3) == nil, "no record is offered")
        #expect(reported.all.map(\.slots) == [.these([Slot(3)])], "the segment is read once and then left alone")
        #expect(FileManager.default.fileExists(atPath: first))
        log.service.repaired(segment: ofFirst[0].segment)
        let next = try #require(log.inbox.next())
        guard case .clean(ofFirst[0].segment, let records) = next.completion else {
            Issue.record("\(next)")
            return
        }
        #expect(records.map(\.location) == ofFirst.filter { $0 != ofFirst[3] })
        log.service.cleaned(segment: ofFirst[0].segment, shard: 0)
        #expect(eventually { !FileManager.default.fileExists(atPath: first) })
        log.close()
    }
}

/// Extracts a segment's number from its path.
private enum SegmentCheck {
    static func number(_ path: String) -> UInt32? {
        SegmentName(fileName: URL(filePath: path).lastPathComponent)?.number
    }
}
