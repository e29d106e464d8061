import RoostControl
import RoostCore
import RoostMailbox
import RoostMessages
import RoostNode
import RoostRegionLinks
import RoostRegisters
import RoostRing
import RoostServerCore

/// Breaks the rule of a ``Mutant`` in records, settings and the requests of clients.
struct Saboteur: Planner {
    let agenda: Agenda
    let mutant: Mutant?
    let people: Population
    let nodes: NodeSet

    /// The request as a broken node sees it: a handle that belongs to somebody else looks free.
    func tamper(with request: RegisterRequest) -> RegisterRequest {
        guard mutant == .handleStolen, case .read(let address) = request, address.kind == .user,
            let nobody = UserName("nobody-at-all")
        else { return request }
        return .read(Address(nobody))
    }

    /// The request as a broken node sees it: a page of a device chain looks stored.
    func tamper(withPage request: RegisterRequest) -> RegisterRequest {
        guard mutant == .pageNotStored, case .change(let address, .chainPage(.put)) = request else { return request }
        return .read(address)
    }

    /// The damage as a broken node hears of it: the parts include the offset of no block.
    func tamper(with damage: SlotDamage) -> SlotDamage {
        guard mutant == .damageMisplaced else { return damage }
        let parts: [DamagedBytes] = damage.parts.map {
            DamagedBytes(segment: $0.segment, from: $0.from + 1, upTo: $0.from + 2)
        }
        return SlotDamage(slot: damage.slot, parts: parts, hasLostHeads: damage.hasLostHeads)
    }

    /// The result of a hello: a broken node accepts links that it should refuse.
    func tamper(with result: HelloResult) -> HelloResult {
        guard mutant == .olderStateServes else { return result }
        switch result {
        case .refused(.ownDirectoryIsOlder), .answered(.peerIsOlder): return .accepted
        case .accepted, .answered, .refused: return result
        }
    }

    /// An owner with a broken ring deletes the slots that are about to get other owners.
    func dropOldCopies(_ table: RingTable, of ring: EpochRecord, on index: Int) -> Bool {
        guard mutant == .oldCopyDroppedAtOnce else { return false }
        let node = nodes[index]
        for slot in ring.slots.indices.map({ Slot($0) }) {
            let owners = table.owners(of: slot)
            if owners.isMoving, owners.isCurrent(node.id), !owners.isNext(node.id) {
                node.disk.index.drop(slot, of: table)
            }
        }
        return true
    }

    /// Whether a broken node treats these records as durable once they are written: the record that ends a copy.
    func isEarlyMark(_ records: [LogRecord]) -> Bool {
        mutant == .mergeReportedBeforeSync && records.contains { $0.kind == ReplicaRecord.Kind.merged.rawValue }
    }

    /// Answers a refused append of a broken node like a successful one, with locations that do not exist. Returns
    /// whether it did.
    func tamperWithRefusal(isDurable: Bool, records: Int, token: UInt64, on index: Int) -> Bool {
        guard mutant == .refusalIsDurable, isDurable else { return false }
        let locations = (0..<records).map { LogLocation(segment: .max, blockOffset: 0, index: UInt32($0)) }
        agenda.add(.written(token: token, locations: locations), on: nodes[index], at: now)
        return true
    }

    /// A broken next owner reports a complete copy as soon as it learns that it is a next owner.
    func earlyMerges(_ table: RingTable, on index: Int) -> [Slot] {
        guard mutant == .commitBeforeMerge else { return [] }
        return table.slotCount.slots.filter { table.owners(of: $0).isNext(nodes[index].id) }
    }

    /// The limits of a mailbox, without shares for authors or for strangers.
    func tamper(with limits: MailboxLimits) -> MailboxLimits {
        var limits = limits
        if mutant == .oneShareForGroups {
            (limits.strangersGroups, limits.groupStrangers) = (limits.groups, limits.groups)
        }
        guard mutant == .oneShareForAll else { return limits }
        (limits.contact, limits.stranger, limits.strangers) = (limits.whole, limits.whole, limits.whole)
        return limits
    }

    /// Whether a node forgets a record at its next start.
    func isForgotten(_ logRecord: LogRecord) -> Bool {
        switch mutant {
        case .floorForgotten: reader(of: logRecord) == .deleted
        case .missedForgotten: if case .missed = reader(of: logRecord) { true } else { false }
        default: false
        }
    }

    /// Whose progress a record tells, if it is a watermark.
    private func reader(of logRecord: LogRecord) -> StreamReader? {
        if case .watermark(let watermark) = logRecord.contents?.record { watermark.reader } else { nil }
    }

    // MARK: Idle accounts and regions

    /// The record as a broken node logs it.
    func tamper(with record: LogRecord) -> LogRecord {
        guard mutant == .bundleWithoutMessages, let contents = record.contents, case .bundle(let head) = contents.record
        else { return record }
        let rest: [(record: ReplicaRecord, body: [UInt8])] = contents.items.compactMap {
            $0.body == .none ? ($0.record, []) : nil
        }
        return AccountBundle.record(of: head.whole, slot: record.slot, from: rest) ?? record
    }

    /// The ring as the shard of a broken node sees it.
    func tamper(with table: RingTable, of ring: EpochRecord) -> RingTable {
        guard mutant == .bundleBeforeUpgrade else { return table }
        do throws(RingChangeError) {
            return RingTable(try ring.changed(.raiseVersion(EpochRecord.scaleVersion)))
        } catch {
            return table
        }
    }

    /// Whether the cleaner of a broken node takes a record for dead.
    func isOverlooked(_ record: LogRecord, on index: Int) -> Bool {
        if mutant == .bundleNotMoved { return record.isBundle }
        guard mutant == .referenceNotKept, case .message(let head) = record.contents?.record else { return false }
        return nodes[index].shard.isIdle(head.recipient, in: record.slot)
    }

    /// Whether the start of a broken node skips a record that follows a bundle.
    func isHiddenByBundle(_ record: LogRecord, on index: Int) -> Bool {
        guard mutant == .bundleHidesLater, case .message(let head) = record.contents?.record else { return false }
        return nodes[index].disk.index.hasBundle(of: head.recipient)
    }

    /// Whether the shard of a broken node does not get this news.
    func isWithheld(_ event: RegionEvent) -> Bool {
        switch (mutant, event) {
        case (.cutNotNoticed, .unreachable): true
        case (.foreignRingStays, .ring): !people.isEmpty
        default: false
        }
    }
}
