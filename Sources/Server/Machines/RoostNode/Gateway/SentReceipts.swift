import RoostCore

/// Receipts that a gateway has sent to owners, which do not confirm them. A reader's client reports each receipt only
/// once, so the gateway repeats them to owners that may have missed some.
///
/// Keeps two generations of maxima. The older one is dropped at each change of generation, except for mailboxes with an
/// unreachable owner.
struct SentReceipts: Sendable {
    /// Identifies one maximum at the owners of a mailbox.
    struct Name: Hashable, Comparable, Sendable {
        /// The mailbox whose owners hold it.
        let mailbox: Address
        let key: StreamKey
        /// The reader; `nil` for what the mailbox's own user has seen.
        let reader: Address?

        static func < (left: Name, right: Name) -> Bool {
            if left.mailbox != right.mailbox { return left.mailbox < right.mailbox }
            if left.key != right.key { return left.key < right.key }
            guard let reader = right.reader else { return false }
            return left.reader.map { $0 < reader } ?? true
        }
    }

    /// How long a generation lasts. A broken link is noticed well before that.
    static let generation = TimeSpan.seconds(15)

    /// The token of all receipts, by which refusals are recognised.
    let token: GatewayToken
    /// Owners that have refused a receipt.
    var refusingOwners: Set<NodeID> = []
    private var current: [Name: ReplicaRequest.Kind] = [:]
    private var older: [Name: ReplicaRequest.Kind] = [:]
    private var nextTurn = Instant.zero

    init(token: GatewayToken) {
        self.token = token
    }

    /// Remembers the latest value. A new name is ignored when the table is full.
    mutating func note(_ name: Name, _ kind: ReplicaRequest.Kind) {
        guard current.count < Limits.sentReceiptsMax || current[name] != nil else { return }
        current[name] = kind
    }

    /// The latest remembered value of a maximum.
    func last(_ name: Name) -> ReplicaRequest.Kind? { current[name] ?? older[name] }

    /// Starts a new generation when it is time.
    mutating func tick(now: Instant, isKept: (Address) -> Bool) {
        guard now >= nextTurn else { return }
        nextTurn = now + SentReceipts.generation
        var kept = older.filter { current[$0.key] == nil && isKept($0.key.mailbox) }
        if kept.count > Limits.sentReceiptsMax { kept = [:] }
        older = current
        current = kept
    }

    /// Everything remembered for some mailboxes, in a deterministic order.
    func all(where isWanted: (Address) -> Bool) -> [(mailbox: Address, kind: ReplicaRequest.Kind)] {
        guard !current.isEmpty || !older.isEmpty else { return [] }
        let merged = older.merging(current) { $1 }
        return merged.keys.sorted().compactMap { name in
            isWanted(name.mailbox) ? merged[name].map { (name.mailbox, $0) } : nil
        }
    }
}
