import RoostCore
import RoostRing
import RoostServerCore

/// The state of whole slots, as ``SlotHandoff`` needs it: damaged, being copied, or merged.
extension ReplicaMachine {
    /// Uses a new ring. With the first one, all damage that the start found has been reported.
    mutating func adopt(_ ring: RingTable, into actions: inout [ShardAction]) {
        guard exchange(&self.ring, with: ring) == nil else { return }
        for slot in exchange(&restoredBeforeRing, with: []) where !isQuarantined(slot) {
            actions.append(.restored(slot))
        }
        forgetObsoleteDamage()
        flushFreed(into: &actions)
    }

    func isQuarantined(_ slot: Slot) -> Bool { quarantined.contains(slot) }

    /// Quarantines a slot with unreadable parts, and returns whether it did. Parts that were repaired earlier do not
    /// count, although their segment still exists. Nor do slots of other nodes.
    mutating func quarantine(_ found: SlotDamage, on node: NodeID, into actions: inout [ShardAction]) -> Bool {
        let slot = found.slot
        forgetBundles(in: found)
        if ring == nil { damageReportedAtStart.formUnion(found.parts) }
        let parts = found.parts.filter { !isRepaired($0, of: slot) }
        guard !parts.isEmpty else {
            // Reported with the first ring: nobody can handle it before.
            if ring == nil {
                restoredBeforeRing.append(slot)
            } else if !isQuarantined(slot) {
                actions.append(.restored(slot))
            }
            return false
        }
        mergedVersions[slot] = nil
        damage[slot, default: []].append(contentsOf: parts)
        if let ring, !ring.contains(slot) || !ring.owners(of: slot).contains(node) {
            actions.append(.restored(slot))
            return false
        }
        quarantined.insert(slot)
        return true
    }

    /// Forgets a slot's damage. Returns whether the slot was quarantined.
    @discardableResult
    mutating func liftQuarantine(of slot: Slot, into actions: inout [ShardAction]) -> Bool {
        damage[slot] = nil
        guard quarantined.remove(slot) != nil else { return false }
        actions.append(.restored(slot))
        return true
    }

    /// Copying competes with messages for the disk, so it stops when the disk is full.
    var acceptsCopies: Bool { !isDiskFull }

    /// Whether the log has yet to answer for copied data of a slot.
    func isLoggingCopies(of slot: Slot) -> Bool { copying[slot] != nil || isRewritingBundles(of: slot) }

    /// Whether a copy must wait for the disk. Otherwise it could fill the log's queue, and messages would be refused.
    func isAheadOfLog(_ slot: Slot) -> Bool { copying[slot] ?? 0 >= 8 }

    /// Removes and returns the log's answers to merges; `nil` if there are none.
    mutating func takeMergeResults() -> [MergeResult]? {
        finishedMerges.isEmpty ? nil : exchange(&finishedMerges, with: [])
    }

    func isMerged(_ slot: Slot, at version: SlotVersion) -> Bool { mergedVersions[slot] == version }

    mutating func noteMerged(_ slot: Slot, at version: SlotVersion) { mergedVersions[slot] = version }
}
