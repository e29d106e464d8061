import Logging
import NIOCore
import RoostCore
import RoostMedia
import RoostRing
import RoostStorage

/// The last task of a node that has left the ring: offers each file until a majority of its owners have it.
///
/// Files move more slowly than slots, so this node may have the only copy.
struct FileHandoff {
    /// The time that the owners get to copy files before they are asked again.
    private static let retryInterval = Duration.seconds(1)
    private static let logInterval = Duration.seconds(30)

    let gateway: MediaGateway
    let store: MediaStore
    let logger: Logger

    /// Returns true when all files are safe, or false if the task is cancelled first.
    func run() async -> Bool {
        var folders = Array(0..<256)
        var logAt = ContinuousClock.now
        while true {
            var pending: [(folder: Int, files: Int)] = []
            for folder in folders { pending.append((folder, await offer(folder))) }
            folders = pending.filter { $0.files > 0 }.map(\.folder)
            // The store of a stopping node lists no files.
            if folders.isEmpty { return !Task.isCancelled }
            if logAt <= .now {
                logAt = .now + FileHandoff.logInterval
                logger.notice(
                    "waiting for other nodes to copy files: keep this node running",
                    metadata: ["files": "\(pending.reduce(0) { $0 + $1.files })"])
            }
            do {
                try await Task.sleep(for: FileHandoff.retryInterval)
            } catch {
                return false
            }
        }
    }

    /// Offers the files of a folder. Returns how many are not on a majority yet.
    private func offer(_ folder: Int) async -> Int {
        let listings = await withCheckedContinuation { continuation in
            store.list(folder: folder) { continuation.resume(returning: $0) }
        }
        var pending = 0
        for listing in listings where !Task.isCancelled {
            // If the bytes are in a bucket, the owners still need the record.
            guard listing.hasBytes || gateway.filesMove, listing.record.isKept(at: Clock.wallTime)
            else { continue }
            let result = await gateway.ask(
                .copy(listing.file, listing.record), body: ByteBuffer(), goal: .quorum, without: [],
                timeout: MediaKeeper.timeout)
            if result.end != .reached { pending += 1 }
        }
        return pending
    }
}
