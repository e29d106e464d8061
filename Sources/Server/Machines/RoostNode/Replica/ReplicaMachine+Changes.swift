import RoostCore
import RoostMessages
import RoostRing
import RoostServerCore

/// Copies only the accounts that differ. An idle account that the receiver lacks travels as its bundle, which neither
/// side decodes. All others travel as items, which are merged.
extension ReplicaMachine {
    /// How many idle accounts, or records of the others, one step looks at.
    private static let comparedAtOnce: Int = 1024
    /// How many accounts of one page may have to be loaded.
    private static let mergedAtOnce: Int = 16

    struct Listed {
        let whole: Address
        let digest: UInt64
        /// `nil` for an account in memory.
        let row: BundleIndex.Row?
    }

    /// The next accounts from a cursor on, and whether they are all.
    mutating func list(_ slot: Slot, after cursor: CopyCursor?) -> (accounts: [Listed], isAll: Bool) {
        let first: Address? = cursor?.user.whole
        var rows: ArraySlice<BundleIndex.Row> = bundles.rows(of: slot, from: first)
        var loaded: ArraySlice<Address> = residents(of: slot).drop { $0 < first ?? $0 }
        var accounts: [Listed] = []
        var cost: Int = 0
        while cost < ReplicaMachine.comparedAtOnce {
            guard let whole = rows.first.map({ min($0.whole, loaded.first ?? $0.whole) }) ?? loaded.first else { break }
            let row: BundleIndex.Row? = rows.first?.whole == whole ? rows.popFirst() : nil
            if loaded.first == whole { loaded.removeFirst() }
            if whole == first, cursor?.isAfterAll == true { continue }
            if let row, row.isIdle {
                accounts.append(Listed(whole: whole, digest: row.summary.fullDigest, row: row))
                cost += 1
            } else {
                accounts.append(Listed(whole: whole, digest: digest(of: whole, isFull: true), row: nil))
                cost += indices(of: whole).reduce(0) { $0 + size(at: $1) }
                work += 1
            }
        }
        return (accounts, rows.isEmpty && loaded.isEmpty)
    }

    // MARK: Receiving

    mutating func pullChanges(of slot: Slot, after cursor: CopyCursor?, token: GatewayToken) -> ReplicaRequest.Kind {
        let (accounts, isAll): ([Listed], Bool) = list(slot, after: cursor)
        return .pullChanges(
            ReplicaRequest.PullChanges(
                token: token, after: cursor, upTo: isAll ? nil : accounts.last?.whole,
                known: accounts.map { .init(name: SlotDigest.hash(of: $0.whole), digest: $0.digest) }))
    }

    /// Logs bundles. Returns false if one of their accounts has appeared here since the request: it must be merged.
    mutating func take(_ copies: [CopyPage.Bundle], of slot: Slot, into actions: inout [ShardAction]) -> Bool {
        var records: [(record: ReplicaRecord, logRecord: LogRecord)] = []
        for copy in copies
        where cache.residents.index(forKey: copy.head.whole) == nil && bundles[copy.head.whole, in: slot] == nil
            && !loads.isNeeded(copy.head.whole)
        {
            cache.isActive = true
            bundles[copy.head.whole, in: slot] = BundleIndex.Row(
                copy.head, bodyBytes: copy.body.count, at: .inBundle(), state: .moving)
            let record = ReplicaRecord.bundle(copy.head)
            records.append((record, record.logRecord(slot: slot, body: copy.body)))
        }
        log(records, of: slot, into: &actions)
        return records.count == copies.count
    }

    // MARK: Sending

    mutating func sendChanges(
        _ pull: ReplicaRequest.PullChanges, _ request: ReplicaRequest, to peer: NodeID,
        into actions: inout [ShardAction]
    ) {
        let (differing, end): ([Listed], Address?) = differences(pull, in: request.slot)
        let merged: [Whole] = differing.filter { $0.row == nil }.map { Whole(of: $0.whole, in: request.slot) }
        guard admit(.message(.request(request), from: peer), about: merged, into: &actions) else { return }
        var page = CopyPage(items: [], next: end.map(CopyCursor.init(afterAllOf:)))
        var rows: [BundleIndex.Row] = []
        var bytes: Int = 0
        for account in differing where bytes < CopyPage.bytesMax {
            if let row = account.row {
                rows.append(row)
                continue
            }
            let cursor: CopyCursor? = pull.after?.user.whole == account.whole ? pull.after : nil
            fill(&page, bytes: &bytes, from: addresses(of: account.whole), after: cursor)
            if bytes >= CopyPage.bytesMax { page.next = page.items.last?.cursor }
        }
        guard !rows.isEmpty else { return reply(.page(page), token: pull.token, to: peer, into: &actions) }
        read(rows.map { BodyPlace($0.location) }, for: .page(page, rows, peer, pull.token), into: &actions)
    }

    /// The accounts of the next page, and the last one that it covers unless the slot ends there. Only those that
    /// travel as bundles have a row.
    private mutating func differences(
        _ pull: ReplicaRequest.PullChanges, in slot: Slot
    ) -> (accounts: [Listed], end: Address?) {
        let (names, digests): (Set<UInt32>, Set<UInt64>) = (Set(pull.known.map(\.name)), Set(pull.known.map(\.digest)))
        let (accounts, isAll): ([Listed], Bool) = list(slot, after: pull.after)
        var differing: [Listed] = []
        var (bytes, merged): (Int, Int) = (0, 0)
        for account in accounts {
            if let upTo = pull.upTo, account.whole > upTo { return (differing, upTo) }
            guard account.digest != 0, !digests.contains(account.digest) else { continue }
            if let row = account.row, row.state == .idle, !row.hasReferences,
                !names.contains(SlotDigest.hash(of: account.whole))
            {
                differing.append(account)
                bytes += Int(row.bytes)
            } else {
                differing.append(Listed(whole: account.whole, digest: account.digest, row: nil))
                merged += 1
            }
            if bytes >= 2 * CopyPage.bytesMax || merged == ReplicaMachine.mergedAtOnce {
                return (differing, account.whole)
            }
        }
        return (differing, isAll ? nil : accounts.last?.whole)
    }

    /// A page with the bundles that the log has read. It ends before an unreadable one. If that leaves nothing, the
    /// receiver must turn to another owner.
    func answer(with page: CopyPage, _ rows: [BundleIndex.Row], bodies: [[UInt8]?]) -> GatewayReply.Kind {
        var page: CopyPage = page
        for (row, body) in zip(rows, bodies) {
            guard let body else {
                guard let last = page.bundles.last else { return .stale(epoch: ring?.epoch ?? 0) }
                page.next = CopyCursor(afterAllOf: last.head.whole)
                break
            }
            let head = BundleHead(whole: row.whole, summary: row.summary, references: [])
            page.bundles.append(CopyPage.Bundle(head: head, body: body))
        }
        return .page(page)
    }
}
