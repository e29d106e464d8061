import OrderedCollections
import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// The current bundles of a shard, by slot and name. No table spans all slots, so none grows in one long step.
package struct BundleIndex: Sendable {
    package enum State: Sendable {
        /// The bundle is all that there is of the account.
        case idle
        /// The same, but the log is writing it. It is loaded only afterwards, because it supersedes earlier records.
        case moving
        /// The account is in memory, and has no later record.
        case loaded
        /// The account is in memory and has later records. The log counts the bundle as dead.
        case outdated
    }

    package struct Row: Sendable {
        let whole: Address
        let summary: BundleHead.Summary
        let hasReferences: Bool
        var location: LogLocation
        /// Its size in the log's count.
        let bytes: UInt32
        var state: State

        var isIdle: Bool { state == .idle || state == .moving }

        package init(_ head: BundleHead, bodyBytes: Int, at location: LogLocation, state: State = .idle) {
            (whole, summary, hasReferences) = (head.whole, head.summary, !head.references.isEmpty)
            (self.location, self.state) = (location, state)
            bytes = ReplicaRecord.bundle(head).accountedBytes(bodyBytes: bodyBytes)
        }
    }

    /// Sums over the accounts that are not in memory.
    private struct Totals: Sendable {
        var accounts: Int = 0
        var addresses: Int = 0
        var messages: Int = 0
        var messageBytes: Int = 0
    }

    private(set) var rowsBySlot: [[Row]] = []
    private var digests: [UInt64] = []
    private var idle = Totals()

    package init() {}

    func rows(of slot: Slot) -> [Row] { Int(slot.index) < rowsBySlot.count ? rowsBySlot[Int(slot.index)] : [] }

    /// The rows from a name on.
    func rows(of slot: Slot, from first: Address?) -> ArraySlice<Row> {
        let rows: [Row] = rows(of: slot)
        return rows[(first.map { first in rows.partitionPoint { $0.whole < first } } ?? 0)...]
    }

    /// The sum of the digests of a slot's idle accounts.
    package func digest(of slot: Slot) -> UInt64 { Int(slot.index) < digests.count ? digests[Int(slot.index)] : 0 }

    subscript(whole: Address, in slot: Slot) -> Row? {
        get { rows(of: slot, from: whole).first.flatMap { $0.whole == whole ? $0 : nil } }
        set { replace(whole, in: slot, by: newValue) }
    }

    /// Returns the former row.
    @discardableResult
    package mutating func replace(_ whole: Address, in slot: Slot, by row: Row?) -> Row? {
        let line = Int(slot.index)
        while rowsBySlot.count <= line {
            rowsBySlot.append([])
            digests.append(0)
        }
        let place: Int = rowsBySlot[line].partitionPoint { $0.whole < whole }
        if let row { count(row, in: line, times: 1) }
        guard place < rowsBySlot[line].count, case let old = rowsBySlot[line][place], old.whole == whole else {
            if let row { rowsBySlot[line].insert(row, at: place) }
            return nil
        }
        count(old, in: line, times: -1)
        if let row { rowsBySlot[line][place] = row } else { rowsBySlot[line].remove(at: place) }
        return old
    }

    mutating func removeAll(of slot: Slot) -> [Row] {
        let rows: [Row] = rows(of: slot)
        for row in rows { count(row, in: Int(slot.index), times: -1) }
        if !rows.isEmpty { rowsBySlot[Int(slot.index)] = [] }
        return rows
    }

    /// Adds the idle accounts to those in memory.
    func count(into counts: inout ShardMachine.Counts) {
        counts.pendingMessages += idle.messages
        counts.pendingBytes += idle.messageBytes
        counts.mailboxes += idle.addresses
        counts.idleAccounts = idle.accounts
    }

    private mutating func count(_ row: Row, in line: Int, times: Int) {
        guard row.isIdle else { return }
        digests[line] &+= row.summary.digest &* UInt64(truncatingIfNeeded: times)
        idle.accounts += row.summary.isAccount ? times : 0
        idle.addresses += Int(row.summary.addresses) * times
        idle.messages += Int(row.summary.messages) * times
        idle.messageBytes += Int(row.summary.messageBytes) * times
    }

    // MARK: Accounts

    func isIdle(_ whole: Whole) -> Bool { self[whole.address, in: whole.slot]?.isIdle == true }

    func idleReaders(of slot: Slot) -> [Whole] {
        rows(of: slot).filter { $0.isIdle && $0.hasReferences }.map { Whole(of: $0.whole, in: slot) }
    }

    /// The idle accounts of a slot for which messages wait.
    func mailboxSizes(in slot: Slot) -> [MailboxSize] {
        rows(of: slot).filter { $0.isIdle && $0.summary.messages > 0 }.map { row in
            let (messages, bytes): (Int, Int) = (Int(row.summary.messages), Int(row.summary.messageBytes))
            return MailboxSize(user: row.whole, messages: messages, bytes: bytes, oldestSentAt: nil)
        }
    }

    /// Where the log has a body of an account.
    func place(of location: LogLocation, in whole: Whole) -> BodyPlace {
        guard let range = location.rangeInBundle, let row = self[whole.address, in: whole.slot] else {
            return BodyPlace(location)
        }
        return BodyPlace(row.location, range: range)
    }

    /// How many accounts one page may have to load.
    private static let listedBundlesMax = 64

    /// The accounts with a bundle that the next page needs, and where it ends if there are more.
    func listed(of slot: Slot, after address: Address) -> (wholes: [Address], end: Address?) {
        let rest: ArraySlice<BundleIndex.Row> = rows(of: slot, from: address)
        let next: [Address] = rest.prefix(BundleIndex.listedBundlesMax).map(\.whole)
        // `bob/created` comes after `bob-x`.
        let begun: [Address] = (1..<address.length).compactMap { Address(String(address.text.prefix($0))) }
        return (begun + next, rest.count > next.count ? next.last : nil)
    }

    /// Reports a loaded bundle as dead. Parts of it still live, but its delivered messages must not stay on disk.
    package mutating func outdate(_ whole: Whole, freed: inout FreedSpace) {
        guard let row = self[whole.address, in: whole.slot], row.state == .loaded else { return }
        self[whole.address, in: whole.slot]?.state = .outdated
        freed.add(segment: row.location.segment, bytes: row.bytes)
    }

    /// Replaces the bundles of accounts in memory by their records. A copy of such a bundle would supersede what was
    /// logged since.
    mutating func unpackLoaded(
        _ records: [FoundRecord], freed: inout FreedSpace
    ) -> (records: [FoundRecord], unpacked: [Whole]) {
        var result: [FoundRecord] = []
        var unpacked: [Whole] = []
        for found in records {
            guard case .bundle(let head) = found.record, let row = self[head.whole, in: found.slot],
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
            outdate(whole, freed: &freed)
            unpacked.append(whole)
            result += bundle.sections.flatMap(\.items).map { FoundRecord($0, in: body, slot: found.slot) }
        }
        return (result, unpacked)
    }

    /// Forgets bundles whose live records are on disk by themselves.
    mutating func forget(_ wholes: [Whole], in segment: UInt32) {
        for whole in wholes where self[whole.address, in: whole.slot]?.location.segment == segment {
            self[whole.address, in: whole.slot] = nil
        }
    }

    /// Forgets unreadable bundles. Returns where they were, for the accounts that are in memory.
    mutating func forget(
        in damage: SlotDamage, missing: inout MissingData, freed: inout FreedSpace
    ) -> [Address: LogLocation] {
        var loaded: [Address: LogLocation] = [:]
        for row in rows(of: damage.slot) where row.state != .moving && damage.parts.cover(row.location) {
            self[row.whole, in: damage.slot] = nil
            if row.state != .outdated { freed.add(segment: row.location.segment, bytes: row.bytes) }
            if row.isIdle { missing[damage.slot].lose(row) } else { loaded[row.whole] = row.location }
        }
        return loaded
    }

    /// The accounts that must be in memory before the cleaner can decide on these records.
    func wholesNeeded(toClean records: [FoundRecord], _ loads: LoadQueue, _ shared: SharedRecords) -> [Whole] {
        var wholes: OrderedSet<Whole> = []
        for found in records {
            var readers: [Whole] = []
            switch found.record {
            case .bundle(let head):
                // A read of the old location is under way.
                let whole = Whole(of: head.whole, in: found.slot)
                if loads.isLoading(whole) { wholes.append(whole) }
            case .message(let head) where shared.contains(found.location):
                readers = [Whole(of: head.recipient, in: found.slot)]
            case .fanOut(let head) where shared.contains(found.location):
                readers = head.recipients.map { Whole(of: $0.member, in: $0.slot) } + shared.guests(of: found.location)
            default: break
            }
            // Those in memory must stay there while the others load.
            wholes.append(contentsOf: readers.filter { !isIdle($0) || hasReferences($0) })
        }
        return wholes.contains(where: isIdle) ? wholes.elements : []
    }

    private func hasReferences(_ whole: Whole) -> Bool { self[whole.address, in: whole.slot]?.hasReferences == true }
}
