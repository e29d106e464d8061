import Foundation
import Logging
import RoostCore
import RoostFiles
import RoostMedia
import RoostStorage
import Testing

@Suite struct MediaDamageTests {
    private static let bytes = randomBytes(FileID.partBytes + 777, seed: 2)
    private let scratch: ScratchDirectory
    private let files = WatchedFiles()
    private let alice: UserName
    private let file: FileID
    private let record: StoredFile

    private struct Node {
        let directory: DataDirectory
        let store: MediaStore

        func stop() {
            store.close()
            directory.close()
        }

        func pass() async -> Bool { await MediaChecker(store) { _ in }.pass() }
    }

    init() throws {
        scratch = try ScratchDirectory()
        alice = try #require(UserName("alice"))
        var hasher = FileHasher()
        hasher.update(Self.bytes)
        file = hasher.id()
        record = StoredFile(
            length: Self.bytes.count, digests: hasher.partDigests(),
            holds: [.init(account: alice, since: 1, until: 9000)])
    }

    private func start(at now: WallTime = 1000) async throws -> Node {
        var options = MediaOptions { now }
        let directory = try DataDirectory.open(scratch.data)
        options.directory = directory
        let store = try MediaStore.open(
            scratch.data + "/media", options: options, files: files, logger: Logger(label: "media"))
        await store.survey()
        return Node(directory: directory, store: store)
    }

    private func put(_ part: Int, into node: Node) async -> MediaAnswer {
        await node.store.put(part, Array(Self.bytes[record.range(ofPart: part)]), file, record)
    }

    private func startWithFile() async throws -> (node: Node, bytes: String, record: String) {
        let node = try await start()
        for part in 0..<2 { _ = await put(part, into: node) }
        let paths = node.store.paths(of: file)
        return (node, paths[0], paths[1])
    }

    private var list: String { scratch.data + "/file-list" }

    private func removeBothFolders() throws {
        for folder in ["data/media", "data/media-records"] { try scratch.remove(folder) }
    }

    private func removeBothRecords(_ path: String) throws {
        try FileManager.default.removeItem(atPath: path)
        try FileManager.default.removeItem(atPath: path.replacing("/data/media/", with: "/data/media-records/"))
    }

    private func faultsAfterStart(at now: WallTime = 1000) async throws -> Int {
        let node = try await start(at: now)
        node.stop()
        return node.store.health.filesInRepair
    }

    @Test func `a cut file keeps its whole part, for other owners and until its repair`() async throws {
        let (node, path, _) = try await startWithFile()
        try scratch.write(Self.bytes.dropLast(), to: path)
        #expect(await node.store.ask(.find(file)) == .refused(.failed))
        #expect(await node.pass())
        #expect(node.store.fault(of: file)?.parts == [1] && node.store.health.filesInRepair == 1)
        #expect(await node.store.ask(.read(file, offset: 0, count: 9)) == .bytes)
        #expect(await node.store.ask(.read(file, offset: FileID.partBytes, count: 9)) == .refused(.gone))
        #expect(await node.store.ask(.copy(file, record)) == .refused(.gone), "it confirms no damaged copy")
        #expect(await put(0, into: node) == .bytes)
        #expect(await put(1, into: node) == .done)
        #expect(try scratch.bytes(path) == Self.bytes && node.store.health.filesInRepair == 0)
        node.stop()
    }

    @Test func `bytes behind a whole file are no loss`() async throws {
        let (node, path, _) = try await startWithFile()
        try scratch.write(Self.bytes + [1], to: path)
        #expect(await node.store.damagedParts(of: file) == [])
        #expect(await node.store.ask(.find(file)) == .file(record))
        node.stop()
    }

    @Test(arguments: [EIO, EACCES]) func `only an error of the disk is damage`(code: Int32) async throws {
        let (node, path, _) = try await startWithFile()
        files.failReads(of: path, at: 5, code: code)
        #expect(await node.pass() == (code == EIO))
        #expect(node.store.fault(of: file)?.parts == (code == EIO ? [0] : nil))
        #expect((node.store.health.checkedAt != nil) == (code == EIO), "a pass claims only what it has read")
        #expect(node.store.health.checkFailure == (code == EIO ? nil : .system(call: "pread", path: path, code: code)))
        files.failReads(of: "", at: 0, code: 0)
        #expect(await node.pass())
        #expect(node.store.health.checkFailure == nil)
        node.stop()
    }

    @Test func `a folder that cannot be listed is not empty`() async throws {
        let node = try await start()
        try files.makeDirectory(scratch.data + "/media")
        try scratch.write([], to: scratch.data + "/media/00")
        #expect(await node.store.files(inFolder: 0) == nil)
        #expect(await node.store.files(inFolder: 1) == [])
        node.stop()
    }

    @Test func `a read that hangs counts as a wait for the disk`() async throws {
        let (node, path, _) = try await startWithFile()
        files.holdReads(of: path)
        async let isRead = node.pass()
        while files.heldReads == 0 { try await Task.sleep(for: .milliseconds(1)) }
        #expect(node.directory.diskWatch.longestWait > .seconds(0))
        files.holdReads(of: nil)
        #expect(await isRead)
        node.stop()
    }

    @Test func `older records do not bring a deleted file back`() async throws {
        let (node, path, recordPath) = try await startWithFile()
        let paths = [recordPath, recordPath.replacing("/data/media/", with: "/data/media-records/")]
        let older = try paths.map { try scratch.bytes($0) }
        #expect(await node.store.ask(.delete(file, by: alice, at: 1000)) == .done)
        node.stop()
        for (bytes, path) in zip(older, paths) { try scratch.write(bytes, to: path) }
        try scratch.write(Self.bytes, to: path)
        let restarted = try await start()
        #expect(await restarted.store.ask(.find(file)) == .refused(.gone))
        #expect(restarted.store.fault(of: file) == nil)
        restarted.stop()
    }

    @Test(arguments: [true, false])
    func `a folder that vanished during a stop is a fault, unless an older release ran`(hasOlderRun: Bool) async throws
    {
        try await startWithFile().node.stop()
        // A start that fails early keeps no list either. Only the older release leaves the identity's copy as it is.
        let copy = try scratch.bytes(scratch.data + "/identity.copy")
        try DataDirectory.open(scratch.data).close()
        if hasOlderRun { try scratch.write(copy, to: scratch.data + "/identity.copy") }
        try scratch.remove("data/media")
        #expect(try await faultsAfterStart() == (hasOlderRun ? 0 : 1))
    }

    @Test(arguments: ["data/media-records", "data/file-list"])
    func `either the list or the copies show a vanished file, until it expires`(other: String) async throws {
        try await startWithFile().node.stop()
        for path in ["data/media", other] { try scratch.remove(path) }
        #expect(try await faultsAfterStart() == 1)
        #expect(try await faultsAfterStart(at: 8999) == 1)
        #expect(try await faultsAfterStart(at: 9000) == 0)
    }

    @Test func `a vanished file has its fault before a backup learns that it is gone`() async throws {
        let node = try await startWithFile().node
        try removeBothFolders()
        #expect(await node.store.ask(.describe(file)) == .refused(.gone))
        #expect(node.store.health.filesInRepair == 1)
        node.stop()
    }

    @Test func `older copies of both records let no file expire early`() async throws {
        let (node, _, path) = try await startWithFile()
        let paths = [path, path.replacing("/data/media/", with: "/data/media-records/")]
        let older = try paths.map { try scratch.bytes($0) }
        var longer = record
        longer.keep(asAvatarOf: Address(alice), until: 20000, at: 1000)
        longer.keep(inBackupOf: try #require(UserName(String(repeating: "b", count: UserName.lengthMax))), at: 1000)
        longer.merge(StoredFile(length: record.length, digests: record.digests, keptUntil: 9500))
        #expect(await node.store.ask(.copy(file, longer)) == .done)
        let newer = try paths.map { try scratch.bytes($0) }
        for (bytes, path) in zip(older, paths) { try scratch.write(bytes, to: path) }
        #expect(await node.store.ask(.describe(file)) == .file(longer), "a backup does not wait for the repair")
        node.stop()
        let later = try await start(at: 10000)
        #expect(await later.store.ask(.find(file)) == .file(longer))
        #expect(try paths.map { try scratch.bytes($0) } == newer)
        longer.endHolds(of: alice, at: 10000)
        #expect(await later.store.ask(.copy(file, longer)) == .done)
        #expect(await later.store.ask(.find(file)) == .file(longer), "another owner's newer record wins")
        later.stop()
    }

    @Test(arguments: [true, false])
    func `another owner's older record deletes no bytes that only the list keeps`(isOffer: Bool) async throws {
        let (node, path, recordPath) = try await startWithFile()
        try removeBothRecords(recordPath)
        let older = StoredFile(
            length: record.length, digests: record.digests, holds: [.init(account: alice, since: 0, until: 500)])
        if isOffer { _ = await node.store.ask(.copy(file, older)) } else { node.store.adopt(file, older) }
        #expect(await node.store.listing(of: file)?.record == record)
        #expect(try scratch.bytes(path) == Self.bytes)
        node.stop()
    }

    @Test func `a reader does not wait for the disk of the list`() async throws {
        let node = try await startWithFile().node
        files.holdReads(of: list)
        async let isRead = node.pass()
        while files.heldReads == 0 { try await Task.sleep(for: .milliseconds(1)) }
        #expect(await node.store.ask(.find(file)) == .file(record))
        files.holdReads(of: nil)
        #expect(await isRead)
        node.stop()
    }

    @Test(arguments: [true, false])
    func `only whole bytes get their record back from the list`(isWhole: Bool) async throws {
        let (first, path, recordPath) = try await startWithFile()
        first.stop()
        try removeBothRecords(recordPath)
        if !isWhole { try scratch.write(Self.bytes.dropLast(), to: path) }
        let node = try await start()
        #expect(await node.pass())
        #expect(await node.store.ask(.find(file)) == (isWhole ? .file(record) : .refused(.failed)))
        node.stop()
        #expect(try await faultsAfterStart() == (isWhole ? 0 : 1))
    }

    @Test func `a crash between a deletion and its row is no fault`() async throws {
        let node = try await startWithFile().node
        let older = try scratch.bytes(list)
        #expect(await node.store.ask(.delete(file, by: alice, at: 1)) == .done)
        node.stop()
        try scratch.write(older, to: list)
        #expect(try await faultsAfterStart() == 0)
        try removeBothFolders()
        #expect(try await faultsAfterStart() == 0)
    }

    @Test func `a pass and a start write a damaged list again`() async throws {
        let node = try await startWithFile().node
        let whole = try scratch.bytes(list)
        let damaged = [whole[0] ^ 1] + whole.dropFirst()
        try scratch.write(damaged, to: list)
        #expect(await node.pass())
        #expect(try scratch.bytes(list) == whole)
        node.stop()
        try scratch.write(damaged, to: list)
        #expect(try await faultsAfterStart() == 0)
        #expect(try scratch.bytes(list) == whole)
    }

    @Test func `a pass heals all portions of a long list`() async throws {
        try await startWithFile().node.stop()
        let row = try scratch.bytes(list)
        let free = [UInt8](repeating: 0, count: row.count)
        let rest = Array(repeatElement(free, count: 1500).joined()) + row
        try scratch.write(rest + row, to: list)
        let node = try await start()
        try scratch.write(row, to: list)
        #expect(await node.pass())
        #expect(try scratch.bytes(list) == rest + free, "one of the file's two rows is free")
        node.stop()
    }

    @Test func `the sample of the list is read`() async throws {
        let tests = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        try await start().stop()
        try scratch.write(Array(try Data(contentsOf: tests.appending(path: "released/records/file-list"))), to: list)
        let node = try await start()
        #expect(node.store.health.filesInRepair == 2, "the other rows are free or deletions")
        for part in 0..<2 { _ = await put(part, into: node) }
        node.stop()
        #expect(try await faultsAfterStart() == 2, "also after a new row")
    }

    @Test func `a file that the node has removed is no fault`() async throws {
        let (node, _, _) = try await startWithFile()
        node.store.remove(file, listedAs: record)
        node.stop()
        let restarted = try await start()
        #expect(await restarted.pass())
        #expect(restarted.store.fault(of: file) == nil)
        restarted.stop()
    }

    @Test func `a lost file stays lost after a restart, until its bytes are back`() async throws {
        let (node, path, _) = try await startWithFile()
        try scratch.write([Self.bytes[0] ^ 1] + Self.bytes.dropFirst(), to: path)
        #expect(await node.pass())
        await node.store.markLost(file)
        node.stop()
        let restarted = try await start()
        #expect(await restarted.store.ask(.find(file)) == .refused(.gone))
        #expect(restarted.store.health.filesInRepair == 0)
        try scratch.write(Self.bytes, to: path)
        #expect(await restarted.pass())
        await restarted.store.deleteLost(file)
        #expect(await restarted.store.ask(.find(file)) == .file(record))
        restarted.stop()
    }

    @Test func `the first format of a record's copy is read`() async throws {
        let name = "f7b7a8bd97f931f8ad4184aa4a7a18f20a3b92c997e3383aa83bcf0ec96fd0c4"
        let folder = scratch.data + "/media-records/" + name.prefix(2)
        try await start().stop()
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        let sample = try #require(
            Data(base64Encoded: "4DXNTgEDAQVhbGljZQGoRgDUSgjeOYGIna4Pe6OYDqn9JHaCefxOwvu9vPO/n+ZcIg=="))
        try scratch.write(Array(sample), to: "\(folder)/\(name).info")
        let node = try await start()
        #expect(node.store.withIndex { $0.files(in: FileIndex.places) }.map(\.holders) == [[alice]])
        node.stop()
    }
}
