import Metrics
import RoostAPI
import RoostCore
import RoostFiles
import RoostMedia
import RoostRing
import RoostStorage
import RoostTransport
import Synchronization

/// Offers other owners the files that they lack, and deletes those that this node no longer owns.
extension MediaKeeper {
    private static let schedulePause = Duration.seconds(1)
    /// The first wait for a busy node. It doubles five times.
    private static let busyPause = Duration.milliseconds(500)
    /// After ten minutes of waiting for a busy node, its comparison makes room for others.
    private static let busyAttemptsMax = 40

    /// Follows the `ComparisonSchedule` until the task is cancelled.
    func compareWhenDue() async {
        await withDiscardingTaskGroup { tasks in
            while await Task.rest(for: MediaKeeper.schedulePause) {
                // A copy from another owner would disturb the parts that a restore writes.
                if await gateway.currentRing()?.restoration?.isUnderWay == true { continue }
                while let (peer, slots) = gateway.comparisons.withLock({ $0.start(now: .now) }) {
                    tasks.addTask {
                        let open: Set<Slot> = await settle(slots, with: peer)
                        gateway.comparisons.withLock { $0.ended(with: peer, open: open, now: .now) }
                    }
                }
            }
        }
    }

    /// Tells the other owners of a new record. A comparison follows with those that do not confirm it.
    func announce(_ file: FileID, _ record: StoredFile) async {
        guard let ring = await gateway.currentRing() else { return }
        let slot: Slot = ring.slot(of: file)
        for owner in ring.owners(of: slot) where owner != node {
            if await ask(.copy(file, record), of: owner) == .done { continue }
            gateway.comparisons.withLock { $0.reopen(slot, with: owner) }
        }
    }

    /// Returns the slots that stay open.
    private func settle(_ due: [Slot]?, with peer: NodeID) async -> Set<Slot> {
        guard let ring = await gateway.currentRing() else { return [] }
        let slots: [Slot] = due ?? Array(ring.slotCount.slots)
        var open: Set<Slot> = []
        if peer == node {
            for slot in slots where !ring.owners(of: slot).contains(node) {
                if await !handOver(slot, among: ring.slotCount) { open.insert(slot) }
            }
            return open
        }
        let owned: [Slot] = slots.filter { ring.owners(of: $0).contains(peer) }
        if ring.clusterVersion >= EpochRecord.scaleVersion {
            open = await compare(owned, among: ring.slotCount, with: peer)
        } else {
            open = await offerAll(in: owned, among: ring.slotCount, to: peer)
        }
        let result: String = open.isEmpty ? "done" : "open"
        Counter(label: "roost_media_comparisons_total", dimensions: [("result", result)]).increment()
        return open
    }

    private func compare(_ slots: [Slot], among count: SlotCount, with peer: NodeID) async -> Set<Slot> {
        var comparison = FileComparison(slots, among: count)
        var open: Set<Slot> = []
        while let digests = store.withIndex({ comparison.next(in: $0) }) {
            guard case .matches(let matches)? = await askWhenFree(.compare(digests), of: peer) else {
                return Set(slots)
            }
            for file in comparison.answered(matches) {
                guard let answer = await offer(file, to: peer) else { return Set(slots) }
                if answer != .done { open.insert(count.slot(of: file.description)) }
            }
        }
        return open
    }

    /// For a cluster whose nodes may not know digests.
    private func offerAll(in slots: [Slot], among count: SlotCount, to peer: NodeID) async -> Set<Slot> {
        var open: Set<Slot> = []
        for (position, slot) in slots.enumerated() {
            for entry in entries(in: FileIndex.places(of: slot, among: count)) {
                guard let answer = await offer(entry.file, to: peer) else { return open.union(slots[position...]) }
                if answer != .done { open.insert(slot) }
            }
        }
        return open
    }

    /// Returns `done` also if the node no longer needs the file, and `nil` if it does not answer.
    private func offer(_ file: FileID, to peer: NodeID) async -> MediaAnswer? {
        guard !Task.isCancelled else { return nil }
        guard await gateway.owners(of: file)?.contains(peer) == true,
            let listing = await store.listing(of: file), !listing.record.isOver(at: ExpiryClock.now)
        else { return .done }
        guard await gateway.confirms(listing) else { return .refused(.busy) }
        return await askWhenFree(.copy(file, listing.record), of: peer)
    }

    /// Deletes the files of a slot that belongs to others. Returns whether none has to wait.
    ///
    /// A digest is not enough to delete a copy: each file is read from every owner.
    private func handOver(_ slot: Slot, among count: SlotCount) async -> Bool {
        var isComplete = true
        for entry in entries(in: FileIndex.places(of: slot, among: count)) {
            let file: FileID = entry.file
            guard let listing = await store.listing(of: file), !listing.record.isOver(at: ExpiryClock.now),
                let owners = await gateway.owners(of: file), !owners.contains(node)
            else { continue }
            // The bytes move to the bucket before anything else can delete them here. A round does that.
            if gateway.filesMove, listing.hasBytes { continue }
            if store.fault(of: file)?.isLost == true { continue }
            var isEverywhere: Bool = await gateway.confirms(listing)
            for owner in owners where isEverywhere {
                guard let answer = await askWhenFree(.copy(file, listing.record), of: owner) else { return false }
                isEverywhere = answer == .done
            }
            if isEverywhere, listing.record.isKept(at: ExpiryClock.now) {
                isEverywhere = await CopyProof(node: node, gateway: gateway, listing: listing).holds(at: owners)
            }
            if isEverywhere, await gateway.owners(of: file) == owners {
                store.remove(file, listedAs: listing.record)
            } else {
                isComplete = false
            }
        }
        return isComplete
    }

    /// Repeats a request while the node is busy, so that offers come at the pace of its copies.
    private func askWhenFree(_ request: MediaRequest, of peer: NodeID) async -> MediaAnswer? {
        for attempt in 0..<MediaKeeper.busyAttemptsMax {
            let answer: MediaAnswer? = await ask(request, of: peer)
            guard answer == .refused(.busy) else { return answer }
            let factor: Int = 1 << min(attempt, 5)
            guard await Task.rest(for: MediaKeeper.busyPause * factor) else { break }
        }
        return nil
    }

    private func ask(_ request: MediaRequest, of peer: NodeID) async -> MediaAnswer? {
        let kind: String = if case .compare = request { "digests" } else { "offer" }
        Counter(label: "roost_media_upkeep_requests_total", dimensions: [("kind", kind)]).increment()
        return await gateway.reply(to: request, of: peer)?.answer
    }
}
