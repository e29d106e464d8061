import RoostCore
import RoostMessages
import RoostRing
import RoostServerCore

/// What a replica had in the damaged parts of its log, until it is back or given up.
package struct MissingData: Sendable {
    struct Message: Sendable {
        let user: Address
        let key: StreamKey
        let sender: Address
        let author: Address?
        let number: StreamNumber
    }

    struct OfSlot: Sendable {
        /// The unreadable parts. The slot is quarantined while it has any.
        var parts: [DamagedBytes] = []
        var messages: [Message] = []
        /// Those whose bundles are unreadable.
        private(set) var accounts: [Address] = []
        /// Whether messages have waited in those bundles, which alone named their senders.
        private var hasLostMailbox: Bool = false
        /// Whether records are gone of which nothing is known.
        var hasLostHeads: Bool = false
        /// Whether an unreadable bundle would make a start skip earlier records.
        var hidesRecords: Bool = false
        /// Whether another owner's copy is damaged at the same time, and whether that owner is blind.
        fileprivate(set) var isDamagedElsewhere: Bool = false
        fileprivate(set) var isBlindElsewhere: Bool = false
        /// Whether the idle accounts that may refer to unreadable messages must come into memory.
        var wantsReaders: Bool = false
        /// Whether the ring has told of lost time since the replica became blind.
        var isRewound: Bool = false
        fileprivate var users: Set<Address> = []

        /// Whether the replica cannot name each message that it has lost.
        var isBlind: Bool { hasLostHeads || !accounts.isEmpty }

        /// Whether messages may be gone whose senders only a rewind can tell.
        var hasUnknownSenders: Bool { hasLostHeads || hasLostMailbox }

        /// The bundle of an idle account is unreadable.
        mutating func lose(_ row: BundleIndex.Row) {
            accounts.append(row.whole)
            if row.summary.messages > 0 { hasLostMailbox = true }
            isRewound = false
        }

        /// If all other owners were read and whole, what they lack was never `sent`. Its sender may still be sending
        /// it, so it must not count as lost.
        func mayHaveBeenSent(hasReadAll: Bool) -> Bool { !hasReadAll || isDamagedElsewhere }

        /// How long after the damage somebody may still count this owner for something that its repair would forget.
        func countingTime(hasReadAll: Bool, lacks: (Message) -> Bool) -> TimeSpan {
            if !mayHaveBeenSent(hasReadAll: hasReadAll), messages.contains(where: lacks) { return GroupRound.timeout }
            return isBlind ? GatewayMachine.operationDeadline : .seconds(0)
        }

        /// These messages, with neighbours joined.
        func gaps(where isIncluded: (Message) -> Bool) -> [Gap] {
            messages.filter(isIncluded).reduce(into: []) { (gaps: inout [Gap], message: Message) in
                var from: StreamNumber = message.number
                if let last = gaps.last, last.user == message.user, last.key == message.key, last.upTo.next == from {
                    from = gaps.removeLast().from
                }
                if let gap = Gap(user: message.user, key: message.key, from: from, upTo: message.number) {
                    gaps.append(gap)
                }
            }
        }
    }

    /// Long enough for the owners to compare their copies.
    private static let doubtTime: TimeSpan = .seconds(60)
    private static let rewindPause: TimeSpan = .seconds(1)

    private var slots: [Slot: OfSlot] = [:]
    private var nextRewind: Instant = .zero
    private var doubtedUntil: [Slot: Instant] = [:]
    /// Appends of state that only memory has whole, until the log confirms them.
    private var rewrites: [Slot: Int] = [:]

    package init() {}

    subscript(slot: Slot) -> OfSlot {
        get { slots[slot] ?? OfSlot() }
        set { slots[slot] = newValue }
    }

    func isQuarantined(_ slot: Slot) -> Bool { !slots.isEmpty && slots[slot]?.parts.isEmpty == false }

    var quarantinedCount: Int { slots.values.count { !$0.parts.isEmpty } }

    mutating func add(_ message: Message, to slot: Slot) {
        slots[slot, default: OfSlot()].messages.append(message)
        slots[slot]?.users.insert(message.user.whole)
    }

    /// Returns the accounts whose bundles are unreadable, which must stay in memory from now on.
    mutating func keepAccounts(of slot: Slot) -> [Address] {
        let accounts: [Address] = self[slot].accounts
        slots[slot]?.users.formUnion(accounts)
        return accounts
    }

    /// Whether an account must stay in memory. The repair looks for its messages there. And a new bundle, logged or
    /// copied, would supersede the damaged records, so that a restart would find nothing missing.
    func needs(_ whole: Whole) -> Bool {
        slots[whole.slot].map { $0.wantsReaders || $0.users.contains(whole.address) } ?? false
    }

    /// The known damage of the slots that have some at one of these locations.
    func damage(at locations: [LogLocation]) -> [SlotDamage] {
        slots.keys.sorted().filter { locations.contains(where: self[$0].parts.cover) }
            .map { SlotDamage(slot: $0, parts: self[$0].parts, hasLostHeads: false) }
    }

    mutating func forget(_ slot: Slot) { slots[slot] = nil }

    /// Whether a request that needs a quarantined slot's past is answered. A damaged owner answers only the repair of
    /// another one, which reads all owners anyway. Otherwise the two would wait for each other.
    mutating func answers(
        _ request: ReplicaRequest, by peer: NodeID, in ring: RingTable?, acceptsCopies: Bool,
        into actions: inout [ShardAction]
    ) -> Bool {
        let slot: Slot = request.slot
        guard let token = request.kind.token else { return false }
        // The gateway may have counted a late answer to an earlier subscription for this one.
        if case .subscribe = request.kind { actions.reply(.stale(epoch: ring?.epoch ?? 0), token: token, to: peer) }
        guard token.part == .restorer else { return false }
        self[slot].isDamagedElsewhere = true
        if token.isOfBlindOwner { self[slot].isBlindElsewhere = true }
        // Only the owner that can name a message can record that both have lost it, so it must end first. After a
        // restart it would otherwise find the other one whole, and take the message for one that was never `sent`.
        // One that cannot end by itself answers as if it were blind.
        let canEndFirst: Bool = !self[slot].isBlind && acceptsCopies && ring?.owners(of: slot).currentCount != 1
        if token.isOfBlindOwner, canEndFirst { return false }
        switch request.kind {
        case .pull, .pullChanges, .fetch, .closeGap:
            // The asker learns of this damage before it gets the answer, so whoever ends first knows of both.
            let notice: GatewayToken = GatewayToken.shard(0).restoring(isBlind: !canEndFirst)
            actions.append(
                .send(peer, .request(.init(slot: slot, version: request.version, kind: .confirm(token: notice)))))
            return true
        default:
            return false
        }
    }

    /// This owner lacks something that it may have confirmed, after a repair or a release. A gateway can still count
    /// that confirmation, and say `sent` when one more owner has stored the message.
    package mutating func doubtConfirmations(in slot: Slot, of ring: RingTable?, now: Instant) {
        if ring?.owners(of: slot).currentCount != 1 { doubtedUntil[slot] = now + MissingData.doubtTime }
    }

    /// Whether the beginning of a stream may be lost here, although it was `sent` and waits elsewhere.
    package func mayLackSent(in slot: Slot, now: Instant) -> Bool {
        isQuarantined(slot) || now < doubtedUntil[slot] ?? .zero
    }

    // MARK: Rewinding

    /// Whether it is time to ask for a rewind, or to ask again.
    mutating func takeRewindTurn(now: Instant) -> Bool {
        guard now >= nextRewind else { return false }
        nextRewind = now + MissingData.rewindPause
        return true
    }

    mutating func noteRewind() {
        for slot in Array(slots.keys) { slots[slot]?.isRewound = true }
    }

    // MARK: Rewriting

    mutating func beginRewrite(of slot: Slot) { rewrites[slot, default: 0] += 1 }

    mutating func endRewrite(of slot: Slot) {
        let left: Int = (rewrites[slot] ?? 0) - 1
        rewrites[slot] = left > 0 ? left : nil
    }

    func isRewriting(_ slot: Slot) -> Bool { rewrites[slot] != nil }
}
