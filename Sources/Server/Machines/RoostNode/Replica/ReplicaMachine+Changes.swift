import RoostCore
import RoostMessages
import RoostServerCore

/// Copies only the accounts that differ. An idle account that the receiver lacks travels as its bundle, which neither
/// side decodes. All others travel as items, which are merged.
extension ReplicaMachine {
    // MARK: Receiving

    mutating func excerpt(of slot: Slot, after cursor: CopyCursor?) -> SlotExcerpt {
        let excerpt = SlotExcerpt(of: slot, after: cursor, accounts, bundles)
        work += excerpt.loadedCount
        return excerpt
    }

    /// Logs bundles. Returns false if one of their accounts has appeared here since the request: it must be merged.
    mutating func take(_ copies: [CopyPage.Bundle], of slot: Slot, into actions: inout [ShardAction]) -> Bool {
        var records: [CopiedRecord] = []
        for copy in copies
        where accounts.cache.residents.index(forKey: copy.head.whole) == nil
            && bundles[copy.head.whole, in: slot] == nil && !loads.isNeeded(copy.head.whole)
        {
            accounts.cache.isActive = true
            bundles[copy.head.whole, in: slot] = BundleIndex.Row(
                copy.head, bodyBytes: copy.body.count, at: .inBundle(), state: .moving)
            records.append(CopiedRecord(record: .bundle(copy.head), body: copy.body))
        }
        logCopies(records, of: slot, into: &actions)
        return records.count == copies.count
    }

    // MARK: Sending

    mutating func sendChanges(
        _ pull: ReplicaRequest.PullChanges, _ request: ReplicaRequest, to peer: NodeID,
        into actions: inout [ShardAction]
    ) {
        let (differing, end) = excerpt(of: request.slot, after: pull.after).differences(pull)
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
            accounts.fill(&page, bytes: &bytes, from: accounts.addresses(of: account.whole), after: cursor)
            if bytes >= CopyPage.bytesMax { page.next = page.items.last?.cursor }
        }
        guard !rows.isEmpty else { return actions.reply(.page(page), token: pull.token, to: peer) }
        log.read(rows.map { BodyPlace($0.location) }, for: .page(page, rows, peer, pull.token), into: &actions)
    }
}
