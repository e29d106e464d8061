import NIOCore
import RoostAPI
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostS3
import RoostStorage
import RoostTransport

/// Moves files to the bucket and deletes their objects. The records stay with the owners.
///
/// Somebody may upload a file while its object is being deleted. So an object is deleted only after every owner has
/// said that nobody keeps the file, and a node deletes its own bytes only if the object is there when somebody has kept
/// the file for longer than any such deletion can take. Storing may take any time: the bytes stay if their record has
/// changed meanwhile.
extension MediaKeeper {
    /// Files that are moved or deleted at once.
    private static let jobsMax = 4
    /// How long a file must have been kept before its bytes may leave the nodes, in milliseconds. A deletion takes at
    /// most a minute.
    private static let keptMin = TimeSpan.seconds(10 * 60)

    /// Works for the bucket until the task is cancelled.
    func serve(_ bucket: MediaBucket) async {
        await bucket.check()
        await withTaskGroup(of: Void.self) { tasks in
            var running = 0
            for await (job, start) in bucket.jobs {
                guard await Task.rest(for: start - .now) else { return }
                if running == MediaKeeper.jobsMax {
                    await tasks.next()
                    running -= 1
                }
                running += 1
                tasks.addTask {
                    switch job {
                    case .move(let file): await bucket.once(for: file) { await move(file, to: bucket) }
                    case .delete(let file, let record):
                        guard await deleteObject(of: file, in: bucket), let record else { return }
                        store.remove(file, listedAs: record)
                    }
                }
            }
        }
    }

    /// The first owner asks whether the bucket still has an object of the right length.
    func checkObject(of listing: MediaListing) async {
        guard let bucket = gateway.bucket, await gateway.owners(of: listing.file)?.first == node else { return }
        do throws(S3Failure) {
            guard try await bucket.length(of: listing.file) != listing.record.length else { return }
        } catch {
            // The status shows that S3 fails.
            return
        }
        await store.noteObject(of: listing.file, isThere: false)
    }

    /// Deletes the object of a file unless an owner keeps the file. Returns false if that has to be tried again.
    private func deleteObject(of file: FileID, in bucket: MediaBucket) async -> Bool {
        let answer = await gateway.ask(
            .find(file), body: ByteBuffer(), goal: .one, without: [], timeout: MediaKeeper.timeout)
        if answer.end == .reached { return true }
        guard answer.end == .refused, answer.silent.isEmpty,
            answer.refused.allSatisfy({ $0.answer.answer == .refused(.gone) })
        else { return false }
        do throws(S3Failure) {
            try await bucket.delete(file)
            return true
        } catch {
            return false
        }
    }

    private func move(_ file: FileID, to bucket: MediaBucket) async {
        guard let record = await record(of: file) else { return }
        let now = ExpiryClock.now
        let isOldEnough = record.isKept(
            since: now - MediaKeeper.keptMin, at: now)
        // The first owner stores a new file. If it does not, another one does in its next round.
        let isFirstOwner = await gateway.owners(of: file)?.first == node
        guard isOldEnough || isFirstOwner else { return }
        do throws(S3Failure) {
            // Damaged bytes stay here until they are repaired.
            guard try await bucket.take(file, length: record.length, from: store) else { return }
        } catch {
            // The failure is logged. The next round tries again.
            return
        }
        if isOldEnough { store.release(file, listedAs: record) }
        // Its deletion may have come before the object.
        if await self.record(of: file) == nil { _ = await deleteObject(of: file, in: bucket) }
    }

    // MARK: Disk

    /// The record of a file that somebody keeps.
    func record(of file: FileID) async -> StoredFile? {
        guard case .file(let record) = await store.result(of: .find(file)).answer else { return nil }
        return record
    }
}
