import RoostCore
import RoostMailbox
import RoostMessages
import RoostRing
import RoostServerCore

/// Makes memory agree with a damaged log. A start takes heads from indexes, so memory can name what the disk has lost,
/// and the cleaner skips damaged bytes. So messages and bundles there are forgotten, and other state is logged again.
extension ReplicaMachine {
    /// Lets no further mailbox share an unreadable body. Returns whether one is shared, also with an idle account.
    mutating func closeShares(in parts: [DamagedBytes]) -> Bool {
        let locations: [LogLocation] = shared.keys.filter(parts.cover)
        for location in locations { shared[location]?.takesGuests = false }
        return !locations.isEmpty
    }

    mutating func forgetUnreadable(_ damage: SlotDamage, hasShares: Bool, into actions: inout [ShardAction]) {
        let slot: Slot = damage.slot
        let segments: [UInt32] = Set(damage.parts.map(\.segment)).sorted()
        let unbundled: [Address: LogLocation] = forgetBundles(in: damage)
        var records: [ReplicaRecord] = []
        for whole in residents(of: slot) {
            cache.use(whole)
            let bundle: LogLocation? = unbundled[whole]
            let hiding: LogLocation? = cache.residents[whole]?.abandoned.last(where: damage.parts.cover) ?? bundle
            // A start would skip the earlier records that a bundle refers to, so they are copied again if possible.
            let skipped: LogLocation? = ring?.owners(of: slot).count == 1 ? nil : hiding
            forgetMessages(of: Whole(of: whole, in: slot)) { at in
                guard at.rangeInBundle == nil else { return bundle != nil || skipped != nil }
                return damage.parts.cover(at) || skipped.map { at < $0 } == true
            }
            for index in indices(of: whole) {
                records += section(at: index).items.map(\.record).filter { record in
                    hiding != nil || segments.contains { isLive(record, of: slot, at: .start(of: $0)) }
                }
                records += guestRecords(at: index, in: segments)
            }
        }
        if damage.hasLostHeads { (missing[slot].hasLostHeads, missing[slot].isRewound) = (true, false) }
        if hasShares, !idleReaders(of: slot).isEmpty { missing[slot].wantsReaders = true }
        guard !records.isEmpty else { return }
        missing.beginRewrite(of: slot)
        let rewrite = Relocation(
            records: records, copies: records.map { $0.logRecord(slot: slot) }, segment: LogLocation.bundleSegment)
        // Before the first ring, no shell carries out actions.
        if ring == nil { stalledRelocations.append(rewrite) } else { append(rewrite, into: &actions) }
    }

    /// Forgets those messages of an account in memory that are at such a location, so that they are copied again.
    mutating func forgetMessages(of whole: Whole, where isUnreadable: (LogLocation) -> Bool) {
        for index in indices(of: whole.address) {
            for held in entries.values[index].mailbox.held where held.message.location.map(isUnreadable) == true {
                let number: StreamNumber = held.message.number
                entries.values[index].mailbox.forgetUnreadable(held.key, number: number, freed: &freed)
                let message = MissingData.Message(
                    user: entries.keys[index], key: held.key, sender: held.sender, author: held.author, number: number)
                missing.add(message, to: whole.slot)
            }
        }
    }

    /// Call it until ``hasExamined(_:)``.
    mutating func loadWantedAccounts(of slot: Slot, into actions: inout [ShardAction]) {
        guard missing[slot].wantsReaders else { return }
        let idle: [Whole] = idleReaders(of: slot)
        if idle.isEmpty { missing[slot].wantsReaders = false }
        for whole in idle where !loads.isLoading(whole) {
            _ = admit(.inspect(whole.address), about: [whole], into: &actions)
        }
    }

    func hasLostHeads(_ slot: Slot) -> Bool { missing[slot].hasLostHeads }

    func isBlind(_ slot: Slot) -> Bool { missing[slot].isBlind }

    /// Whether all that is missing is known, and all else is on disk again.
    func hasExamined(_ slot: Slot) -> Bool {
        !missing[slot].wantsReaders && !missing.isRewriting(slot)
            && !appends.keys.contains { $0 < missing.firstTokenAfterDamage }
    }

    /// Call it when damage is reported. That can overtake the log's answer for the same bytes.
    mutating func suspectOpenAppends() { missing.firstTokenAfterDamage = nextToken }

    /// Forgets what a late answer of the log has placed in damaged bytes.
    mutating func forgetAgain(_ damage: [SlotDamage], into actions: inout [ShardAction]) {
        let hasShares: Bool = closeShares(in: Array(Set(damage.flatMap(\.parts))))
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
            && !missing[slot].messages.reversed().contains(where: lacks)
    }

    /// Whether this replica has no durable copy of a message that is not deleted. Being fully acked is not enough: a
    /// new device or a restart takes that back.
    func lacks(_ message: MissingData.Message) -> Bool {
        guard let stream = stream(message.key, of: message.user) else { return false }
        return message.number > stream.goneUpTo && !stream.isLost(message.number)
            && stream.entry(message.number)?.location == nil
    }

    private func idleReaders(of slot: Slot) -> [Whole] {
        bundles.rows(of: slot).filter { $0.isIdle && $0.hasReferences }.map { Whole(of: $0.whole, in: slot) }
    }

    /// Forgets unreadable bundles. Returns where they were, for the accounts that are in memory.
    private mutating func forgetBundles(in damage: SlotDamage) -> [Address: LogLocation] {
        var loaded: [Address: LogLocation] = [:]
        for row in bundles.rows(of: damage.slot) where row.state != .moving && damage.parts.cover(row.location) {
            bundles[row.whole, in: damage.slot] = nil
            if row.state != .outdated { freed.add(segment: row.location.segment, bytes: row.bytes) }
            if row.isIdle {
                missing[damage.slot].accounts.append(row.whole)
                missing[damage.slot].isRewound = false
            } else {
                loaded[row.whole] = row.location
            }
        }
        return loaded
    }

    /// The records in these segments by which a mailbox shares the bodies of group messages.
    private func guestRecords(at index: Int, in segments: [UInt32]) -> [ReplicaRecord] {
        let (user, slot): (Address, Slot) = (entries.keys[index], entries.values[index].slot)
        return entries.values[index].mailbox.held.compactMap { held in
            guard let body = held.message.location, let guest = shared[body]?.guests[user],
                segments.contains(guest.segment),
                let head = ReplicaRecord.FanOutHead(held.head(for: user), author: held.author, slot: slot)
            else { return nil }
            return .sharing(head, body: body)
        }
    }
}

extension LogLocation {
    /// Of all records but messages and bundles, memory knows only the segment.
    fileprivate static func start(of segment: UInt32) -> LogLocation {
        LogLocation(segment: segment, blockOffset: 0, index: 0)
    }
}
