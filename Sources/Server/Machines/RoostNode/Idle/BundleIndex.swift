import RoostCore
import RoostMessages
import RoostServerCore

/// The current bundles of a shard, by slot and name. No table spans all slots, so none grows in one long step.
struct BundleIndex: Sendable {
    enum State: Sendable {
        /// The bundle is all that there is of the account.
        case idle
        /// The same, but the log is writing it. It is loaded only afterwards, because it supersedes earlier records.
        case moving
        /// The account is in memory, and has no later record.
        case loaded
        /// The account is in memory and has later records. The log counts the bundle as dead.
        case outdated
    }

    struct Row: Sendable {
        let whole: Address
        let summary: BundleHead.Summary
        let hasReferences: Bool
        var location: LogLocation
        /// Its size in the log's count.
        let bytes: UInt32
        var state: State

        var isIdle: Bool { state == .idle || state == .moving }

        init(_ head: BundleHead, bodyBytes: Int, at location: LogLocation, state: State = .idle) {
            (whole, summary, hasReferences) = (head.whole, head.summary, !head.references.isEmpty)
            (self.location, self.state) = (location, state)
            bytes = ReplicaRecord.bundle(head).accountedBytes(bodyBytes: bodyBytes)
        }
    }

    /// Sums over the accounts that are not in memory.
    struct Totals: Sendable {
        var accounts: Int = 0
        var addresses: Int = 0
        var messages: Int = 0
        var messageBytes: Int = 0
    }

    private(set) var rowsBySlot: [[Row]] = []
    private var digests: [UInt64] = []
    private(set) var idle = Totals()

    func rows(of slot: Slot) -> [Row] { Int(slot.index) < rowsBySlot.count ? rowsBySlot[Int(slot.index)] : [] }

    /// The rows from a name on.
    func rows(of slot: Slot, from first: Address?) -> ArraySlice<Row> {
        let rows: [Row] = rows(of: slot)
        return rows[(first.map { BundleIndex.place(of: $0, in: rows) } ?? 0)...]
    }

    /// The sum of the digests of a slot's idle accounts.
    func digest(of slot: Slot) -> UInt64 { Int(slot.index) < digests.count ? digests[Int(slot.index)] : 0 }

    subscript(whole: Address, in slot: Slot) -> Row? {
        get { rows(of: slot, from: whole).first.flatMap { $0.whole == whole ? $0 : nil } }
        set { replace(whole, in: slot, by: newValue) }
    }

    /// Returns the former row.
    @discardableResult
    mutating func replace(_ whole: Address, in slot: Slot, by row: Row?) -> Row? {
        let line = Int(slot.index)
        while rowsBySlot.count <= line {
            rowsBySlot.append([])
            digests.append(0)
        }
        let place: Int = BundleIndex.place(of: whole, in: rowsBySlot[line])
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

    private mutating func count(_ row: Row, in line: Int, times: Int) {
        guard row.isIdle else { return }
        digests[line] &+= row.summary.digest &* UInt64(truncatingIfNeeded: times)
        idle.accounts += row.summary.isAccount ? times : 0
        idle.addresses += Int(row.summary.addresses) * times
        idle.messages += Int(row.summary.messages) * times
        idle.messageBytes += Int(row.summary.messageBytes) * times
    }

    private static func place(of whole: Address, in rows: [Row]) -> Int {
        var (low, high): (Int, Int) = (0, rows.count)
        while low < high {
            let middle: Int = (low + high) / 2
            if rows[middle].whole < whole { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
