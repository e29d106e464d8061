import RoostCore

/// One open call of ``OwnerCalls``: whom it has asked, who has answered, and whether that is enough.
///
/// Each set of owners has one bit for each position in `owners`.
@usableFromInline
struct OwnerCall: Sendable {
    /// The slot whose owners are asked; `nil` for a call to certain nodes, whatever the ring says.
    let slot: Slot?
    /// Nodes that are not asked.
    @usableFromInline let excluded: [NodeID]
    @usableFromInline private(set) var owners: Owners
    private var version: SlotVersion
    private var goal: CallGoal
    /// The node to ask first if only one is needed.
    private let preferred: NodeID?
    private let deadline: Instant
    private var retryAt: Instant
    /// When a call that wants all owners goes on with a quorum.
    private var graceEnd = Instant.distantFuture
    /// The owners that were asked and whose answer may still arrive.
    private var waiting: UInt8 = 0
    /// The owners that were asked since the last retry.
    private var tried: UInt8 = 0
    private var accepted: UInt8 = 0
    /// The owners that have refused, or are not asked.
    private var refused: UInt8 = 0

    /// What a call needs next.
    @usableFromInline
    enum Step {
        /// Send the request to these owners, if any, and wait.
        case ask(UInt8)
        case end(CallEnd)
    }

    @usableFromInline
    init(
        slot: Slot?, version: SlotVersion, owners: Owners, goal: CallGoal, excluded: [NodeID], preferred: NodeID?,
        retryAt: Instant, deadline: Instant
    ) {
        (self.slot, self.version, self.owners, self.goal) = (slot, version, owners, goal)
        (self.excluded, self.preferred, self.retryAt, self.deadline) = (excluded, preferred, retryAt, deadline)
        for node in excluded { refused |= place(of: node) }
    }

    @usableFromInline var nextDeadline: Instant { min(deadline, retryAt, graceEnd) }

    /// The same call without any answers, if the ring has changed its slot.
    @usableFromInline
    func restarted(in ring: RingTable, retryAt: Instant) -> OwnerCall? {
        guard let slot, ring.contains(slot), ring.version(of: slot) != version else { return nil }
        return restarted(at: slot, in: ring, retryAt: retryAt)
    }

    /// The same call without any answers, to the owners of a slot.
    func restarted(at slot: Slot, in ring: RingTable, retryAt: Instant) -> OwnerCall {
        OwnerCall(
            slot: slot, version: ring.version(of: slot), owners: ring.owners(of: slot), goal: goal, excluded: excluded,
            preferred: preferred, retryAt: retryAt, deadline: deadline)
    }

    // MARK: Events

    /// Returns the owners to ask first.
    @usableFromInline
    mutating func begin() -> UInt8 { ask(goal == .one ? nextPlace : missing) }

    /// Counts an answer. Returns `false` if the node is no owner, or has answered before.
    @usableFromInline
    mutating func count(_ owner: NodeID, isAccepted: Bool) -> Bool {
        let place = place(of: owner) & missing
        waiting &= ~place
        if isAccepted { accepted |= place } else { refused |= place }
        return place != 0
    }

    @usableFromInline
    mutating func failed(at owner: NodeID) { waiting &= ~place(of: owner) }

    /// Returns the owner's position if it has to be asked now.
    @usableFromInline
    mutating func reachable(_ owner: NodeID) -> UInt8 {
        // If one owner is enough and another one is being asked, this one is not needed yet.
        goal == .one && waiting != 0 ? 0 : ask(place(of: owner) & missing & ~waiting)
    }

    @usableFromInline
    mutating func retry(by time: Instant) { retryAt = min(retryAt, time) }

    @usableFromInline
    mutating func settleForQuorum() { goal = .quorum }

    /// Gives up, or asks silent owners again. If only one is needed, a slow owner gets company first.
    @usableFromInline
    mutating func timerFired(now: Instant, retryInterval: TimeSpan) -> Step {
        guard now < deadline else { return .end(.timedOut) }
        guard now >= retryAt else { return .ask(0) }
        retryAt = now + retryInterval
        guard goal == .one else { return .ask(ask(missing)) }
        let next = nextPlace
        if next == 0 { tried = 0 }
        return .ask(ask(next == 0 ? missing : next))
    }

    /// Ends the call if its goal is reached or out of reach; otherwise asks the next owner if only one is needed.
    @usableFromInline
    mutating func proceed(now: Instant) -> Step {
        switch goal {
        case .one:
            if accepted != 0 { return .end(.reached) }
            guard waiting == 0 else { break }
            guard nextPlace == 0 else { return .ask(ask(nextPlace)) }
            // The others cannot be reached now. What a quorum does not have was never stored.
            if !owners.canReachQuorum(without: refused) { return .end(.refused) }
            if slot == nil { return .end(.timedOut) }
        case .quorum:
            if owners.isQuorum(accepted) { return .end(.reached) }
            if refused != 0, !owners.canReachQuorum(without: refused) { return .end(.refused) }
        case .all(let grace):
            if !owners.canReachQuorum(without: refused) { return .end(.refused) }
            if owners.isQuorum(accepted), waiting == 0 || isOver(grace, now: now) { return .end(.reached) }
        case .answers(let grace):
            if waiting == 0, owners.isQuorum(accepted | refused) { return .end(.reached) }
            if waiting == 0, slot == nil { return .end(.timedOut) }
            if owners.isQuorum(accepted), isOver(grace, now: now) { return .end(.reached) }
        }
        return .ask(0)
    }

    // MARK: Sets of owners

    /// The owners that have not answered.
    private var missing: UInt8 { (1 << UInt8(owners.count) - 1) & ~(accepted | refused) }

    /// The next owner to ask if only one is needed: the preferred one, then in the ring's order; 0 if all were asked
    /// since the last retry.
    private var nextPlace: UInt8 {
        let left = missing & ~tried
        if let preferred, left & place(of: preferred) != 0 { return place(of: preferred) }
        return left & (~left &+ 1)
    }

    private func place(of node: NodeID) -> UInt8 { owners.firstIndex(of: node).map { 1 << UInt8($0) } ?? 0 }

    private mutating func ask(_ places: UInt8) -> UInt8 {
        waiting |= places
        tried |= places
        return places
    }

    /// The grace period begins with the first call of this method.
    private mutating func isOver(_ grace: TimeSpan, now: Instant) -> Bool {
        guard graceEnd == .distantFuture else { return graceEnd <= now }
        graceEnd = now + grace
        return false
    }
}
