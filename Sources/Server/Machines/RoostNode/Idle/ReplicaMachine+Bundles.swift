import OrderedCollections
import RoostCore
import RoostMailbox
import RoostServerCore

/// Bundles in the log: moved by the cleaner, damaged, or dropped with their slot.
extension ReplicaMachine {
    // MARK: Cleaning

    /// The accounts that must be in memory before the cleaner can decide on these records.
    func wholesNeeded(toClean records: [FoundRecord]) -> [Whole] {
        var wholes: OrderedSet<Whole> = []
        for found in records {
            var readers: [Whole] = []
            switch found.record {
            case .bundle(let head):
                // A read of the old location is under way.
                let whole = Whole(of: head.whole, in: found.slot)
                if loads.isLoading(whole) { wholes.append(whole) }
            case .message(let head) where shared[found.location] != nil:
                readers = [Whole(of: head.recipient, in: found.slot)]
            case .fanOut(let head) where shared[found.location] != nil:
                readers = head.recipients.map { Whole(of: $0.member, in: $0.slot) } + guests(of: found.location)
            default: break
            }
            // Those in memory must stay there while the others load.
            wholes.append(contentsOf: readers.filter { !isIdle($0) || hasReferences($0) })
        }
        return wholes.contains(where: isIdle) ? wholes.elements : []
    }

    private func hasReferences(_ whole: Whole) -> Bool { bundles[whole.address, in: whole.slot]?.hasReferences == true }

    /// Replaces the bundles of accounts in memory by their records. A copy of such a bundle would supersede what was
    /// logged since.
    mutating func unpackLoaded(_ records: [FoundRecord]) -> (records: [FoundRecord], unpacked: [Whole]) {
        var result: [FoundRecord] = []
        var unpacked: [Whole] = []
        for found in records {
            guard case .bundle(let head) = found.record, let row = bundles[head.whole, in: found.slot],
                row.location == found.location, !row.isIdle
            else {
                result.append(found)
                continue
            }
            let whole = Whole(of: head.whole, in: found.slot)
            let body: [UInt8] = found.body
            guard let bundle = AccountBundle(of: head.whole, read: body) else {
                preconditionFailure("the bundle of \(head.whole) has changed since it was loaded")
            }
            outdateBundle(of: whole)
            cache.residents[head.whole]?.eviction = nil
            unpacked.append(whole)
            result += bundle.sections.flatMap(\.items).map { FoundRecord($0, in: body, slot: found.slot) }
        }
        return (result, unpacked)
    }

    /// Forgets bundles whose live records are on disk by themselves.
    mutating func forgetBundles(of wholes: [Whole], in segment: UInt32) {
        for whole in wholes where bundles[whole.address, in: whole.slot]?.location.segment == segment {
            bundles[whole.address, in: whole.slot] = nil
        }
    }

    /// Handles the log's answer for a bundle that was moved or copied; `nil` if it refused a copy.
    mutating func bundleWritten(of whole: Whole, at location: LogLocation?) {
        guard var row = bundles.replace(whole.address, in: whole.slot, by: nil) else { return }
        loads.retry(whole)
        guard let location else { return }
        freed.add(segment: row.location.segment, bytes: row.bytes)
        (row.location, row.state) = (location, .idle)
        bundles[whole.address, in: whole.slot] = row
        expiryQueue.note(row.summary.expiry, in: whole.address)
    }

    // MARK: Damage

    /// Forgets unreadable bundles, so that other owners' copies replace them. What is in memory is logged again.
    mutating func forgetBundles(in damage: SlotDamage) {
        for row in bundles.rows(of: damage.slot) where row.state != .moving {
            let (segment, offset): (UInt32, UInt32) = (row.location.segment, row.location.blockOffset)
            guard damage.parts.contains(where: { $0.segment == segment && $0.from <= offset && offset < $0.upTo })
            else { continue }
            bundles[row.whole, in: damage.slot] = nil
            if row.state != .outdated { freed.add(segment: segment, bytes: row.bytes) }
            guard cache.use(row.whole) else { continue }
            var records: [ReplicaRecord] = []
            for index in indices(of: row.whole) {
                records += section(at: index).items.map(\.record)
                // A start would skip the earlier records that the bundle refers to, so they are copied again too.
                for held in entries.values[index].mailbox.held {
                    guard let at = held.message.location, at.rangeInBundle != nil || at < row.location else { continue }
                    entries.values[index].mailbox.forgetUnreadable(held.key, number: held.message.number, freed: &freed)
                }
            }
            let copies: [LogRecord] = records.map { $0.logRecord(slot: damage.slot) }
            stalledRelocations.append(Relocation(records: records, copies: copies, segment: LogLocation.bundleSegment))
        }
    }

    /// Whether records of a damaged bundle of this slot are not on disk again yet.
    func isRewritingBundles(of slot: Slot) -> Bool {
        guard quarantined.contains(slot) else { return false }
        var relocations: [Relocation] = stalledRelocations
        for case .moved(let relocation) in appends.values { relocations.append(relocation) }
        return relocations.contains { $0.segment == LogLocation.bundleSegment && $0.copies.first?.slot == slot }
    }

    // MARK: Dropping

    /// A bundle that is being written would outlast the drop of its slot.
    func hasMovingBundles(in slot: Slot) -> Bool { bundles.rows(of: slot).contains { $0.state == .moving } }

    mutating func dropBundles(of slot: Slot, into actions: inout [ShardAction]) {
        for row in bundles.removeAll(of: slot) where row.state != .outdated {
            if row.isIdle, row.hasReferences {
                read([BodyPlace(row.location)], for: .dropped(row, attempts: 1), into: &actions)
            } else {
                freed.add(segment: row.location.segment, bytes: row.bytes)
            }
        }
    }

    /// Releases the records that a dropped bundle refers to.
    mutating func readForDrop(_ row: BundleIndex.Row, attempts: Int, body: [UInt8]?, into actions: inout [ShardAction])
    {
        let bundle = AccountBundle(of: row.whole, read: body)
        if bundle == nil, attempts < LoadQueue.attemptsMax {
            return read([BodyPlace(row.location)], for: .dropped(row, attempts: attempts + 1), into: &actions)
        }
        for case .outside(let location, _) in bundle?.sections.flatMap(\.items).map(\.body) ?? [] {
            releaseShare(at: location)
        }
        freed.add(segment: row.location.segment, bytes: row.bytes)
        flushFreed(into: &actions)
    }
}
