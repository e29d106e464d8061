import RoostCore
import RoostMailbox
import RoostMessages
import RoostServerCore

/// The next accounts of a slot with their digests, whether they are idle or in memory.
struct SlotExcerpt {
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

    private var accounts: [Listed] = []
    /// Whether the slot ends with them.
    private let isAll: Bool

    /// How many of them are in memory.
    var loadedCount: Int { accounts.count { $0.row == nil } }

    init(of slot: Slot, after cursor: CopyCursor?, _ table: AccountTable, _ bundles: BundleIndex) {
        let first: Address? = cursor?.user.whole
        var rows: ArraySlice<BundleIndex.Row> = bundles.rows(of: slot, from: first)
        var loaded: ArraySlice<Address> = table.residents(of: slot).drop { $0 < first ?? $0 }
        var cost: Int = 0
        while cost < SlotExcerpt.comparedAtOnce {
            guard let whole = rows.first.map({ min($0.whole, loaded.first ?? $0.whole) }) ?? loaded.first else { break }
            let row: BundleIndex.Row? = rows.first?.whole == whole ? rows.popFirst() : nil
            if loaded.first == whole { loaded.removeFirst() }
            if whole == first, cursor?.isAfterAll == true { continue }
            if let row, row.isIdle {
                accounts.append(Listed(whole: whole, digest: row.summary.fullDigest, row: row))
                cost += 1
            } else {
                accounts.append(Listed(whole: whole, digest: table.digest(of: whole, isFull: true), row: nil))
                cost += table.size(of: table.addresses(of: whole))
            }
        }
        isAll = rows.isEmpty && loaded.isEmpty
    }

    /// The request for those that differ at another owner.
    func pull(after cursor: CopyCursor?, token: GatewayToken) -> ReplicaRequest.PullChanges {
        ReplicaRequest.PullChanges(
            token: token, after: cursor, upTo: isAll ? nil : accounts.last?.whole,
            known: accounts.map { .init(name: SlotDigest.hash(of: $0.whole), digest: $0.digest) })
    }

    /// The accounts of the next page, and the last one that it covers unless the slot ends there. Only those that
    /// travel as bundles have a row.
    func differences(_ pull: ReplicaRequest.PullChanges) -> (accounts: [Listed], end: Address?) {
        let (names, digests): (Set<UInt32>, Set<UInt64>) = (Set(pull.known.map(\.name)), Set(pull.known.map(\.digest)))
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
            if bytes >= 2 * CopyPage.bytesMax || merged == SlotExcerpt.mergedAtOnce {
                return (differing, account.whole)
            }
        }
        return (differing, isAll ? nil : accounts.last?.whole)
    }

    /// Lists accounts without a read of the log.
    func listing(_ table: AccountTable) -> AccountListing {
        let listed: [AccountListing.Entry] = accounts.map { account in
            let held: Int = table.indices(of: account.whole).reduce(0) { $0 + table[$1].mailbox.heldBytes }
            return AccountListing.Entry(
                whole: account.whole, digest: account.digest,
                messageBytes: account.row?.summary.messageBytes ?? UInt32(clamping: held))
        }
        return AccountListing(entries: listed, isLast: isAll)
    }
}

extension CopyPage {
    /// The page with the bundles that the log has read. It ends before an unreadable one. If that leaves nothing, the
    /// receiver must turn to another owner.
    func adding(_ rows: [BundleIndex.Row], bodies: [[UInt8]?]) -> CopyPage? {
        var page: CopyPage = self
        for (row, body) in zip(rows, bodies) {
            guard let body else {
                guard let last = page.bundles.last else { return nil }
                page.next = CopyCursor(afterAllOf: last.head.whole)
                break
            }
            let head = BundleHead(whole: row.whole, summary: row.summary, references: [])
            page.bundles.append(CopyPage.Bundle(head: head, body: body))
        }
        return page
    }
}
