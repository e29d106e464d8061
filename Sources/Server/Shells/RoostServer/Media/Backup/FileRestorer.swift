import NIOCore
import RoostAPI
import RoostAdmin
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostStorage
import RoostTransport

/// Writes the files of a backup or of another region, part by part. An owner that misses one gets it by a comparison.
struct FileRestorer: Sendable {
    private static let goal = CallGoal.answers(grace: .seconds(2))

    let media: MediaGateway

    /// Returns the part to send next: 0 if a restart has lost the earlier ones, and the number of parts at the end.
    func write(_ part: RestoredPart) async throws -> Int {
        // The hold of a picture may have run out while the backup lay around.
        if let record = await media.prolonged(part.record, of: part.file, early: true) {
            return try await store(part, as: record)
        }
        // Its profile or group is out of reach, as before a region's link. The rounds ask again.
        var record: StoredFile = part.record
        for owner in record.avatarOwners(endingBefore: WallClock.now) {
            record.keep(asAvatarOf: owner, until: WallClock.now + .days(1), at: WallClock.now)
        }
        return try await store(part, as: record)
    }

    /// Like ``write(_:)``, with exactly this record.
    func store(_ part: RestoredPart, as record: StoredFile) async throws -> Int {
        guard record.isKept(at: ExpiryClock.now) else { return record.partCount }
        if let bucket = media.bucket { return try await write(part, record, to: bucket) }
        let result = await ask(.restore(part.file, record, part: part.index), ByteBuffer(bytes: part.bytes))
        if result.isQuorum({ $0.answer == .done }) { return record.partCount }
        if result.isQuorum({ _ in true }) { return part.index + 1 }
        return try restart(after: result.refused.map(\.answer.answer))
    }

    /// Collects the file on this node's disk and moves it at once, because a bucket may hold more than all disks.
    private func write(_ part: RestoredPart, _ record: StoredFile, to bucket: MediaBucket) async throws -> Int {
        let file: FileID = part.file
        let request: MediaRequest = .restore(file, record, part: part.index)
        let answer: MediaAnswer = await media.store.result(of: request, body: ByteBuffer(bytes: part.bytes)).answer
        if answer == .bytes { return part.index + 1 }
        guard answer == .done else { return try restart(after: [answer]) }
        do {
            guard try await bucket.take(file, length: record.length, from: media.store) else { return 0 }
        } catch {
            throw Denial(.unavailable, "UNAVAILABLE", "cannot write a file to the media bucket: \(error)")
        }
        let result = await ask(.adopt(file, record), ByteBuffer())
        guard result.isQuorum({ _ in true }) else { return try restart(after: result.refused.map(\.answer.answer)) }
        if let listing = await media.store.listing(of: file) { media.store.release(file, listedAs: listing.record) }
        return record.partCount
    }

    private func ask(_ request: MediaRequest, _ body: ByteBuffer) async -> CallResult<MediaReply> {
        await media.ask(request, body: body, goal: Self.goal, without: [], timeout: MediaKeeper.timeout)
    }

    /// Returns the first part if sending the whole file again helps, and throws otherwise.
    private func restart(after answers: [MediaAnswer]) throws -> Int {
        if answers.contains(.refused(.diskFull)) {
            throw Denial(
                .conflict, "MEDIA_FULL",
                "the nodes' disks have no room for the files: free space, then run the command again")
        }
        for case .refused(.wrongOffset) in answers { return 0 }
        throw Denial(
            .unavailable, "UNAVAILABLE",
            "too few owners take a file: check roost status, and that all nodes have the same media-store")
    }
}
