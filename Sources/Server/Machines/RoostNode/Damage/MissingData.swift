import RoostCore
import RoostServerCore

/// What a replica had in the damaged parts of its log, until it is back or given up.
struct MissingData: Sendable {
    struct Message: Sendable {
        let user: Address
        let key: StreamKey
        let sender: Address
        let number: StreamNumber
    }

    struct OfSlot: Sendable {
        var messages: [Message] = []
        /// Those whose bundles are unreadable.
        var accounts: [Address] = []
        /// Whether records are gone of which nothing is known.
        var hasLostHeads: Bool = false
        /// Whether another owner's copy is damaged at the same time, and whether both have lost heads.
        fileprivate(set) var isDamagedElsewhere: Bool = false
        fileprivate(set) var sharesLostHeads: Bool = false
        /// Whether idle accounts may refer to unreadable messages.
        var hasIdleReaders: Bool = false
        fileprivate var users: Set<Address> = []
    }

    private var slots: [Slot: OfSlot] = [:]
    /// Appends of state that only memory has whole, until the log confirms them.
    private var rewrites: [Slot: Int] = [:]

    subscript(slot: Slot) -> OfSlot {
        get { slots[slot] ?? OfSlot() }
        set { slots[slot] = newValue }
    }

    mutating func add(_ message: Message, to slot: Slot) {
        slots[slot, default: OfSlot()].messages.append(message)
        slots[slot]?.users.insert(message.user.whole)
    }

    /// Whether an account must stay in memory, where the repair looks for its messages.
    func needs(_ whole: Whole) -> Bool {
        slots[whole.slot].map { $0.hasIdleReaders || $0.users.contains(whole.address) } ?? false
    }

    mutating func forget(_ slot: Slot) { slots[slot] = nil }

    mutating func noteDamagedOwner(of slot: Slot, hasLostHeads: Bool) {
        slots[slot, default: OfSlot()].isDamagedElsewhere = true
        if hasLostHeads, slots[slot]?.hasLostHeads == true { slots[slot]?.sharesLostHeads = true }
    }

    // MARK: Rewriting

    mutating func beginRewrite(of slot: Slot) { rewrites[slot, default: 0] += 1 }

    mutating func endRewrite(of slot: Slot) {
        let left: Int = (rewrites[slot] ?? 0) - 1
        rewrites[slot] = left > 0 ? left : nil
    }

    func isRewriting(_ slot: Slot) -> Bool { rewrites[slot] != nil }
}
