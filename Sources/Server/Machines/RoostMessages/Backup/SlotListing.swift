import RoostCore

/// The accounts of a slot, as a majority of its owners has them.
public struct SlotListing: Sendable {
    /// An account and the owners that have it.
    public struct Account: Sendable {
        /// Its address.
        public let whole: Address
        /// Each owner's digest, the quickest owner first.
        package fileprivate(set) var copies: [(owner: NodeID, digest: UInt64)] = []
        package fileprivate(set) var messageBytes: Int = 0

        /// Changes with the account, but not with its owners.
        public var version: UInt64 { Set(copies.map(\.digest)).reduce(0, &+) }

        /// One owner for each different copy. Together they have all that a majority has stored.
        package var sources: [NodeID] {
            var seen: Set<UInt64> = []
            return copies.filter { seen.insert($0.digest).inserted }.map(\.owner)
        }
    }

    /// The slot.
    public let slot: Slot
    /// The accounts so far, by name.
    public private(set) var accounts: [Account] = []
    /// The next call; `nil` when the list is complete.
    public private(set) var call: BackupCall?

    /// Begins a list.
    public init(_ slot: Slot) {
        self.slot = slot
        call = BackupCall(slot: slot, kind: .list(after: nil))
    }

    /// Takes the owners' pages. They may end at different places, and only the shortest is covered by all.
    public mutating func answered(_ answers: [BackupCall.Answer]) throws(BackupFailure) {
        var found: [Address: Account] = [:]
        var ends: [Address] = []
        for answer in answers {
            guard case .accounts(let page) = answer.kind else { throw .unexpectedAnswer }
            if !page.isLast, let last = page.entries.last { ends.append(last.whole) }
            for entry in page.entries where entry.digest != 0 {
                var account: Account = found[entry.whole] ?? Account(whole: entry.whole)
                account.copies.append((answer.owner, entry.digest))
                account.messageBytes = max(account.messageBytes, Int(entry.messageBytes))
                found[entry.whole] = account
            }
        }
        let end: Address? = ends.min()
        accounts += found.values.filter { $0.whole <= end ?? $0.whole }.sorted { $0.whole < $1.whole }
        call = end.map { BackupCall(slot: slot, kind: .list(after: $0)) }
    }
}
