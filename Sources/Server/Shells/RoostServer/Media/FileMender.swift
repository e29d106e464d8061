import Dispatch
import Logging
import NIOCore
import RoostAPI
import RoostAdmin
import RoostCore
import RoostFiles
import RoostMedia
import RoostOverview
import RoostRing
import RoostS3
import RoostServerCore
import RoostStorage
import RoostTransport
import Synchronization

/// Fetches what is damaged or missing in this node's files, and records the loss of what nobody has.
struct FileMender: Sendable {
    private enum Outcome {
        case whole
        /// Every owner has answered, and a part is nowhere.
        case lost
        /// An owner, the bucket or this disk has failed.
        case open
    }

    private static let pause = Duration.milliseconds(500)
    private static let retryPauseMax = Duration.seconds(60)
    /// The files in one report of a loss.
    private static let reportMax: Int = 256

    let keeper: MediaKeeper
    let losses: LossLedger

    private var gateway: MediaGateway { keeper.gateway }
    private var store: MediaStore { keeper.store }

    /// Runs until the task is cancelled.
    func run() async {
        var open: Set<FileID> = []
        var (retryAt, retryPause): (ContinuousClock.Instant, Duration) = (.now, Self.pause)
        while await Task.rest(for: Self.pause) {
            // A copy from another owner would disturb the parts that a restore writes.
            guard let ring = await gateway.currentRing(), ring.restoration?.isUnderWay != true else { continue }
            var due: Set<FileID> = store.withFaults { $0.takeDue() }
            if retryAt <= .now {
                retryPause = open.isEmpty ? Self.pause : min(retryPause * 2, Self.retryPauseMax)
                retryAt = .now + retryPause
                due.formUnion(exchange(&open, with: []))
                if store.withFaults({ $0.lostCount }) > 0, isAccepted { due.formUnion(store.withFaults { $0.lost }) }
            }
            open.formUnion(await mend(due))
        }
    }

    /// Whether an operator has accepted each loss of files that this node has recorded.
    private var isAccepted: Bool {
        let (book, cause): (LossBook, String) = (losses.book, DataLoss.Cause.damagedFile.rawValue)
        return book.accepted.contains { $0.cause == cause }
            && !book.open.contains { $0.cause == cause || $0.cause == Loss.lostRecord }
    }

    /// Returns the files to try again.
    private func mend(_ files: Set<FileID>) async -> [FileID] {
        var (open, lost): ([FileID], [FileID]) = ([], [])
        var pace = CheckPace.brisk
        for file in files where store.fault(of: file) != nil && !Task.isCancelled {
            guard let owners = await gateway.owners(of: file) else { return Array(files) }
            let others: [NodeID] = owners.filter { $0 != keeper.node }
            var outcome: Outcome = await mend(file, from: others, owners: owners, at: &pace)
            // Files follow a change of the ring late.
            let all: [NodeID] = await gateway.linkedNodes().filter { $0 != keeper.node && !others.contains($0) }
            if outcome != .whole, !all.isEmpty {
                outcome = await mend(file, from: others + all, owners: owners, at: &pace)
            }
            switch (outcome, store.fault(of: file)?.isLost) {
            case (_, nil):
                keeper.logger.notice("a damaged or missing file is repaired or deleted", metadata: ["file": "\(file)"])
            case (.lost, false?): lost.append(file)
            case (.lost, true?): if isAccepted { await store.deleteLost(file) }
            case (.open, _), (.whole, _): open.append(file)
            }
            if lost.count == Self.reportMax { open += await record(exchange(&lost, with: [])) }
        }
        return open + (await record(lost))
    }

    /// Returns the files that must be recorded again: one that is marked as lost never is.
    private func record(_ candidates: [FileID]) async -> [FileID] {
        let files: [FileID] = candidates.filter { store.fault(of: $0) != nil }
        guard !files.isEmpty, !Task.isCancelled else { return [] }
        var loss = DataLoss(cause: .damagedFile)
        loss.files = files.map(\.description)
        guard let report = losses.note(loss, keeping: files.flatMap(store.paths)) else { return [] }
        let failure: StorageError? = await withCheckedContinuation { waiter in
            DispatchQueue.global().async { waiter.resume(returning: losses.store(report)) }
        }
        guard failure == nil else { return files }
        for file in files {
            let holds: [StoredFile.Hold] = store.listedHolds(of: file)?.holds ?? []
            let holders: String = holds.filter { !$0.isDeleted }.map(\.account.text).joined(separator: ",")
            keeper.logger.error(
                "no node has a whole copy of a file", metadata: ["file": "\(file)", "holders": "\(holders)"])
            await store.markLost(file)
        }
        return []
    }

    private func mend(_ file: FileID, from nodes: [NodeID], owners: Owners, at pace: inout CheckPace) async -> Outcome {
        guard await settlePicture(file, with: nodes) else { return .open }
        let sources: [NodeID] = await learnRecords(of: file, from: nodes)
        guard case .done(let listing) = await store.examine(file, at: &pace) else { return .open }
        guard let fault = store.fault(of: file) else { return .whole }
        var outcome: Outcome = .lost
        if let listing { outcome = await fetch(fault.parts, of: listing, from: sources) }
        let haveAllAnswered: Bool = owners.allSatisfy { $0 == keeper.node || sources.contains($0) }
        return outcome == .lost && !haveAllAnswered ? .open : outcome
    }

    /// Asks whether a picture is still shown, if its listed holds have run out. Returns false while nobody knows.
    private func settlePicture(_ file: FileID, with nodes: [NodeID]) async -> Bool {
        guard let listed = store.listedHolds(of: file), !listed.isKept(at: ExpiryClock.now) else { return true }
        guard let checked = await gateway.prolonged(listed, of: file) else { return false }
        // Another node may know of a later hold.
        for node in nodes where !checked.isKept(at: ExpiryClock.now) {
            guard await gateway.reply(to: .describe(file), of: node)?.answer == .refused(.gone) else { return true }
        }
        return await store.settle(checked, of: file)
    }

    /// Merges the records of other nodes, which may know of a deletion. Returns the nodes that have answered.
    private func learnRecords(of file: FileID, from nodes: [NodeID]) async -> [NodeID] {
        var answered: [NodeID] = []
        for node in nodes {
            let answer: MediaAnswer? = await gateway.reply(to: .describe(file), of: node)?.answer
            if case .file(let record)? = answer {
                if await store.listing(of: file)?.record != record { store.adopt(file, record) }
            } else if answer != .refused(.gone) {
                continue
            }
            answered.append(node)
        }
        return answered
    }

    private func fetch(_ damaged: Set<Int>?, of listing: MediaListing, from sources: [NodeID]) async -> Outcome {
        let (file, record): (FileID, StoredFile) = (listing.file, listing.record)
        let isInBucket: Bool
        do throws(S3Failure) {
            isInBucket = try await gateway.bucket?.length(of: file) == record.length
        } catch {
            return .open
        }
        if isInBucket, !listing.hasBytes {
            await store.noteObject(of: file, isThere: true)
            return .whole
        }
        // A copy after another owner's offer would write into the same place.
        guard gateway.missing.withLock({ $0.add(file, record, from: keeper.node) }) == .new else { return .open }
        defer {
            store.endCopy(of: file)
            gateway.missing.withLock { $0.remove(file) }
        }
        var outcome: Outcome = .whole
        for part in damaged?.sorted() ?? Array(0..<record.partCount) where outcome == .whole || listing.hasBytes {
            let start = ContinuousClock.now
            let result: Outcome = await fetch(part: part, of: listing, from: sources, isInBucket: isInBucket)
            if outcome != .lost, result != .whole { outcome = result }
            // At most half of the time, so that users' requests come first.
            guard await Task.rest(for: .now - start) else { return .open }
        }
        if outcome == .whole { gateway.bucket?.add(.move(file)) }
        return outcome
    }

    private func fetch(part: Int, of listing: MediaListing, from sources: [NodeID], isInBucket: Bool) async -> Outcome {
        let range: Range<Int> = listing.record.range(ofPart: part)
        var outcome: Outcome = .lost
        for node in sources {
            guard let bytes = await gateway.read(range, of: listing.file, from: node) else {
                outcome = .open
                continue
            }
            if let written = await put(part, bytes, of: listing) { return written }
        }
        do {
            guard isInBucket, let bytes = try await gateway.readMoved(listing.file, range) else { return outcome }
            return await put(part, bytes, of: listing) ?? outcome
        } catch {
            return .open
        }
    }

    /// Returns `nil` for wrong bytes.
    private func put(_ part: Int, _ bytes: ByteBuffer, of listing: MediaListing) async -> Outcome? {
        let answer: MediaAnswer = await store.put(part: part, bytes, of: listing.file, listing.record)
        if answer == .refused(.wrongHash) { return nil }
        return answer.isAccepted ? .whole : .open
    }
}
