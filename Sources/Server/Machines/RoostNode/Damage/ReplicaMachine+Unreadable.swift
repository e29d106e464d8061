import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

/// Makes memory agree with a damaged log. A start takes heads from indexes, so memory can name what the disk has lost,
/// and the cleaner skips damaged bytes. So messages and bundles there are forgotten, and other state is logged again.
extension ReplicaMachine {
    mutating func forgetUnreadable(_ damage: SlotDamage, hasShares: Bool, into actions: inout [ShardAction]) {
        let slot: Slot = damage.slot
        let segments: [UInt32] = Set(damage.parts.map(\.segment)).sorted()
        let unbundled: [Address: LogLocation] = bundles.forget(in: damage, missing: &missing, freed: &freed)
        var records: [ReplicaRecord] = []
        for whole in accounts.residents(of: slot) {
            accounts.cache.use(whole)
            let bundle: LogLocation? = unbundled[whole]
            let hiding: LogLocation? =
                accounts.cache.residents[whole]?.abandoned.last(where: damage.parts.cover) ?? bundle
            // A start would skip the earlier records that a bundle refers to, so they are copied again if possible.
            let skipped: LogLocation? = ring?.owners(of: slot).count == 1 ? nil : hiding
            if hiding != nil { missing[slot].hidesRecords = true }
            forgetMessages(of: Whole(of: whole, in: slot)) { at in
                guard at.rangeInBundle == nil else { return bundle != nil || skipped != nil }
                return damage.parts.cover(at) || skipped.map { at < $0 } == true
            }
            for index in accounts.indices(of: whole) {
                records += accounts[index].section.items.map(\.record).filter { record in
                    hiding != nil || segments.contains { isLive(record, of: slot, at: .start(of: $0)) }
                }
                records += shared.guestRecords(of: accounts[index], in: segments)
            }
        }
        if damage.hasLostHeads { (missing[slot].hasLostHeads, missing[slot].isRewound) = (true, false) }
        if hasShares, !bundles.idleReaders(of: slot).isEmpty { missing[slot].wantsReaders = true }
        guard !records.isEmpty else { return }
        missing.beginRewrite(of: slot)
        let rewrite = Relocation(
            records: records, copies: records.map { $0.logRecord(slot: slot) }, segment: LogLocation.bundleSegment)
        // Before the first ring, no shell carries out actions.
        if ring == nil { log.stall(rewrite) } else { log.append(rewrite, into: &actions) }
    }

    /// Forgets those messages of an account in memory that are at such a location, so that they are copied again.
    mutating func forgetMessages(of whole: Whole, where isUnreadable: (LogLocation) -> Bool) {
        for index in accounts.indices(of: whole.address) {
            for message in accounts[index].forgetMessages(where: isUnreadable, freed: &freed) {
                missing.add(message, to: whole.slot)
            }
        }
    }

    /// Call it until ``hasExamined(_:)``.
    mutating func loadWantedAccounts(of slot: Slot, into actions: inout [ShardAction]) {
        guard missing[slot].wantsReaders else { return }
        let idle: [Whole] = bundles.idleReaders(of: slot)
        if idle.isEmpty { missing[slot].wantsReaders = false }
        for whole in idle where !loads.isLoading(whole) {
            _ = admit(.inspect(whole.address), about: [whole], into: &actions)
        }
    }

    func hasUnknownSenders(_ slot: Slot) -> Bool { missing[slot].hasUnknownSenders }

    func isBlind(_ slot: Slot) -> Bool { missing[slot].isBlind }

    /// Whether all that is missing is known, and all else is on disk again.
    func hasExamined(_ slot: Slot) -> Bool {
        !missing[slot].wantsReaders && !missing.isRewriting(slot) && !log.hasSuspects
            && !bundles.rows(of: slot).contains { $0.state == .moving && missing[slot].parts.cover($0.location) }
    }

    /// Call it first when damage is reported. Returns whether an unreadable body is shared.
    mutating func distrust(_ damage: [SlotDamage]) -> Bool {
        log.suspectOpenAppends()
        return shared.close(in: damage)
    }

    /// Forgets what a late answer of the log has placed in damaged bytes.
    mutating func forgetAgain(_ damage: [SlotDamage], into actions: inout [ShardAction]) {
        let hasShares: Bool = shared.close(in: damage)
        for found in damage {
            forgetUnreadable(found, hasShares: hasShares, into: &actions)
            keepUnreadableAccounts(of: found.slot)
        }
    }

    mutating func keepUnreadableAccounts(of slot: Slot) {
        for whole in missing.keepAccounts(of: slot) where bundles[whole, in: slot] == nil { enter(whole, of: slot) }
    }

    /// Whether the damage has taken nothing that is still needed, or all of that is back on disk.
    func isWholeAgain(_ slot: Slot) -> Bool {
        !isBlind(slot) && hasExamined(slot) && !isLoggingCopies(of: slot)
            && !missing[slot].messages.reversed().contains(where: accounts.lacks)
    }
}

extension LogLocation {
    /// Of all records but messages and bundles, memory knows only the segment.
    fileprivate static func start(of segment: UInt32) -> LogLocation {
        LogLocation(segment: segment, blockOffset: 0, index: 0)
    }
}
