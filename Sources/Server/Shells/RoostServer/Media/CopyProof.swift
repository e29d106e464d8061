import NIOCore
import RoostAPI
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostStorage
import RoostTransport

/// Reads the copies of a file that stay, before this node lets its own go.
///
/// The bytes cross the network once more. In return, it works with owners of every release, which hash nothing.
struct CopyProof {
    let node: NodeID
    let gateway: MediaGateway
    let listing: MediaListing

    /// Whether each of these nodes has a whole copy, or knows that nobody keeps the file. Wrong parts get this node's
    /// bytes, so a later call can succeed.
    func holds(at owners: some Sequence<NodeID>) async -> Bool {
        if let bucket = gateway.bucket {
            guard listing.hasBytes else { return true }
            if await bucket.has(listing.file, length: listing.record.length) { return true }
        }
        var isWhole: Bool = true
        for owner in owners {
            if await !holds(at: owner) { isWhole = false }
        }
        return isWhole
    }

    private func holds(at owner: NodeID) async -> Bool {
        var isWhole: Bool = true
        for part in 0..<listing.record.partCount {
            guard !Task.isCancelled, let theirs = await read(part, from: owner) else { return false }
            if listing.record.isPart(part, theirs.readableBytesView) { continue }
            if theirs.readableBytes == 0, await hasEnded(at: owner) { return true }
            isWhole = false
            guard let own = await read(part, from: node), listing.record.isPart(part, own.readableBytesView) else {
                gateway.store.suspect(listing.file)
                return false
            }
            _ = await gateway.ask(
                .restore(listing.file, listing.record, part: part), body: own, of: Owners([owner]),
                timeout: MediaKeeper.timeout)
        }
        return isWhole
    }

    /// A former owner hears of no deletion. The clock alone proves no end: it may have jumped.
    private func hasEnded(at owner: NodeID) async -> Bool {
        var record: StoredFile = listing.record
        if case .file(let theirs)? = await gateway.reply(to: .describe(listing.file), of: owner)?.answer {
            record.merge(theirs)
        }
        return !record.isKept(at: ExpiryClock.now)
    }

    private func read(_ part: Int, from source: NodeID) async -> ByteBuffer? {
        await gateway.read(listing.record.range(ofPart: part), of: listing.file, from: source)
    }
}
