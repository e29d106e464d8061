import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

/// The state of whole slots, as ``SlotHandoff`` needs it: damaged, being copied, or merged.
extension ReplicaMachine {
    /// Uses a new ring. With the first one, all damage that the start found has been reported.
    mutating func adopt(_ ring: RingTable, into actions: inout [ShardAction]) {
        if let old = exchange(&self.ring, with: ring) {
            guard ring.rewind != nil, ring.rewind != old.rewind else { return }
            missing.noteRewind()
            return noteIdleGroups()
        }
        for slot in repairs.endStart(freed: &freed) where !isQuarantined(slot) { actions.append(.restored(slot)) }
        flushFreed(into: &actions)
    }

    func isQuarantined(_ slot: Slot) -> Bool { missing.isQuarantined(slot) }

    /// Quarantines a slot with unreadable parts, and returns whether it did. Parts that were repaired earlier do not
    /// count, although their segment still exists. Nor do slots of other nodes.
    mutating func quarantine(
        _ found: SlotDamage, hasShares: Bool, on node: NodeID, into actions: inout [ShardAction]
    ) -> Bool {
        let slot = found.slot
        if ring?.contains(slot) == false {
            actions.append(.restored(slot))
            return false
        }
        forgetUnreadable(found, hasShares: hasShares, into: &actions)
        defer { if !isQuarantined(slot) { missing.forget(slot) } }
        if ring == nil { repairs.noteAtStart(found.parts, of: slot) }
        let parts = found.parts.filter { !repairs.isRepaired($0, of: slot) }
        guard !parts.isEmpty else {
            // Before the first ring nobody can handle it.
            if ring != nil, !isQuarantined(slot) { actions.append(.restored(slot)) }
            return false
        }
        copies.setMerged(slot, at: nil)
        if let ring, !ring.owners(of: slot).contains(node) {
            actions.append(.restored(slot))
            return false
        }
        missing[slot].parts += parts
        keepUnreadableAccounts(of: slot)
        return true
    }

    /// Ends the repair of a whole slot. A restart finds the damage again while its segment exists, perhaps blindly.
    mutating func endRepair(of slot: Slot, into actions: inout [ShardAction]) {
        defer { liftQuarantine(of: slot, into: &actions) }
        guard !missing[slot].hidesRecords else { return }
        let records: [ReplicaRecord] = takeClosingRecords(of: slot)
        repairs.noteRepaired(missing[slot].parts, of: slot)
        log.append(records.map { $0.logRecord(slot: slot) }, for: .marks(records), into: &actions)
    }

    /// What the log needs before a slot counts as complete.
    mutating func takeClosingRecords(of slot: Slot) -> [ReplicaRecord] {
        let marks: [ReplicaRecord] = log.takeStalledMarks(of: slot, &accounts).map(\.record)
        return isQuarantined(slot)
            ? marks + [.restored(slot, repairs.parts(of: slot, and: missing[slot].parts))] : marks
    }

    /// Forgets a slot's damage.
    mutating func liftQuarantine(of slot: Slot, into actions: inout [ShardAction]) {
        if isQuarantined(slot) { actions.append(.restored(slot)) }
        missing.forget(slot)
    }

    /// Copying competes with messages for the disk, so it stops when the disk is full.
    var acceptsCopies: Bool { !isDiskFull }

    /// Whether the log has yet to answer for copied data of a slot.
    func isLoggingCopies(of slot: Slot) -> Bool { copies.isLogging(slot) || missing.isRewriting(slot) }

    func isAheadOfLog(_ slot: Slot) -> Bool { copies.isAheadOfLog(slot) }

    mutating func takeMergeResults() -> [CopyProgress.MergeResult]? { copies.takeResults() }

    mutating func justMergedSlots() -> [Slot] { copies.justMergedSlots() }

    func isMerged(_ slot: Slot, at version: SlotVersion) -> Bool { copies.isMerged(slot, at: version) }

    mutating func noteMerged(_ slot: Slot, at version: SlotVersion) { copies.setMerged(slot, at: version) }
}
