import RoostCore

/// Moves slots, a few at a time, until the table matches the members' shares.
extension EpochRecord {
    /// The final owners of every slot: ``Placement`` over the remaining members. It starts from the slots' current
    /// owners, or from the next ones if a slot is moving.
    public var target: [[NodeID]] {
        Placement.owners(members: members.staying, previous: slots.map(arrival(of:)))
    }

    private func arrival(of entry: SlotEntry) -> [NodeID] {
        (entry.next.isEmpty ? entry.owners : entry.next).map { members[Int($0)].id }
    }

    /// The number of replicas that still have to be added or removed, including those that are moving now.
    public var movesLeft: Int {
        zip(slots, target).reduce(0) { sum, pair in
            let (entry, goal) = pair
            let way = entry.next.isEmpty ? 0 : 1
            return sum + way + EpochRecord.steps(from: arrival(of: entry), to: goal)
        }
    }

    private static func steps(from owners: [NodeID], to goal: [NodeID]) -> Int {
        max(goal.count { !owners.contains($0) }, owners.count { !goal.contains($0) })
    }

    /// Whether no slot moves and no member joins or leaves. This is true for nearly all records, and cheap to check.
    public var isAtRest: Bool {
        handoff.planned == 0 && members.allSatisfy { $0.standing == .member } && slots.allSatisfy { $0.next.isEmpty }
    }

    /// The next record of the handoff. Slots that have arrived change owners, and others start to move while fewer
    /// than ``HandoffSettings/slotsMax(of:)`` are moving.
    /// - Parameters:
    ///   - target: ``target``, if it is already computed.
    ///   - hasMerged: whether a next owner has reported that it has all of a slot's data, at the slot's current
    ///     version.
    ///   - canReceive: whether a node is healthy enough to receive more slots. It is only a hint: it delays a move, but
    ///     decides nothing.
    /// - Returns: the record to decide on; `nil` when there is nothing to do, or nothing yet.
    public func advanced(
        toward target: [[NodeID]]? = nil, hasMerged: (Slot, NodeID) -> Bool,
        canReceive: (NodeID) -> Bool = { _ in true }
    ) -> EpochRecord? {
        guard !isAtRest else { return nil }
        let target = target ?? self.target
        var draft = RecordDraft(self)
        var isChanged = false
        for slot in draft.slots.indices where isArrived(draft.slots[slot], slot: Slot(slot), hasMerged) {
            draft.slots[slot].owners = draft.slots[slot].next
            draft.slots[slot].next = []
            draft.slots[slot].version = draft.slots[slot].version.next
            isChanged = true
        }
        if !handoff.isPaused, EpochRecord.begin(&draft, target, at: number, canReceive) { isChanged = true }
        if draft.dropIdle() { isChanged = true }
        if zip(draft.slots, target).allSatisfy({ $0.next.isEmpty && EpochRecord.steps(from: $0.owners, to: $1) == 0 }),
            draft.comeToRest()
        {
            isChanged = true
        }
        guard isChanged, case let record = draft.record, record.isCountable else { return nil }
        return record
    }

    /// A slot changes owners when the new node and a majority of the next owners have all of its data. A remaining
    /// owner that is down does not block this: every `sent` message is on a majority of the owners that have
    /// everything.
    private func isArrived(_ entry: RecordDraft.Entry, slot: Slot, _ hasMerged: (Slot, NodeID) -> Bool) -> Bool {
        guard !entry.next.isEmpty else { return false }
        let merged = entry.next.filter { hasMerged(slot, $0) }
        return merged.count * 2 > entry.next.count
            && entry.next.allSatisfy { entry.owners.contains($0) || merged.contains($0) }
    }

    /// Starts to move slots. Each epoch begins at another slot, so that the moves spread over all senders and
    /// receivers.
    private static func begin(
        _ draft: inout RecordDraft, _ target: [[NodeID]], at number: Epoch, _ canReceive: (NodeID) -> Bool
    ) -> Bool {
        var room = HandoffSettings.slotsMax(of: draft.previous.slotCount) - draft.slots.count { !$0.next.isEmpty }
        var isChanged = false
        let start = Int(number.rawValue &* 389 % UInt64(draft.slots.count))
        var order: [Int] = Array(start..<draft.slots.count) + Array(0..<start)
        if draft.previous.members.count(where: { $0.standing != .joining }) == 1 {
            // A slot with two owners stops if either fails. So it gets its third before others get their second.
            let counts: [Int] = draft.slots.map(\.owners.count)
            order = order.filter { counts[$0] == 2 } + order.filter { counts[$0] != 2 }
        }
        let members: [NodeID: Member] = Dictionary(uniqueKeysWithValues: draft.members.map { ($0.id, $0) })
        // A leaving owner may be dead, so its slots lack a copy.
        let isUrgent: [Bool] = draft.slots.map { $0.owners.contains { members[$0]?.standing == .leaving } }
        order = order.filter { isUrgent[$0] } + order.filter { !isUrgent[$0] }
        for slot in order where room > 0 {
            guard draft.slots[slot].next.isEmpty,
                let next = EpochRecord.step(from: draft.slots[slot].owners, to: target[slot], members, canReceive)
            else { continue }
            draft.slots[slot].next = next
            draft.slots[slot].version = draft.slots[slot].version.next
            room -= 1
            isChanged = true
        }
        return isChanged
    }

    /// The owners after one member is added, removed or replaced; `nil` when no such step is possible now.
    private static func step(
        from owners: [NodeID], to goal: [NodeID], _ members: [NodeID: Member], _ canReceive: (NodeID) -> Bool
    ) -> [NodeID]? {
        let coming = goal.filter { !owners.contains($0) }
        let going = owners.filter { !goal.contains($0) }
        guard !coming.isEmpty else { return going.first.map { gone in owners.filter { $0 != gone } } }
        let ready: [NodeID] = coming.filter(canReceive)
        if owners.count < goal.count { return ready.first.map { owners + [$0] } }
        let steps: [[NodeID]] = going.flatMap { gone in ready.map { come in owners.map { $0 == gone ? come : $0 } } }
        /// First the step that keeps the most zones, then one that replaces a leaving owner.
        func rank(_ next: [NodeID]) -> (Int, Int) {
            (-Set(next.map { members[$0]?.zone }).count, next.count { members[$0]?.standing == .leaving })
        }
        return steps.min { rank($0) < rank($1) }
    }
}
