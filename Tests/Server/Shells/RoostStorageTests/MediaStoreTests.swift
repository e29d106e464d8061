import Foundation
import Logging
import NIOCore
import RoostCore
import RoostFiles
import RoostMedia
import RoostStorage
import Synchronization
import Testing

@Suite struct MediaStoreTests {
    private static let claim = UploadClaim(number: 1, tieBreaker: 0)
    private let scratch: ScratchDirectory
    private let files = WatchedFiles()
    private let clock = WallClock()
    private let alice = user("alice")

    /// A clock that tests set.
    private final class WallClock: Sendable {
        private let time = Mutex<WallTime>(1_000_000)
        var now: WallTime { time.withLock { $0 } }
        func pass(_ milliseconds: UInt64) { time.withLock { $0 = $0 + .milliseconds(milliseconds) } }
    }

    init() throws {
        scratch = try ScratchDirectory()
    }

    private var media: String { scratch.path + "/media" }

    private func open(
        _ path: String? = nil, limits: MediaLimits = MediaLimits(), filesMove: Bool = false
    ) throws -> MediaStore {
        var options = MediaOptions { [clock] in clock.now }
        options.limits = limits
        options.filesMove = filesMove
        return try MediaStore.open(path ?? media, options: options, files: files, logger: Logger(label: "media"))
    }

    private static func user(_ text: String) -> UserName {
        guard let name = UserName(text) else { preconditionFailure("\(text) is no name") }
        return name
    }

    /// Three MiB and a bit, so that the file has several parts.
    private static let bytes = randomBytes(3 * FileID.partBytes + 777, seed: 1)

    private static func id(_ bytes: [UInt8]) -> FileID {
        var hasher = FileHasher()
        hasher.update(bytes)
        return hasher.id()
    }

    /// One part of ``bytes``.
    private func part(_ index: Int) -> [UInt8] {
        Array(Self.bytes[index * FileID.partBytes..<min((index + 1) * FileID.partBytes, Self.bytes.count)])
    }

    private func token(_ number: UInt64, of bytes: [UInt8] = bytes) -> UploadToken {
        UploadToken(file: Self.id(bytes), secret: UniqueID(high: number, low: 0))
    }

    private func terms(_ length: Int = bytes.count, by account: String = "alice") -> UploadTerms {
        UploadTerms(
            account: Self.user(account), length: length, begunAt: clock.now,
            keptUntil: clock.now + .milliseconds(1_000_000_000))
    }

    /// Uploads a file in one go. Returns the last answer.
    private func upload(
        _ bytes: [UInt8], _ number: UInt64 = 1, by account: String = "alice", to store: MediaStore
    ) async -> MediaAnswer {
        let token = token(number, of: bytes)
        guard case .upload = await store.ask(.begin(token, terms(bytes.count, by: account))) else { return .done }
        _ = await store.ask(.append(token, Self.claim, offset: 0), bytes)
        return await store.ask(.sync(token, Self.claim))
    }

    @Test func `an upload in parts becomes a file, which a restart keeps`() async throws {
        var store = try open()
        let token = token(1)
        let half = 2 * FileID.partBytes + 5
        #expect(await store.ask(.begin(token, terms())).offset == 0)
        #expect(await store.ask(.append(token, Self.claim, offset: 0), Array(Self.bytes[..<half])).offset == half)
        #expect(await store.ask(.find(token.file)) == .refused(.gone), "half a file cannot be read")
        store.close()

        // The hash continues with the bytes on disk.
        store = try open()
        #expect(await store.ask(.claim(token, by: alice, Self.claim)).offset == half)
        #expect(
            await store.ask(.append(token, Self.claim, offset: half - 5), Array(Self.bytes[(half - 5)...])).offset
                == Self.bytes.count)
        let end = await store.ask(.sync(token, Self.claim))
        #expect(end == .upload(UploadStatus(terms: terms(), offset: Self.bytes.count, isStored: true)))
        store.close()

        store = try open()
        guard case .file(let record) = await store.ask(.find(token.file)) else {
            Issue.record("the file is gone")
            return
        }
        #expect(record.length == Self.bytes.count && record.digests.count == 4 * 32)
        let secondPart = Self.bytes[FileID.partBytes..<2 * FileID.partBytes]
        #expect(record.digest(ofPart: 1).elementsEqual(SHA256.hash(secondPart)))
        let part = await store.read(.read(token.file, offset: half, count: 200_000))
        #expect(part == Array(Self.bytes[half..<half + 200_000]))
        #expect(await store.read(.read(token.file, offset: Self.bytes.count - 3, count: 100)).count == 3)
        #expect(await store.ask(.claim(token, by: alice, Self.claim)) == end, "the client may ask again")
        store.close()
    }

    @Test func `an answer to a claim or a sync comes after the sync of the disk`() async throws {
        let store = try open()
        _ = await store.ask(.begin(token(1), terms()))
        _ = await store.ask(.append(token(1), Self.claim, offset: 0), [UInt8](Self.bytes[..<100]))
        let before = files.events.count
        _ = await store.ask(.claim(token(1), by: alice, Self.claim))
        #expect(files.events.count == before + 1 && files.events.last == .synced(media + "/uploads/\(token(1)).part"))
        _ = await store.ask(.sync(token(1), Self.claim))
        #expect(files.events.count == before + 1, "nothing new to sync")
        store.close()
    }

    @Test func `bytes with another hash are deleted`() async throws {
        let store = try open()
        let token = token(1)
        var wrong = Self.bytes
        wrong[Self.bytes.count / 2] ^= 1
        _ = await store.ask(.begin(token, terms()))
        _ = await store.ask(.append(token, Self.claim, offset: 0), wrong)
        #expect(await store.ask(.sync(token, Self.claim)) == .refused(.wrongHash))
        #expect(await store.ask(.find(token.file)) == .refused(.gone))
        #expect(await store.ask(.claim(token, by: alice, Self.claim)) == .refused(.ended))
        #expect(try scratch.names("media/uploads") == [])
        store.close()
    }

    @Test func `two uploads of one file at once keep it once, for both accounts`() async throws {
        let store = try open()
        let small: [UInt8] = [1, 2, 3]
        let (first, second) = (token(1, of: small), token(2, of: small))
        _ = await store.ask(.begin(first, terms(3)))
        _ = await store.ask(.begin(second, terms(3, by: "bob")))
        _ = await store.ask(.append(first, Self.claim, offset: 0), small)
        _ = await store.ask(.append(second, Self.claim, offset: 0), small)
        #expect(await store.ask(.sync(first, Self.claim)).offset == 3)
        #expect(await store.ask(.sync(second, Self.claim)).offset == 3)
        func delete(by account: String) async -> MediaAnswer {
            await store.ask(.delete(first.file, by: Self.user(account), at: clock.now))
        }
        #expect(await delete(by: "alice") == .done)
        #expect(await store.read(.read(first.file, offset: 0, count: 9)) == small, "bob still keeps it")
        #expect(await delete(by: "eve") == .refused(.gone))
        #expect(await delete(by: "bob") == .done)
        #expect(await store.ask(.find(first.file)) == .refused(.gone))
        #expect(await store.ask(.read(first.file, offset: 0, count: 9)) == .refused(.gone))
        clock.pass(1)
        #expect(await upload(small, 3, to: store).offset == 3, "the same id works again")
        #expect(await store.read(.read(first.file, offset: 0, count: 9)) == small)
        store.close()
    }

    @Test func `missing folders are created, and each is synced in its parent`() async throws {
        let store = try open(scratch.path + "/disk/roost/media")
        #expect(await store.ask(.begin(token(1), terms())).offset == 0)
        let syncs = files.events.count { $0 == .syncedDirectory }
        #expect(syncs == 5, "disk, roost, media, uploads, and the upload's terms")
        store.close()
    }

    @Test func `media stop while messages still have room`() async throws {
        let store = try open()
        _ = await store.ask(.begin(token(1), terms()))
        files.setSpace(DiskSpace(freeBytes: 10_000_000, totalBytes: 100_000_000))
        #expect(await store.ask(.begin(token(2), terms())) == .refused(.diskFull))
        #expect(await store.ask(.append(token(1), Self.claim, offset: 0), [1]) == .refused(.diskFull))
        files.setSpace(DiskSpace(freeBytes: 10_000_100, totalBytes: 100_000_000))
        #expect(await store.ask(.append(token(1), Self.claim, offset: 0), [1]).offset == 1)
        files.setSpace(DiskSpace(freeBytes: 90_000_000, totalBytes: 100_000_000, freeFilesPercent: 10))
        #expect(await store.ask(.begin(token(2), terms())) == .refused(.diskFull), "no room for more names")
        store.close()
    }

    @Test func `a deletion right after a restart does not make the usage negative`() async throws {
        var store = try open()
        _ = await upload([1, 2, 3], to: store)
        store.close()
        store = try open()
        #expect(await store.ask(.delete(Self.id([1, 2, 3]), by: alice, at: clock.now)) == .done)
        #expect(store.usage.files == 0 && store.usage.bytes == 0)
        store.close()
    }

    @Test func `the index follows each change, and a restart builds the same one`() async throws {
        var store = try open()
        for number in UInt8(1)...3 { _ = await upload([number, 0], UInt64(number), to: store) }
        _ = await upload([1, 0], 4, by: "bob", to: store)
        _ = await store.ask(.delete(Self.id([2, 0]), by: alice, at: clock.now))
        let listed = try #require(await store.listing(of: Self.id([3, 0])))
        store.remove(listed.file, listedAs: listed.record)
        store.close()
        let entries = store.withIndex { $0.files(in: FileIndex.places) }
        #expect(entries.count == 2)
        let sum: UInt64 = entries.reduce(0) { $0 &+ $1.digest }
        let request = MediaRequest.compare([.places(FileIndex.places, sum), .file(listed.file, 1)])

        store = try open()
        #expect(await store.ask(request) == .refused(.busy))
        await store.survey()
        _ = files.takeBytesRead()
        await store.survey()
        #expect(await store.ask(request) == .matches([true, false]))
        #expect(store.usage == MediaUsage(files: 1, bytes: 2))
        #expect(files.takeBytesRead() == 0)
        store.close()
    }

    @Test func `after one file has vanished from the disk, a survey finds the other losses`() async throws {
        let store = try open()
        await store.survey()
        for number in UInt8(1)...3 { _ = await upload([number], UInt64(number), to: store) }
        for path in try scratch.mediaFiles() { try FileManager.default.removeItem(atPath: path) }
        #expect(await store.listing(of: Self.id([1])) == nil)
        #expect(store.usage.files == 2)
        await store.survey()
        #expect(store.usage.files == 0)
        store.close()
    }

    @Test func `a failed sync is no confirmation`() async throws {
        let store = try open()
        _ = await store.ask(.begin(token(1), terms()))
        _ = await store.ask(.append(token(1), Self.claim, offset: 0), [1, 2, 3])
        files.failSyncs(.system(call: "fdatasync", path: "", code: EIO))
        #expect(await store.ask(.sync(token(1), Self.claim)) == .refused(.failed))
        #expect(await store.ask(.sync(token(1), Self.claim)) == .refused(.gone), "a second sync proves nothing")
        store.close()
    }

    @Test func `a file is copied from another owner part by part, and a damaged part is replaced`() async throws {
        let store = try open()
        _ = await upload(Self.bytes, to: store)
        let file = Self.id(Self.bytes)
        guard case .file(let record) = await store.ask(.find(file)) else {
            Issue.record("the file is gone")
            return
        }
        #expect(await store.damagedParts(of: file) == [])
        #expect(await store.files(in: Int(file.bytes[0])).map(\.file) == [file])
        #expect(store.usage == MediaUsage(files: 1, bytes: Self.bytes.count))

        let path = try #require(try scratch.mediaFiles().first { !$0.hasSuffix(".info") })
        var onDisk = try scratch.bytes(path)
        onDisk[2 * FileID.partBytes + 5] ^= 1
        try scratch.write(onDisk, to: path)
        #expect(await store.damagedParts(of: file) == [2])
        #expect(await store.put(1, part(2), file, record) == .refused(.wrongHash))
        #expect(await store.put(2, part(2), file, record) == .done)
        #expect(await store.damagedParts(of: file) == [])

        store.remove(file, listedAs: record)
        #expect(await store.ask(.copy(file, record)) == .refused(.gone), "the node asks for a copy")
        #expect(store.usage == MediaUsage())
        #expect(await store.put(1, part(1), file, record) == .refused(.wrongOffset(has: 0)))
        for index in 0..<3 { #expect(await store.put(index, part(index), file, record) == .bytes) }
        #expect(await store.ask(.find(file)) == .refused(.gone))
        #expect(await store.put(3, part(3), file, record) == .done)
        #expect(await store.ask(.find(file)) == .file(record))
        #expect(await store.ask(.copy(file, record)) == .done)
        #expect(store.usage == MediaUsage(files: 1, bytes: Self.bytes.count))
        store.close()
    }

    @Test func `the bytes of a file can leave the disk when an object store has them`() async throws {
        let store = try open(filesMove: true)
        _ = await upload(Self.bytes, to: store)
        let file = Self.id(Self.bytes)
        guard case .file(let record) = await store.ask(.find(file)) else {
            Issue.record("the file is gone")
            return
        }
        #expect(await store.digest(of: file) == SHA256.hash(Self.bytes))
        let path = try #require(try scratch.mediaFiles().first { !$0.hasSuffix(".info") })
        try scratch.write([0] + Self.bytes.dropFirst(), to: path)
        #expect(await store.digest(of: file) == nil, "a damaged file must not get there")
        try scratch.write(Self.bytes, to: path)

        // A second account has uploaded the file since it was listed.
        _ = await upload(Self.bytes, 2, by: "bob", to: store)
        store.release(file, listedAs: record)
        #expect(await store.ask(.copy(file, record)) == .done)
        #expect(await store.read(.read(file, offset: 0, count: 1)).count == 1)
        let latest = try #require(await store.files(in: Int(file.bytes[0])).first).record
        store.release(file, listedAs: latest)
        #expect(await store.ask(.copy(file, record)) == .done, "the node needs no copy")
        #expect(await store.ask(.find(file)) == .file(latest))
        #expect(await store.ask(.read(file, offset: 0, count: 1)) == .refused(.gone))
        #expect(store.usage == MediaUsage())

        // An owner that has never had the bytes.
        store.remove(file, listedAs: latest)
        #expect(await store.ask(.copy(file, record)) == .refused(.gone))
        store.adopt(file, record)
        #expect(await store.ask(.copy(file, record)) == .done)
        #expect(await store.ask(.find(file)) == .file(record))
        store.close()
    }

    @Test func `an interrupted copy leaves nothing on the disk, also after a restart`() async throws {
        let digests = (0..<4).flatMap { SHA256.hash(part($0)) }
        let record = StoredFile(
            length: Self.bytes.count, digests: digests,
            holds: [.init(account: alice, since: clock.now, until: clock.now + .milliseconds(1000))])
        let file = Self.id(Self.bytes)
        var store = try open()
        #expect(await store.put(0, part(0), file, record) == .bytes)
        #expect(try scratch.mediaFiles().count == 1)
        store.endCopy(of: file)
        #expect(await store.put(1, part(1), file, record) == .refused(.wrongOffset(has: 0)))
        #expect(try scratch.mediaFiles() == [])

        #expect(await store.put(0, part(0), file, record) == .bytes)
        store.close()
        store = try open()
        #expect(try scratch.mediaFiles() == [])
        store.close()
    }

    @Test func `a download learns that a file is too short, and only a limited number of files are open`() async throws
    {
        let store = try open()
        _ = await upload(Self.bytes, to: store)
        let file = try #require(await store.open(Self.id(Self.bytes)))
        #expect(await store.load(0..<Self.bytes.count, of: file))
        #expect(await !store.load(Self.bytes.count - 1..<Self.bytes.count + 1, of: file))
        var others: [OpenFile] = []
        while others.count < 100, let other = await store.open(Self.id(Self.bytes)) { others.append(other) }
        #expect(others.count == MediaOptions { 0 }.openFilesMax - 1)
        store.close(file)
        others.append(try #require(await store.open(Self.id(Self.bytes))))
        for other in others { store.close(other) }
        store.close()
    }

    @Test func `an expired file that is uploaded again before its removal stays`() async throws {
        let store = try open()
        _ = await upload([1, 2, 3], to: store)
        let file = Self.id([1, 2, 3])
        let listed = try #require(await store.files(in: Int(file.bytes[0])).first)
        clock.pass(2_000_000_000)
        #expect(await upload([1, 2, 3], 2, to: store).offset == 3)
        store.remove(file, listedAs: listed.record)
        _ = await store.ask(.copy(file, listed.record))
        #expect(await store.read(.read(file, offset: 0, count: 9)) == [1, 2, 3])
        store.remove(file, listedAs: try #require(await store.files(in: Int(file.bytes[0])).first).record)
        #expect(await store.ask(.delete(file, by: alice, at: clock.now)) == .refused(.gone))
        store.close()
    }

    @Test func `a file can be uploaded again after a deletion by a clock that was ahead`() async throws {
        let store = try open()
        _ = await upload([1, 2, 3], to: store)
        let file = Self.id([1, 2, 3])
        #expect(await store.ask(.delete(file, by: alice, at: clock.now + .milliseconds(5000))) == .done)
        #expect(await upload([1, 2, 3], 2, to: store).offset == 3)
        #expect(await store.ask(.find(file)) != .refused(.gone))
        store.close()
    }

    @Test func `the bytes of a file go when the last hold ends, even while a deletion is remembered`() async throws {
        let store = try open()
        let file = Self.id([1, 2, 3])
        _ = await upload([1, 2, 3], by: "bob", to: store)
        clock.pass(1000)
        _ = await upload([1, 2, 3], 2, to: store)
        _ = await store.ask(.delete(file, by: alice, at: clock.now))
        clock.pass(1_000_000_000 - 500)
        let record = try #require(await store.files(in: Int(file.bytes[0])).first).record
        #expect(!record.isOver(at: clock.now))
        #expect(await store.ask(.copy(file, record)) == .done)
        #expect(store.usage == MediaUsage())
        #expect(await store.put(0, [1, 2, 3], file, record) == .refused(.gone), "a late part does not bring it back")
        store.close()
    }

    @Test func `a deletion reaches an owner that missed it`() async throws {
        let store = try open()
        _ = await upload([1, 2, 3], to: store)
        let file = Self.id([1, 2, 3])
        guard case .file(var record) = await store.ask(.find(file)) else {
            Issue.record("the file is gone")
            return
        }
        _ = record.delete(by: alice, at: clock.now)
        #expect(await store.ask(.copy(file, record)) == .done)
        #expect(await store.ask(.find(file)) == .refused(.gone))
        store.close()
    }

    @Test func `uploads end after a day, and leave nothing on the disk`() async throws {
        let store = try open()
        _ = await store.ask(.begin(token(1), terms()))
        _ = await store.ask(.append(token(1), Self.claim, offset: 0), [1, 2, 3])
        clock.pass(UploadTable.lifetime.nanoseconds / 1_000_000 - 1)
        store.expireUploads()
        #expect(await store.ask(.claim(token(1), by: alice, Self.claim)).offset == 3)
        clock.pass(1)
        store.expireUploads()
        #expect(await store.ask(.claim(token(1), by: alice, Self.claim)) == .refused(.gone))
        store.close()
        #expect(try scratch.names("media/uploads") == [])
    }

    @Test func `a crash while an upload is deleted does not make it a finished one, and leaves nothing`() async throws {
        var store = try open()
        _ = await store.ask(.begin(token(1), terms()))
        _ = await store.ask(.append(token(1), Self.claim, offset: 0), [1, 2, 3])
        _ = await store.ask(.abandon(token(1), by: alice))
        let terms = media + "/uploads/\(token(1))"
        #expect(files.events.suffix(2) == [.deleted(terms), .deleted(terms + ".part")])
        store.close()

        try scratch.write([1, 2, 3], to: terms + ".part")
        try scratch.write([1], to: terms + ".new")
        store = try open()
        #expect(await store.ask(.claim(token(1), by: alice, Self.claim)) == .refused(.gone))
        store.close()
        #expect(try scratch.names("media/uploads") == [])
    }

    @Test func `only the account that began an upload continues or ends it`() async throws {
        let store = try open()
        _ = await store.ask(.begin(token(1), terms()))
        let eve = Self.user("eve")
        #expect(await store.ask(.claim(token(1), by: eve, Self.claim)) == .refused(.gone))
        #expect(await store.ask(.abandon(token(1), by: eve)) == .refused(.gone))
        #expect(await store.ask(.abandon(token(1), by: alice)) == .done)
        #expect(await store.ask(.abandon(token(1), by: alice)) == .refused(.gone))
        #expect(await store.ask(.begin(token(1), terms())) == .refused(.ended), "a late repetition")
        #expect(try scratch.names("media/uploads") == [])
        store.close()
    }
}

extension MediaStore {
    /// Sends a request and waits for the answer.
    func ask(_ request: MediaRequest, _ body: [UInt8] = []) async -> MediaAnswer {
        await result(of: request, body: ByteBuffer(bytes: body)).answer
    }

    func damagedParts(of file: FileID) async -> Set<Int>? {
        var pace = CheckPace.brisk
        _ = await examine(file, at: &pace)
        guard let fault = fault(of: file) else { return [] }
        return fault.parts
    }

    fileprivate func files(in folder: Int) async -> [MediaListing] {
        var listings: [MediaListing] = []
        for file in await files(inFolder: folder) ?? [] {
            if let listing = await listing(of: file) { listings.append(listing) }
        }
        return listings
    }

    func put(_ part: Int, _ bytes: [UInt8], _ file: FileID, _ record: StoredFile) async -> MediaAnswer {
        await put(part: part, ByteBuffer(bytes: bytes), of: file, record)
    }

    /// The bytes that a request returns.
    fileprivate func read(_ request: MediaRequest) async -> [UInt8] {
        Array(await result(of: request).body.readableBytesView)
    }
}

extension ScratchDirectory {
    /// The files in the 256 folders, with their records, and incomplete copies.
    fileprivate func mediaFiles() throws -> [String] {
        try names("media").filter { $0 != "uploads" }.flatMap { folder in
            try names("media/\(folder)").map { "\(path)/media/\(folder)/\($0)" }
        }
    }
}

extension MediaAnswer {
    /// How far an owner has an upload; `nil` if it refuses.
    fileprivate var offset: Int? {
        if case .upload(let status) = self { status.offset } else { nil }
    }
}
