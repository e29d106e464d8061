import Foundation
import RoostCore
import RoostLog
import RoostServerCore
import RoostStorage
import Testing

@Suite(Blocking()) struct EncryptedLogTests {
    private let scratch: ScratchDirectory
    private let old: MasterKey
    private let new: MasterKey
    private let records = (0..<6).map {
        LogRecord(slot: Slot($0), kind: 1, head: Array("secret name".utf8), body: Array("secret text \($0)".utf8))
    }

    init() throws {
        scratch = try ScratchDirectory()
        var random = SeededRandom(seed: 1)
        old = .random(using: &random)
        new = .random(using: &random)
    }

    @Test func `a start cuts off a torn end, and encrypts the index that it adds`() throws {
        let log = try open([old])
        var lengths: [UInt8] = []
        for record in records {
            lengths = try scratch.bytes(scratch.data + "/log-lengths")
            _ = try log.append([record])
        }
        let path = try #require(scratch.segments().last)
        let torn = Array(try scratch.bytes(path).dropLast())
        log.close()
        try scratch.write(torn, to: path)
        try scratch.write(lengths, to: scratch.data + "/log-lengths")

        for isTorn in [true, false] {
            let log = try open([old])
            defer { log.close() }
            let report = log.service.report
            #expect(report.corruptions.isEmpty && (report.tornBytes > 0) == isTorn)
            #expect(report.segmentsScanned == (isTorn ? 1 : 0))
            #expect(try log.replayedBodies() == records.dropLast().map(\.body))
        }
        #expect(try !showsSecrets())
    }

    @Test(arguments: [false, true])
    func `without its key the log refuses to open and changes nothing`(isHeaderDamaged: Bool) throws {
        let log = try open([old])
        _ = try log.append(records)
        log.close()
        let path = try #require(scratch.segments().first)
        if isHeaderDamaged { try scratch.write([0] + scratch.bytes(path).dropFirst(), to: path) }
        let name = try #require(SegmentName(fileName: URL(filePath: path).lastPathComponent))
        let refusal = StorageError.log(name, .keyMissing(old.id))
        let before = try contents()
        for keyring in [nil, Keyring(new)] {
            #expect(throws: refusal) { try LogService.check(keyring, opens: scratch.data) }
            #expect(throws: refusal) { try open(keyring?.keys ?? []).close() }
            #expect(throws: refusal) { try LogInspection(of: scratch.data, keyring: keyring) }
        }
        #expect(try contents() == before)

        let again = try open([old])
        defer { again.close() }
        #expect(again.service.report.quarantined == .these([]))
        #expect(try again.replayedBodies() == records.map(\.body))
    }

    @Test func `a damaged first block loses only its own records`() throws {
        let log = try open([old])
        for record in records { _ = try log.append([record]) }
        log.close()
        let path = try #require(scratch.segments().first)
        var bytes = try scratch.bytes(path)
        bytes[LogFormat.segmentHeaderBytes + LogFormat.blockHeaderBytes] ^= 1
        try scratch.write(bytes, to: path)
        let segment = try #require(try LogInspection(of: scratch.data, keyring: Keyring(old)).segments.first)
        #expect(segment.key == "\(old.id)" && segment.damage.map(\.slots) == [[0]])

        let again = try open([old])
        defer { again.close() }
        #expect(try again.replayedBodies() == [nil] + records.dropFirst().map(\.body))
    }

    @Test func `the old key can be dropped only after the cleaner has rewritten its segments`() throws {
        let log = try open([old]) { $0.segmentBytesMax = 200 }
        for record in records { _ = try log.append([record]) }
        #expect(throws: StorageError.keyInUse(old.id)) { try log.service.use(Keyring(new)) }
        #expect(log.service.keysInUse == [old.id])
        try log.service.use(Keyring([new, old]))
        #expect(log.service.keysInUse == [new.id, old.id])
        #expect(throws: StorageError.keyInUse(old.id)) { try log.service.use(Keyring(new)) }
        try rewrite(log)
        try log.service.use(Keyring(new))
        log.close()

        let again = try open([new])
        defer { again.close() }
        #expect(try again.replayedBodies() == records.map(\.body))
    }

    @Test func `a plain log is encrypted later, once the disk has room`() throws {
        let plain = try open([])
        _ = try plain.append(records)
        #expect(plain.service.keysInUse == [nil])
        plain.close()
        #expect(try showsSecrets())

        let files = WatchedFiles()
        files.setSpace(DiskSpace(freeBytes: 0, totalBytes: 1000))
        let log = try OpenLog(scratch.data, files: files) { $0.keyring = Keyring(new) }
        try log.service.use(Keyring(new))
        while let (_, completion) = log.inbox.next(within: 0.3) {
            if case .clean = completion { Issue.record("a segment is rewritten on a full disk") }
        }
        #expect(log.service.keysInUse == [new.id, nil])
        files.setSpace(nil)
        try rewrite(log)
        log.close()
        #expect(try !showsSecrets())

        let again = try open([new])
        defer { again.close() }
        #expect(try again.replayedBodies() == records.map(\.body))
    }

    private func open(_ keys: [MasterKey], _ change: (inout LogOptions) -> Void = { _ in }) throws -> OpenLog {
        let keyring = keys.isEmpty ? nil : try Keyring(keys)
        return try OpenLog(scratch.data) {
            $0.keyring = keyring
            change(&$0)
        }
    }

    /// Answers the cleaner like a shard whose records are all live, until only the new key is in use.
    private func rewrite(_ log: OpenLog) throws {
        let deadline = ContinuousClock.now + .seconds(patience)
        while log.service.keysInUse != [new.id] {
            try #require(ContinuousClock.now < deadline, "the log still uses \(log.service.keysInUse)")
            guard case .clean(let segment, let stored) = log.inbox.next(within: 0.01)?.completion else { continue }
            _ = try log.append(stored.map(\.record))
            log.service.cleaned(segment: segment, shard: 0)
        }
    }

    private func contents() throws -> [[UInt8]] {
        try scratch.names().map { try scratch.bytes("\(scratch.data)/log/\($0)") }
    }

    private func showsSecrets() throws -> Bool {
        try contents().contains { $0.contains("secret".utf8) }
    }
}
