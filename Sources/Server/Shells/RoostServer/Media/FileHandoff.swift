import Logging
import NIOCore
import RoostAPI
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostStorage
import RoostTransport

/// The last task of a node that has left the ring: offers each file until a majority of its owners have it whole.
///
/// Files move more slowly than slots, so this node may have the only copy.
struct FileHandoff {
    /// The time that the owners get to copy files before they are asked again.
    private static let retryInterval = Duration.seconds(1)
    private static let logInterval = Duration.seconds(30)

    let node: NodeID
    let gateway: MediaGateway
    let store: MediaStore
    let logger: Logger

    /// Returns true when all files are safe, or false if the task is cancelled first.
    func run() async -> Bool {
        var pending: [FileID] = []
        var unread: Set<Int> = Set(0..<256)
        var logAt = ContinuousClock.now
        while true {
            for folder in unread.sorted() {
                guard let files = await store.files(inFolder: folder) else { continue }
                pending += files
                unread.remove(folder)
            }
            pending = await offer(pending)
            // The store of a stopping node reads no records.
            if pending.isEmpty, unread.isEmpty { return !Task.isCancelled }
            if logAt <= .now {
                logAt = .now + FileHandoff.logInterval
                logger.notice(
                    "waiting for other nodes to copy files: keep this node running",
                    metadata: ["files": "\(pending.count)", "unreadable-folders": "\(unread.count)"])
            }
            guard await Task.rest(for: FileHandoff.retryInterval) else { return false }
        }
    }

    /// Whether a file without a listing does not exist. A listing is also missing if the disk refuses to read it.
    private func isGone(_ file: FileID) async -> Bool {
        var pace: CheckPace = .brisk
        guard case .done(nil) = await store.examine(file, at: &pace) else { return false }
        return store.fault(of: file) == nil && store.withIndex { $0[file] == nil }
    }

    /// Offers files until an owner is busy. Returns those that may not be on a majority yet.
    private func offer(_ files: [FileID]) async -> [FileID] {
        var pending: [FileID] = []
        for (position, file) in files.enumerated() {
            let found: MediaListing? = await store.listing(of: file)
            let fault: FileFaults.Fault? = store.fault(of: file)
            // A damaged file waits until the owners have it, or its loss is recorded.
            guard fault?.isLost != true else { continue }
            guard let listing = found else {
                if await !isGone(file) { pending.append(file) }
                continue
            }
            guard await gateway.confirms(listing) else {
                pending.append(file)
                continue
            }
            // If the bytes are in a bucket, the owners still need the record.
            guard listing.hasBytes || gateway.filesMove || fault != nil, listing.record.isKept(at: ExpiryClock.now)
            else { continue }
            let result = await gateway.ask(
                .copy(listing.file, listing.record), body: ByteBuffer(), goal: .quorum, without: [],
                timeout: MediaKeeper.timeout)
            let proof = CopyProof(node: node, gateway: gateway, listing: listing)
            if result.end == .reached, await proof.holds(at: result.accepted.map { $0.owner }) { continue }
            if result.refused.contains(where: { $0.answer.answer == .refused(.busy) }) {
                return Array(files[position...]) + pending
            }
            pending.append(file)
        }
        return pending
    }
}
