import Foundation
import RoostCore
import RoostLog
import RoostServerCore
import RoostStorage
import Synchronization
import Testing

/// Damage that appears while the log runs.
@Suite(Blocking()) struct CheckingTests {
    private let scratch: ScratchDirectory
    private let files = WatchedFiles()
    private let reports = CorruptionReports()

    init() throws {
        scratch = try ScratchDirectory()
    }

    private func open(_ change: (inout LogOptions) -> Void = { _ in }) throws -> OpenLog {
        try OpenLog(scratch.data, files: files) {
            $0.onCorruption = { [reports] in reports.record($0) }
            change(&$0)
        }
    }

    /// Ten blocks in the first segment, more than one portion of a pass.
    private func filled(isSealed: Bool) throws -> (log: OpenLog, blocks: [LogLocation], path: String) {
        let log = try open()
        let blocks = try (0..<10).flatMap { try log.append([.numbered($0, bodyBytes: 10_000)]) }
        if isSealed { log.close() }
        return (isSealed ? try open() : log, blocks, try scratch.segments()[0])
    }

    private func reported(_ blocks: [LogLocation]) -> [Int] {
        blocks.indices.filter { place in reports.all.contains { $0.range.contains(Int(blocks[place].blockOffset)) } }
    }

    /// Answers the cleaner until the condition holds, and returns the numbers of the offered records.
    private func clean(_ log: OpenLog, until isDone: () -> Bool) -> [Int] {
        var offered: [Int] = []
        let hasEnded = eventually {
            if case .clean(let segment, let records)? = log.inbox.nextNow()?.completion {
                offered += records.compactMap { LogRecord.number(ofHead: $0.record.head) }
                log.service.cleaned(segment: segment, shard: 0)
            }
            return isDone()
        }
        #expect(hasEnded)
        return offered
    }

    @Test(arguments: Harm.allCases, [false, true])
    func `a check reports exactly the unreadable blocks, once, and the rest is moved`(harm: Harm, isSealed: Bool) throws
    {
        let (log, blocks, path) = try filled(isSealed: isSealed)
        log.service.read(blocks, shard: 0, token: 2)
        _ = try log.inbox.bodies(2)
        log.check()
        #expect(reports.all.isEmpty && log.service.lastCheck != nil)
        try harm.apply(to: path, at: Int(blocks[7].blockOffset))
        for _ in 0..<2 { log.check() }
        let lost: [Int] = harm == .flip ? [7] : Array((harm == .removal ? 0 : 7)..<10)
        #expect(reported(blocks) == lost)
        #expect(reports.all.map(\.hasLostHeads) == [false])
        if harm == .flip { #expect(reports.all.map(\.slots) == [.these([Slot(7)])]) }
        log.service.repaired(segment: 1)
        #expect(clean(log) { log.service.bytesOnDisk < 1000 } == (0..<10).filter { !lost.contains($0) })
        log.close()
        let again = try open()
        #expect(again.service.report.corruptions.isEmpty)
        again.close()
    }

    @Test func `the cleaner reports further damage in a repaired segment, and waits for its repair`() throws {
        let (log, blocks, path) = try filled(isSealed: true)
        defer { log.close() }
        try Harm.flip.apply(to: path, at: Int(blocks[2].blockOffset))
        log.check()
        try Harm.flip.apply(to: path, at: Int(blocks[6].blockOffset))
        log.service.repaired(segment: 1, parts: 1)
        _ = clean(log) { reports.all.count == 2 && !log.service.isCleaning }
        #expect(reported(blocks) == [2, 6])
        log.service.repaired(segment: 1, parts: 1)
        #expect(log.inbox.next(within: 0.3) == nil, "a late answer to the first report frees nothing")
        log.service.repaired(segment: 1, parts: 2)
        #expect(clean(log) { !files.exists(path) } == [0, 1, 3, 4, 5, 7, 8, 9])
    }

    @Test(arguments: [true, false])
    func `a damaged segment stays while the record of its loss cannot be stored`(isFull: Bool) throws {
        let failure: StorageError =
            isFull ? .noSpace(path: "losses") : .system(call: "write", path: "losses", code: EIO)
        let (log, blocks, path) = try filled(isSealed: true)
        defer { log.close() }
        try Harm.flip.apply(to: path, at: Int(blocks[2].blockOffset))
        log.check()
        let attempts = Atomic(0)
        let isStored = Atomic(false)
        log.service.runBeforeLaterWrites {
            attempts.add(1, ordering: .relaxed)
            return isStored.load(ordering: .relaxed) ? nil : failure
        }
        log.service.repaired(segment: 1)
        let early: [Int] = clean(log) { attempts.load(ordering: .relaxed) >= 3 }
        #expect(early.isEmpty && files.exists(path) && log.service.isDiskFull == isFull)
        isStored.store(true, ordering: .relaxed)
        #expect(clean(log) { !files.exists(path) }.count == 9)
    }

    @Test func `a page that the disk cannot read costs one block, and a lack of memory none`() throws {
        let (log, blocks, path) = try filled(isSealed: true)
        defer { log.close() }
        for (code, lost) in [(ENOMEM, []), (EIO, [4])] as [(Int32, [Int])] {
            files.failReads(of: path, at: Int(blocks[4].blockOffset) + 5000, code: code)
            #expect(try log.replayedBodies().map { $0 == nil } == (0..<10).map { $0 == 4 })
            #expect(reported(blocks) == lost)
        }
    }

    @Test func `an end that the disk cannot read neither ends the start nor is cut off`() throws {
        let (log, blocks, _) = try filled(isSealed: false)
        try scratch.copy(to: "crash")
        log.close()
        try scratch.remove("crash/log-lengths")
        files.failReads(of: try scratch.segments("crash/log")[0], at: Int(blocks[9].blockOffset) + 5000, code: EIO)
        let again = try OpenLog(scratch.path + "/crash", files: files)
        defer { again.close() }
        #expect(again.replayed.count == 9 && again.service.report.tornBytes == 0)
        #expect(again.service.report.corruptions.map(\.hasLostHeads) == [true])
    }

    @Test func `a refused read begins a pass, which names the cause and does not end before it has read all`() throws {
        try filled(isSealed: false).log.close()
        let log = try open { $0.firstCheckDelay = .days(1) }
        defer { log.close() }
        let path = try scratch.segments()[0]
        log.service.begin()
        files.failReads(of: path, at: 5000, code: EACCES)
        _ = try log.replayedBodies()
        #expect(eventually { log.service.checkFailure == .system(call: "pread", path: path, code: EACCES) })
        #expect(log.service.lastCheck == nil && reports.all.isEmpty)
        files.failReads(of: "", at: 0, code: 0)
        #expect(eventually { log.service.lastCheck != nil })
        #expect(log.service.checkFailure == nil)
    }

    @Test func `a control file that cannot be read shows until it can`() throws {
        let log = try open { $0.firstCheckDelay = .days(1) }
        defer { log.close() }
        log.service.begin()
        let path = scratch.data + "/identity.copy"
        files.failReads(of: path, at: 0, code: EACCES)
        log.check()
        #expect(log.service.checkFailure == .system(call: "pread", path: path, code: EACCES))
        files.failReads(of: "", at: 0, code: 0)
        #expect(eventually { log.service.checkFailure == nil })
    }

    @Test func `passes repeat without a request`() throws {
        let log = try open { ($0.firstCheckDelay, $0.checkInterval) = (.seconds(0), .milliseconds(20)) }
        defer { log.close() }
        let blocks = try log.append([.numbered(1)])
        log.service.begin()
        #expect(eventually { log.service.lastCheck != nil })
        files.failReads(of: try scratch.segments()[0], at: 100, code: EIO)
        #expect(eventually { reported(blocks) == [0] })
    }

    @Test func `the removal of the folder is noticed between passes, and the log goes on`() throws {
        let log = try open { $0.firstCheckDelay = .days(1) }
        let blocks = try log.append([.numbered(1)])
        try scratch.remove("data/log")
        log.service.begin()
        #expect(eventually { reported(blocks) == [0] })
        _ = try log.append([.numbered(2)])
        log.close()
        let again = try open()
        #expect(again.replayed.count == 1 && again.service.report.corruptions.map(\.segment) == [1])
        again.close()
    }

    @Test func `a read that does not return counts as a disk that hangs`() throws {
        let (log, blocks, path) = try filled(isSealed: true)
        defer { log.close() }
        files.holdReads(of: path)
        log.service.read(blocks, shard: 0, token: 2)
        #expect(eventually { log.service.diskWait > .milliseconds(50) })
        files.holdReads(of: nil)
        _ = try log.inbox.bodies(2)
        #expect(eventually { log.service.diskWait == .seconds(0) })
    }

    @Test func `a live segment is rewritten after a week, counted across starts`() throws {
        for day in [0, 5, 7] {
            let log = try open { $0.wallTime = { WallTime(unchecked: 1000) + .days(day) } }
            defer { log.close() }
            let path = try scratch.segments()[0]
            if day < 7 {
                for _ in 0..<2 { _ = try log.append([.numbered(day)]) }
                #expect(!log.service.isCleaning)
            } else {
                log.service.begin()
                #expect(clean(log) { !files.exists(path) } == [0, 0])
            }
        }
    }

    @Test func `the open segment is rewritten after a week too`() throws {
        let day = Atomic(0)
        let log = try open { $0.wallTime = { WallTime(unchecked: 1000) + .days(day.load(ordering: .relaxed)) } }
        defer { log.close() }
        let path = try scratch.segments()[0]
        day.store(7, ordering: .relaxed)
        _ = try log.append([.numbered(3)])
        #expect(clean(log) { !files.exists(path) } == [3])
    }
}
