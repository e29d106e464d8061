import RoostCore
import RoostMessages
import RoostServerCore

/// The accounts of a shard that are in memory, and the choice of those that leave: a clock with a second chance.
struct AccountCache: Sendable {
    struct Resident: Sendable {
        let slot: Slot
        /// Those with an entry, sorted.
        var addresses: [Address] = []
        var usedAt: Instant
        /// Whether it was used since the hand last passed.
        var isUsed: Bool = false
        /// The eviction in progress. Any use cancels it.
        var eviction: UInt64?
        /// The latest bundles of cancelled evictions, oldest first. They are dead, but a start would use them.
        private(set) var abandoned: [LogLocation] = []

        init(slot: Slot, usedAt: Instant) { (self.slot, self.usedAt) = (slot, usedAt) }

        mutating func abandon(_ bundle: LogLocation) {
            abandoned = abandoned.filter { $0.segment != bundle.segment }.suffix(15) + [bundle]
        }
    }

    /// How many accounts one step looks at.
    private static let portion: Int = 256

    var policy = CachePolicy()
    var residents = DenseTable<Address, Resident>()
    /// Whether any account has ever been about to leave. Until then, messages skip the cache.
    var isActive: Bool = false
    /// The time of the last event.
    var time: Instant = .zero
    var nextDeadline: Instant = .distantFuture
    /// How many accounts are on their way out.
    var leaving: Int = 0
    var loads: Int = 0
    var evictions: Int = 0
    /// Runs from the last index to the first, like a ``Sweep``.
    private var hand: Int = 0

    /// How many accounts should leave.
    func excess(sessions: Int) -> Int {
        residents.count - leaving - policy.accountsMax - (policy.accountsMax > 0 ? sessions : 0)
    }

    /// Notes a use, and returns whether the account is in memory.
    @discardableResult
    mutating func use(_ whole: Address, for span: TimeSpan = TimeSpan(nanoseconds: 0)) -> Bool {
        guard let index = residents.index(forKey: whole) else { return false }
        residents.values[index].usedAt = max(residents.values[index].usedAt, time + span)
        residents.values[index].isUsed = true
        residents.values[index].eviction = nil
        return true
    }

    /// How often to call ``advance()`` in one step.
    var looks: Int { min(2 * residents.count, AccountCache.portion) }

    /// Moves the hand. Returns the account there if it has not been used lately.
    mutating func advance() -> Whole? {
        guard !residents.isEmpty else { return nil }
        hand = (hand == 0 ? residents.count : min(hand, residents.count)) - 1
        guard !exchange(&residents.values[hand].isUsed, with: false), residents.values[hand].eviction == nil,
            time >= residents.values[hand].usedAt + policy.idleTime
        else { return nil }
        return Whole(of: residents.keys[hand], in: residents.values[hand].slot)
    }

    /// The pause after a step that found nothing to evict.
    var restTime: TimeSpan {
        residents.count > AccountCache.portion ? .milliseconds(20) : max(policy.idleTime, .milliseconds(100))
    }
}
