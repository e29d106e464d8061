import NIOCore
import RoostCore
import RoostFiles
import RoostMedia
import RoostStorage
import Synchronization

/// Copies the files that other owners offer. After a failure they offer the file again.
extension MediaKeeper {
    /// Copies at once. Each holds one part in memory.
    private static let copiesMax = 4

    /// Copies until the task is cancelled.
    func copyMissing() async {
        await withTaskGroup(of: Void.self) { tasks in
            var running = 0
            for await file in gateway.missingFiles where !Task.isCancelled {
                if running == MediaKeeper.copiesMax {
                    await tasks.next()
                    running -= 1
                }
                running += 1
                tasks.addTask { await fetch(file) }
            }
        }
    }

    private func fetch(_ file: FileID) async {
        defer { gateway.missing.withLock { $0.remove(file) } }
        while let (source, record) = gateway.missing.withLock({ $0.nextSource(of: file) }) {
            guard await isMissing(file, record) else { return }
            if await gateway.bucket?.has(file, length: record.length) == true { return store.adopt(file, record) }
            if await copyParts(of: file, record, from: source) {
                // If the first owner missed the upload, the file would otherwise wait for a round: up to an hour.
                gateway.bucket?.add(.move(file))
                return
            }
            store.endCopy(of: file)
        }
    }

    /// Returns false if the file cannot be copied from this node now.
    private func copyParts(of file: FileID, _ record: StoredFile, from source: NodeID) async -> Bool {
        for part in 0..<record.partCount {
            let start = ContinuousClock.now
            guard let answer = await copy(part, of: file, record, from: source) else { return false }
            if answer == .done { return true }
            // At most half of the time, so that users' requests come first.
            guard await sleep(.now - start) else { return false }
        }
        return true
    }

    /// Whether a file is still missing. It may have been uploaded or deleted since its offer.
    private func isMissing(_ file: FileID, _ record: StoredFile) async -> Bool {
        await withCheckedContinuation { continuation in
            store.perform(.copy(file, record)) { answer, _ in
                continuation.resume(returning: answer == .refused(.gone))
            }
        }
    }

    /// Copies one part. Returns `nil` if that is impossible now.
    private func copy(
        _ part: Int, of file: FileID, _ record: StoredFile, from source: NodeID
    ) async -> MediaAnswer? {
        guard let whole = await gateway.read(record.range(ofPart: part), of: file, from: source) else { return nil }
        let answer = await withCheckedContinuation { continuation in
            store.put(part: part, whole, of: file, record) { continuation.resume(returning: $0) }
        }
        return answer.isAccepted ? answer : nil
    }
}
