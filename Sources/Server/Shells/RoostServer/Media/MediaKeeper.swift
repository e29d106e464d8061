import Logging
import NIOCore
import RoostAPI
import RoostAdmin
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostStorage
import RoostTransport

/// Looks after the files on this node's disk, at a low rate: deletes expired ones, offers other owners what they lack,
/// and hands over files that this node no longer owns. It also runs the search for damage, and its repair.
///
/// So files follow a change of the ring without being part of it, and an owner that was away catches up.
struct MediaKeeper: Sendable {
    /// The places of the index between two pauses of a round.
    private static let placesInStep = 256
    /// With this pause a round takes about an hour.
    private static let pause = Duration.seconds(14)
    /// The pause in the first round, which does what became due while the node was stopped.
    private static let shortPause = Duration.milliseconds(100)
    /// The time between an upload and its offer. The other owners usually finish the same upload meanwhile.
    private static let uploadPause = Duration.seconds(2)
    static let timeout = TimeSpan.seconds(10)

    /// A new file on this node.
    struct Upload: Sendable {
        let file: FileID
        let at: ContinuousClock.Instant
    }

    let node: NodeID
    let gateway: MediaGateway
    let store: MediaStore
    /// Files that an upload has just completed on this node.
    let uploaded: AsyncStream<Upload>
    let logger: Logger

    /// Runs until the task is cancelled.
    func run(losses: LossLedger) async {
        await withTaskGroup(of: Void.self) { tasks in
            tasks.addTask { await copyMissing() }
            tasks.addTask { await offerUploaded() }
            if let bucket = gateway.bucket { tasks.addTask { await serve(bucket) } }
            await store.survey()
            tasks.addTask { await walk() }
            tasks.addTask { await MediaChecker(store) { await checkObject(of: $0) }.run() }
            tasks.addTask { await FileMender(keeper: self, losses: losses).run() }
            tasks.addTask { await compareWhenDue() }
        }
    }

    // MARK: Rounds

    /// Walks through the index, and reads only the records of files that need work.
    private func walk() async {
        // Nobody can read these pictures until their holds are renewed, so they do not wait for the next round.
        var waiting: [FileID: IndexedFile] = [:]
        for round in 0... {
            var deleted = DeletedHolders()
            for start in stride(from: 0, to: FileIndex.places.count, by: MediaKeeper.placesInStep) {
                store.expireUploads()
                for entry in entries(in: start..<start + MediaKeeper.placesInStep) where !Task.isCancelled {
                    if await !visit(entry, &deleted) { waiting[entry.file] = entry }
                }
                while let (file, entry) = waiting.first, await visit(entry, &deleted) { waiting[file] = nil }
                guard await Task.rest(for: round == 0 ? MediaKeeper.shortPause : MediaKeeper.pause) else { return }
            }
            await store.survey()
        }
    }

    /// The files in some places. The index is locked for a few places at a time.
    func entries(in places: Range<Int>) -> some Sequence<IndexedFile> {
        stride(from: places.lowerBound, to: places.upperBound, by: 16).lazy.flatMap { start -> [IndexedFile] in
            store.withIndex { $0.files(in: start..<min(start + 16, places.upperBound)) }
        }
    }

    /// Returns false if the file needs another visit soon.
    private func visit(_ entry: IndexedFile, _ deleted: inout DeletedHolders) async -> Bool {
        // By the wall clock, so that holds are prolonged while deletions wait after a jump.
        var needsWork: Bool = entry.dueAt <= WallClock.now
        if let registers = gateway.registers {
            for name in entry.holders where !needsWork { needsWork = await deleted.contains(name, asking: registers) }
        }
        guard needsWork, let listing = await store.listing(of: entry.file) else { return true }
        guard await gateway.confirms(listing) else { return false }
        if await !endHolds(in: listing, of: &deleted) { await tend(listing) }
        return true
    }

    /// Ends the holds of deleted accounts, here and at the other owners. Returns whether there were any.
    private func endHolds(in listing: MediaListing, of deleted: inout DeletedHolders) async -> Bool {
        guard let registers = gateway.registers else { return false }
        let file = listing.file
        let record = await deleted.removed(from: listing.record, asking: registers, at: ExpiryClock.now)
        guard record != listing.record else { return false }
        store.perform(.copy(file, record)) { _, _ in }
        await announce(file, record)
        if !record.isKept(at: ExpiryClock.now) { gateway.bucket?.add(.delete(file, expired: nil)) }
        return true
    }

    /// Does what is due.
    private func tend(_ listing: MediaListing) async {
        let now = ExpiryClock.now
        let (file, record) = (listing.file, listing.record)
        // Deletes the bytes. The record stays until all deletions in it have ended.
        let isKept = record.isKept(at: now)
        if listing.hasBytes, !isKept { store.perform(.copy(file, record)) { _, _ in } }
        guard !record.isOver(at: now) else {
            if let bucket = gateway.bucket {
                // The object goes first: without the record nobody would know of it.
                bucket.add(.delete(file, expired: record))
            } else {
                store.remove(file, listedAs: record)
            }
            return
        }
        if listing.hasBytes, isKept { gateway.bucket?.add(.move(file)) }
        await prolong(record, of: file)
    }

    /// Extends the holds of profiles and groups that still show the file, and checks those of backups.
    private func prolong(_ record: StoredFile, of file: FileID) async {
        guard let registers = gateway.registers else { return }
        var prolonged: StoredFile = await gateway.prolonged(record, of: file, early: true) ?? record
        // During a restore, the lists of the backups may not be there yet.
        if await gateway.currentRing()?.restoration?.stage != .filling {
            prolonged = await registers.checkingBackups(prolonged, of: file, at: WallClock.now)
        }
        guard prolonged != record else { return }
        store.perform(.copy(file, prolonged)) { _, _ in }
        await announce(file, prolonged)
    }

    /// Offers new files soon: an owner that was slow or away during the upload has no copy yet.
    private func offerUploaded() async {
        for await upload in uploaded {
            guard await Task.rest(for: upload.at + MediaKeeper.uploadPause - .now) else { return }
            let file = upload.file
            gateway.bucket?.add(.move(file))
            if let record = await record(of: file) { await announce(file, record) }
        }
    }
}
