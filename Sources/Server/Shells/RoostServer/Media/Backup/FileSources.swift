import NIOCore
import RoostAPI
import RoostAdmin
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostStorage
import RoostTransport

/// Reads the cluster's files for a backup. A majority of the owners must answer. Other nodes are asked too, because
/// files follow a change of the ring late.
struct FileSources: Sendable {
    /// One list covers this share of the ring.
    private static let listsInRing = 64

    let media: MediaGateway
    let ring: RingTable
    /// The nodes that can be asked, this one first.
    let nodes: [NodeID]

    /// For a slot and some of the next, the version of each file by its id. It comes from the indexes, not from disks.
    func list(from first: Int) async throws -> [[String: UInt64]] {
        let count: SlotCount = ring.slotCount
        let slots: Range<Int> = (first..<count.value).prefix(max(1, count.value / Self.listsInRing))
        let start: Range<Int> = FileIndex.places(of: Slot(first), among: count)
        let places: Range<Int> = start.lowerBound..<start.lowerBound + start.count * slots.count
        var digests: [FileID: Set<UInt64>] = [:]
        var answered: [NodeID] = []
        for node in nodes {
            if await list(places, at: node, into: &digests) { answered.append(node) }
        }
        for slot in slots { try requireMajority(of: Slot(slot), among: answered) }
        var lists = [[String: UInt64]](repeating: [:], count: slots.count)
        for (file, values) in digests {
            let index = Int(ring.slot(of: file).index)
            if slots.contains(index) { lists[index - first][file.description] = values.reduce(0, &+) }
        }
        return lists
    }

    private func list(_ places: Range<Int>, at node: NodeID, into digests: inout [FileID: Set<UInt64>]) async -> Bool {
        var last: FileID?
        while case .files(let page)? = await media.reply(to: .list(places, after: last), of: node)?.answer {
            for case .file(let file, let value) in page {
                digests[file, default: []].insert(value)
                last = file
            }
            if page.count < FileDigest.countMax { return true }
        }
        return false
    }

    /// The merged record; `nil` if nobody keeps the file. So an owner that missed a deletion brings nothing back.
    /// With `reportsDamage`, it throws for a file that a node should have, if no record of it can be read.
    func record(of file: FileID, reportsDamage: Bool = true) async throws -> StoredFile? {
        let (owners, others) = split(for: file)
        var merged: StoredFile?
        var answered: [NodeID] = []
        var damaged: [NodeID] = []
        for node in owners + others where merged == nil || owners.contains(node) {
            var answer: MediaAnswer? = await media.reply(to: .describe(file), of: node)?.answer
            if answer == .refused(.gone) { answered.append(node) }
            // Only `find` tells a file in repair from one that has ended, or whose loss is recorded.
            if answer == .refused(.gone), merged == nil {
                answer = await media.reply(to: .find(file), of: node)?.answer
            }
            if answer == .refused(.failed) { damaged.append(node) }
            guard case .file(var record)? = answer, record.isRecord(of: file) else { continue }
            if let merged { record.merge(merged) }
            merged = record
            answered.append(node)
        }
        let isUnreadable: Bool = reportsDamage && merged == nil && !damaged.isEmpty
        try requireMajority(of: ring.slot(of: file), among: isUnreadable ? answered + damaged : answered)
        if isUnreadable {
            throw Denial(
                .broken, "UNREADABLE",
                "no node that answers can read the record of a file: see roost status in its region, then try again")
        }
        guard let merged else { return nil }
        // A picture whose profile or group is out of reach may still be shown. A restore asks again.
        guard let record = await media.prolonged(merged, of: file) else { return merged }
        return record.isKept(at: ExpiryClock.now) ? record : nil
    }

    /// The first copy of a part that has this digest; `nil` if there is none.
    func read(_ range: Range<Int>, of file: FileID, _ digest: [UInt8]) async throws -> ByteBuffer? {
        func isGood(_ bytes: ByteBuffer) -> Bool { SHA256.hash(Array(buffer: bytes)) == digest }
        let (owners, others) = split(for: file)
        var answered: [NodeID] = []
        // The bucket comes last: bytes leave a disk only after they have arrived there.
        for node in owners + others {
            guard let bytes = await media.read(range, of: file, from: node) else { continue }
            if isGood(bytes) { return bytes }
            if node == nodes.first, bytes.readableBytes > 0 { media.store.suspect(file) }
            answered.append(node)
        }
        do {
            if let bytes = try await media.readMoved(file, range), isGood(bytes) { return bytes }
        } catch {
            throw Denial(.unavailable, "UNAVAILABLE", "cannot read a file from the media bucket: \(error)")
        }
        try requireMajority(of: ring.slot(of: file), among: answered)
        return nil
    }

    private func split(for file: FileID) -> (owners: [NodeID], others: [NodeID]) {
        let owners: Owners = ring.owners(of: ring.slot(of: file))
        return (nodes.filter { owners.contains($0) }, nodes.filter { !owners.contains($0) })
    }

    private func requireMajority(of slot: Slot, among answered: [NodeID]) throws {
        let owners: [NodeID] = ring.owners(of: slot).current
        guard owners.count(where: { answered.contains($0) }) * 2 <= owners.count else { return }
        throw Denial(
            .unavailable, "UNAVAILABLE",
            "too few owners of slot \(slot.index) answer for its files: check the nodes with roost status")
    }
}
