import OrderedCollections
import RoostCore
import RoostMessages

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

    typealias Receipt = (key: Name, value: ReplicaRequest.Kind)

    /// Who gets receipts again: some owners for all their slots, and all owners of some slots or mailboxes.
    struct Targets: Sendable {
        var owners: Set<NodeID> = []
        var slots: Set<Slot> = []
        var mailboxes: Set<Address> = []

        var isEmpty: Bool { owners.isEmpty && slots.isEmpty && mailboxes.isEmpty }
    }

    /// How many receipts one step visits.
    private static let portion = 256
    /// How many may outlast their generation, those that have waited longest first. Each takes a hash, in one step.
    private static let keptMax: Int = 8192
    /// How long a generation lasts. A broken link is noticed well before that.
    static let generation = TimeSpan.seconds(15)

    private var current: OrderedDictionary<Name, ReplicaRequest.Kind> = [:]
    private var older: OrderedDictionary<Name, ReplicaRequest.Kind> = [:]
    /// `nil` from an early turn to the next tick.
    private var nextTurn: Instant? = .zero
    /// The pass in progress. Its position counts through `older`, then through `current`.
    private var pass: (targets: Targets, position: Int)?
    private var nextTargets = Targets()
    /// When to call `takeDue` next.
    private(set) var nextDeadline = Instant.distantFuture

    /// How many receipts were dropped before their time.
    private(set) var forgotten: Int = 0

    var isEmpty: Bool { current.isEmpty && older.isEmpty }

    /// Remembers the latest value. A full table begins a new generation early: a link that has just broken has lost the
    /// newest receipts.
    mutating func note(_ name: Name, _ kind: ReplicaRequest.Kind) {
        if current.count >= Limits.sentReceiptsMax, current[name] == nil {
            forgotten += older.count
            turn(keeping: [:])
            nextTurn = nil
        }
        current[name] = kind
    }

    /// The latest remembered value of a maximum.
    func last(_ name: Name) -> ReplicaRequest.Kind? { current[name] ?? older[name] }

    /// Starts a new generation when it is time.
    mutating func tick(now: Instant, keepsAny: Bool, isKept: (Address) -> Bool) {
        guard let due: Instant = nextTurn else {
            nextTurn = now + SentReceipts.generation
            return
        }
        // A pass needs the older generation, but endless passes must not keep the table full.
        guard now >= (nextDeadline == .distantFuture ? due : due + SentReceipts.generation) else { return }
        nextTurn = now + SentReceipts.generation
        var kept: OrderedDictionary<Name, ReplicaRequest.Kind> = [:]
        if keepsAny {
            forgotten += max(older.count - SentReceipts.keptMax, 0)
            for (name, kind) in older.elements.prefix(SentReceipts.keptMax)
            where current[name] == nil && isKept(name.mailbox) { kept[name] = kind }
        }
        turn(keeping: kept)
    }

    private mutating func turn(keeping kept: OrderedDictionary<Name, ReplicaRequest.Kind>) {
        pass?.position = 0
        older = exchange(&current, with: kept)
        // A large table that grows stops the loop.
        current.reserveCapacity(older.count)
    }

    /// Starts a pass over all receipts now, or after the one in progress.
    mutating func resend(to targets: Targets, now: Instant) {
        guard !isEmpty, !targets.isEmpty else { return }
        nextTargets.owners.formUnion(targets.owners)
        nextTargets.mailboxes.formUnion(targets.mailboxes)
        nextTargets.slots.formUnion(targets.slots)
        if nextDeadline == .distantFuture { nextDeadline = now }
    }

    /// The next portion of a pass, sorted; `nil` before the deadline.
    mutating func takeDue(now: Instant) -> (receipts: [Receipt], targets: Targets)? {
        guard now >= nextDeadline else { return nil }
        let (targets, start) = pass ?? (exchange(&nextTargets, with: Targets()), 0)
        let count = older.count + current.count
        let end = min(start + SentReceipts.portion, count)
        var receipts: [Receipt] = []
        for position in start..<end {
            if position >= older.count {
                receipts.append(current.elements[position - older.count])
            } else if current[older.keys[position]] == nil {
                receipts.append(older.elements[position])
            }
        }
        pass = end < count ? (targets, end) : nil
        nextDeadline = pass == nil && nextTargets.isEmpty ? .distantFuture : now + Sweep.pause
        return (receipts.sorted { $0.key < $1.key }, targets)
    }
}
