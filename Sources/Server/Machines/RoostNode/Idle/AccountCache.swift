import RoostCore
import RoostMessages
import RoostServerCore

/// The accounts of a shard that are in memory, and the choice of those that leave: a clock with a second chance.
package struct AccountCache: Sendable {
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

        mutating func abandon(_ bundle: LogLocation) {
            abandoned = abandoned.filter { $0.segment != bundle.segment }.suffix(15) + [bundle]
        }
    }

    /// How many accounts one step looks at.
    private static let portion: Int = 256
    private static let leavingMax: Int = 128

    var policy = CachePolicy()
    var residents = DenseTable<Address, Resident>()
    /// Whether any account has ever been about to leave. Until then, messages skip the cache.
    var isActive: Bool = false
    /// The time of the last event.
    package var time: Instant = .zero
    var nextDeadline: Instant = .distantFuture
    /// How many accounts are on their way out.
    private var leaving: Int = 0
    var loads: Int = 0
    var evictions: Int = 0
    /// Runs from the last index to the first, like a ``Sweep``.
    private var hand: Int = 0

    package init() {}

    /// How many accounts should leave.
    private func excess(sessions: Int) -> Int {
        residents.count - leaving - policy.accountsMax - (policy.accountsMax > 0 ? sessions : 0)
    }

    /// Notes a new entry of an account, and returns the account's slot.
    package mutating func add(_ address: Address, of slot: Slot) -> Slot {
        let whole: Address = address.whole
        var resident: Resident = residents[whole] ?? Resident(slot: slot, usedAt: time)
        let place: Int = resident.addresses.firstIndex { $0 > address } ?? resident.addresses.count
        resident.addresses.insert(address, at: place)
        residents[whole] = resident
        return resident.slot
    }

    /// Notes a use, and returns whether the account is in memory.
    @discardableResult
    package mutating func use(_ whole: Address, for span: TimeSpan = TimeSpan(nanoseconds: 0)) -> Bool {
        guard let index = residents.index(forKey: whole) else { return false }
        residents.values[index].usedAt = max(residents.values[index].usedAt, time + span)
        residents.values[index].isUsed = true
        residents.values[index].eviction = nil
        return true
    }

    /// How often to call ``advance()`` in one step.
    var looks: Int { min(2 * residents.count, AccountCache.portion) }

    /// Moves the hand. Returns the account there if it has not been used lately.
    package mutating func advance() -> Whole? {
        guard !residents.isEmpty else { return nil }
        hand = (hand == 0 ? residents.count : min(hand, residents.count)) - 1
        guard !exchange(&residents.values[hand].isUsed, with: false), residents.values[hand].eviction == nil,
            time >= residents.values[hand].usedAt + policy.idleTime
        else { return nil }
        return Whole(of: residents.keys[hand], in: residents.values[hand].slot)
    }

    /// How long an account stays if it does not fit a bundle, or if a push may have to be taken over.
    var longStay: TimeSpan { policy.idleTime * 30 }

    mutating func needsTimer(sessions: Int) -> Bool { nextDeadline == .distantFuture && excess(sessions: sessions) > 0 }

    mutating func setTimer() { (isActive, nextDeadline) = (true, time + Sweep.pause) }

    /// Pauses after a step that found nothing to evict.
    mutating func rest(sessions: Int) {
        guard excess(sessions: sessions) > 0 else { return }
        let isLarge: Bool = residents.count > AccountCache.portion
        nextDeadline = time + (isLarge ? .milliseconds(20) : max(policy.idleTime, .milliseconds(100)))
    }

    func wantsEviction(sessions: Int) -> Bool { leaving < AccountCache.leavingMax && excess(sessions: sessions) > 0 }

    mutating func beginEviction(_ number: UInt64, of whole: Address) {
        residents[whole]?.eviction = number
        leaving += 1
    }

    mutating func endEviction() { leaving -= 1 }

    mutating func cancelEviction(_ number: UInt64, of whole: Address) {
        endEviction()
        if residents[whole]?.eviction == number { use(whole) }
    }
}
