import Foundation
import RoostStorage
import Testing

/// A damaged file on another disk than the data directory, which needs a copy.
@Suite(Blocking()) struct KeptFilesTests {
    private static let bytes = randomBytes(1_200_000, seed: 3)
    private let scratch: ScratchDirectory
    private let files = WatchedFiles()
    private let kept: KeptFiles
    private let source: String
    private let target: String

    init() throws {
        scratch = try ScratchDirectory()
        (source, target) = (scratch.path + "/photo", scratch.data + "/damaged/loss-a1-photo")
        kept = KeptFiles(dataPath: scratch.data, files: files)
        try scratch.write(Self.bytes, to: source)
        try kept.mark("a1")
        files.refuseLinks()
        files.setSpace(DiskSpace(freeBytes: 50_000_000, totalBytes: 100_000_000))
    }

    @Test func `a copy that fills the disk leaves nothing, and is made again`() throws {
        try scratch.write([], to: scratch.path + "/ballast")
        files.setOutOfSpace(untilDeleted: scratch.path + "/ballast")
        #expect(throws: StorageError.noSpace(path: target + ".new")) { try kept.keep(source, for: "a1") }
        #expect(try scratch.names("data/damaged") == ["loss-a1"])
        try files.delete(scratch.path + "/ballast")
        #expect(try kept.keep(source, for: "a1"))
        #expect(try scratch.bytes(target) == Self.bytes)
    }

    @Test func `a copy has its name only after its sync, and replaces what a crash has left`() throws {
        files.holdSyncs()
        let thread = Thread { [kept, source] in #expect(throws: Never.self) { try kept.keep(source, for: "a1") } }
        thread.start()
        files.waitForHeldSync()
        #expect(!files.exists(target))
        try scratch.copy(to: "crash")
        files.letSyncsGo()
        #expect(eventually { thread.isFinished })

        let restarted = KeptFiles(dataPath: scratch.path + "/crash", files: files)
        try scratch.write([1], to: scratch.path + "/crash/damaged/loss-a1-photo.new")
        #expect(try restarted.keep(source, for: "a1"))
        #expect(try scratch.names("crash/damaged") == ["loss-a1", "loss-a1-photo"])
        #expect(try scratch.bytes(scratch.path + "/crash/damaged/loss-a1-photo") == Self.bytes)
    }

    @Test func `a page that the disk cannot read costs only that page`() throws {
        files.failReads(of: source, at: 5000, code: EIO)
        #expect(try kept.keep(source, for: "a1"))
        var expected = Self.bytes
        expected.replaceSubrange(4096..<8192, with: repeatElement(0, count: 4096))
        #expect(try scratch.bytes(target) == expected)
    }

    @Test func `a copy leaves a fifth of the disk free`() throws {
        files.setSpace(DiskSpace(freeBytes: 21_000_000, totalBytes: 100_000_000))
        #expect(try !kept.keep(source, for: "a1"))
        #expect(try scratch.names("data/damaged") == ["loss-a1"])
    }
}
