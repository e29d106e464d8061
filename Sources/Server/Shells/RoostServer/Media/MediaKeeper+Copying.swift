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
            // It may have been uploaded or deleted since its offer.
            guard await store.result(of: .copy(file, record)).answer == .refused(.gone) else { return }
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
            guard let bytes = await gateway.read(record.range(ofPart: part), of: file, from: source) else {
                return false
            }
            let answer: MediaAnswer = await store.put(part: part, bytes, of: file, record)
            guard answer.isAccepted else { return false }
            if answer == .done { return true }
            // At most half of the time, so that users' requests come first.
            guard await Task.rest(for: .now - start) else { return false }
        }
        return true
    }
}
