import OrderedCollections
import RoostCore
import RoostMessages
import RoostRing
import RoostServerCore

/// Decides which groups a shard works on, and when. The work itself is a series of rounds, see ``GroupRound``.
///
/// Correctness does not depend on timing, nor on a single active node. Any number of owners may work on the same group:
/// the register with the sequence decides, and all other steps may be repeated.
struct GroupSequencer: Sendable {
    /// How often overdue steps are checked.
    private static let tickInterval = TimeSpan.milliseconds(100)
    /// How long the next owner in line waits before it checks whether a group makes progress.
    private static let takeoverDelay = TimeSpan.milliseconds(1500)
    /// The longest pause between unsuccessful rounds.
    private static let pauseMax = TimeSpan.seconds(30)
    /// The number of members in all snapshots together, about 10 MB.
    private static let snapshotMembersMax = 100_000

    /// A group with something to sequence or to close.
    private struct Work: Sendable {
        /// The round in progress.
        var round: GatewayToken?
        /// When to check the group next, while it has no round.
        var checkAt = Instant.distantFuture
        /// Whether the owners may have messages or changes that no round has asked for.
        var hasNewWork = false
        /// The pause after the next unsuccessful round.
        var pause = GroupSequencer.tickInterval
        /// The generation of the sequence at the last check.
        var generationSeen: UInt64 = 0
        var progress = GroupRound.Progress()
    }

    private let node: NodeID
    private var ring: RingTable?
    private var groups: OrderedDictionary<Address, Work> = [:]
    private var restored = RestoredGroups()
    private var rounds = DenseTable<GatewayToken, GroupRound>()
    /// The actions of rounds that ``advance(_:_:replica:handoff:now:into:)`` has yet to carry out.
    private var pending: [(round: GatewayToken, action: GroupRound.Action)] = []
    private var snapshots: [Address: GroupRound.Snapshot] = [:]
    private var snapshotMembers = 0
    private var lastRound: GatewayToken
    /// When to call ``advance(_:_:replica:handoff:now:into:)`` even without an event.
    private(set) var nextDeadline = Instant.distantFuture

    /// Makes a sequencer whose tokens belong to the same shard and the same start as `token`.
    init(node: NodeID, token: GatewayToken) {
        self.node = node
        lastRound = token.nextRound
    }

    // MARK: Events

    /// Handles an owner's answer to a round's request.
    mutating func replied(_ reply: GatewayReply, from peer: NodeID, now: Instant) {
        step(reply.token.round) { round, output in round.replied(reply, from: peer, now: now, into: &output) }
    }

    /// Handles an owner's `elsewhere`. Returns whether the member's home is needed.
    mutating func refused(_ member: Address, token: GatewayToken) -> Bool {
        guard let index = rounds.index(forKey: token.round) else { return false }
        return rounds.values[index].refused(member, token: token)
    }

    mutating func found(_ home: FoundHome) {
        step(home.token.round) { round, output in round.found(home.whole, exists: home.exists, into: &output) }
    }

    /// For each group that waits for a region, the members there.
    var passedOver: [Set<Address>] { groups.values.map(\.progress.passedOver).filter { !$0.isEmpty } }

    /// Restarts the work on slots whose owners have changed.
    mutating func adopt(_ ring: RingTable, now: Instant) {
        let old = self.ring
        self.ring = ring
        func hasChanged(_ group: Address) -> Bool {
            let slot = ring.slot(of: group)
            return old?.version(of: slot) != ring.version(of: slot)
        }
        for group in snapshots.keys.filter(hasChanged) { _ = takeSnapshot(of: group) }
        for (group, work) in groups where hasChanged(group) {
            if let round = work.round { rounds.removeValue(forKey: round) }
            let checkAt = work.round == nil ? work.checkAt : now
            groups[group] = Work(checkAt: checkAt, hasNewWork: work.hasNewWork, generationSeen: work.generationSeen)
        }
        for index in rounds.values.indices { rounds.values[index].adopt(ring, now: now) }
    }

    /// Starts rounds for new work, continues those with an answer, and handles what is overdue. Call it after each
    /// event that may concern a group.
    mutating func advance(
        _ registers: inout RegisterOperations, _ view: inout GatewayView, replica: inout ReplicaMachine,
        handoff: inout SlotHandoff, now: Instant, into actions: inout [ShardAction]
    ) {
        let isDue = now >= nextDeadline || !pending.isEmpty
        guard isDue || replica.hasUnsequencedGroups || registers.hasSequencerAnswers, let ring else { return }
        if now >= nextDeadline { tick(&registers, &view, replica: &replica, now: now) }
        for group in replica.takeUnsequencedGroups() {
            let rank = view.rank(for: group)
            if groups[group] == nil, replica.awaitsOnlyRestoration(group) {
                restored.add(group, isOwn: rank == 0)
            } else {
                start(group, rank: rank, replica: &replica, now: now)
            }
        }
        while true {
            for (token, answer) in registers.takeSequencerAnswers() {
                step(token) { round, output in round.registerAnswered(answer, now: now, into: &output) }
            }
            guard !pending.isEmpty else { break }
            for (token, action) in exchange(&pending, with: []) {
                guard let index = rounds.index(forKey: token) else { continue }
                switch action {
                case .send(let peer, let message):
                    actions.append(.send(peer, message))
                case .read(let key):
                    registers.operate(nil, key: key, for: .sequencer(token), &view, now: now, into: &actions)
                case .propose(let change, let key):
                    registers.operate(change, key: key, for: .sequencer(token), &view, now: now, into: &actions)
                case .route:
                    let before: Set<Address> = rounds.values[index].progress.passedOver
                    step(token) { round, output in
                        round.route(by: { registers.reachableSlot(of: $0, in: ring, view) }, now: now, into: &output)
                    }
                    for member in rounds.values[index].progress.passedOver.subtracting(before).sorted() {
                        let slot: Slot = view.slot(of: member, in: ring)
                        registers.doubt(member, at: slot, for: token, &view, now: now, into: &actions)
                    }
                case .ended(let end):
                    let group = rounds.values[index].group
                    guard ended(token, end, replica: &replica, now: now) else { continue }
                    handoff.compare(ring.slot(of: group), now: now)
                }
            }
        }
        if nextDeadline == .distantFuture, !groups.isEmpty || !restored.isEmpty {
            nextDeadline = now + GroupSequencer.tickInterval
        }
    }

    // MARK: When rounds begin

    private mutating func start(_ group: Address, rank: Int?, replica: inout ReplicaMachine, now: Instant) {
        guard let rank else { return forget(group) }
        if groups[group] == nil {
            guard replica.mayHaveWork(group) else { return }
            groups[group] = Work()
            if rank > 0 { waitForOthers(in: group, rank: rank, generation: replica.generation(of: group), now: now) }
        }
        groups[group]?.hasNewWork = true
        if rank == 0, groups[group]?.round == nil { beginRound(group, closes: false, now: now) }
    }

    private mutating func waitForOthers(in group: Address, rank: Int, generation: UInt64, now: Instant) {
        groups[group]?.generationSeen = generation
        groups[group]?.checkAt = now + GroupSequencer.takeoverDelay * UInt64(rank)
    }

    private mutating func tick(
        _ registers: inout RegisterOperations, _ view: inout GatewayView, replica: inout ReplicaMachine, now: Instant
    ) {
        nextDeadline = .distantFuture
        for token in rounds.keys { step(token) { round, output in round.timerFired(now: now, into: &output) } }
        for (group, work) in groups.elements.filter({ $0.value.round == nil && now >= $0.value.checkAt }) {
            let (isPending, generation) = (replica.hasPendingWork(group), replica.generation(of: group))
            guard let rank = view.rank(for: group), isPending || work.hasNewWork || work.progress.isOpen,
                !replica.isFenced(group)
            else {
                forget(group)
                continue
            }
            if work.progress.holdsWindow, keepsHolding(group, registers, view, now: now), !work.hasNewWork { continue }
            if !work.progress.passedOver.isEmpty, !work.hasNewWork, !work.progress.isOpen,
                generation == work.generationSeen, replica.hasOnlyBacklog(group)
            {
                waitForRegions(group, rank: rank, registers, view, now: now)
                continue
            }
            if rank == 0 || generation == work.generationSeen {
                beginRound(group, closes: true, now: now)
            } else if isPending {
                // Another owner is making progress.
                waitForOthers(in: group, rank: rank, generation: generation, now: now)
            } else {
                forget(group)
            }
        }
        let turns: [Address] = restored.takeTurns(besideRounds: rounds.count) { replica.mayHaveWork($0) }
        for group in turns {
            start(group, rank: view.rank(for: group), replica: &replica, now: now)
        }
    }

    /// Whether a held window must wait longer. Otherwise all of it is delivered again, to members or to the backlog.
    private mutating func keepsHolding(
        _ group: Address, _ registers: RegisterOperations, _ view: GatewayView, now: Instant
    ) -> Bool {
        guard let ring, let progress = groups[group]?.progress else { return false }
        guard ring.clusterVersion < EpochRecord.backlogVersion,
            progress.passedOver.allSatisfy({ registers.reachableSlot(of: $0, in: ring, view) == nil })
        else {
            groups[group]?.progress = GroupRound.Progress(incomplete: progress.incomplete)
            return false
        }
        groups[group]?.checkAt = now + GroupSequencer.takeoverDelay
        groups[group]?.progress.closeAt = now + GroupSequencer.takeoverDelay
        return true
    }

    /// Lets a backlog rest until one of its members is within reach. Then the first owner begins before the others.
    private mutating func waitForRegions(
        _ group: Address, rank: Int, _ registers: RegisterOperations, _ view: GatewayView, now: Instant
    ) {
        guard let ring, let members = groups[group]?.progress.passedOver else { return }
        let isBack: Bool = members.contains { registers.reachableSlot(of: $0, in: ring, view) != nil }
        groups[group]?.hasNewWork = isBack
        groups[group]?.checkAt = now + GroupSequencer.takeoverDelay * UInt64(isBack ? 2 * rank : 1)
    }

    private mutating func beginRound(_ group: Address, closes: Bool, now: Instant) {
        guard let ring, let work = groups[group] else { return }
        lastRound = lastRound.nextRound
        groups[group]?.round = lastRound
        groups[group]?.hasNewWork = false
        rounds[lastRound] = GroupRound(
            group: group, token: lastRound, node: node, ring: ring, progress: work.progress, closes: closes, now: now)
        let snapshot = takeSnapshot(of: group)
        step(lastRound) { round, output in
            round.begin(from: snapshot, hasNewWork: work.hasNewWork, now: now, into: &output)
        }
    }

    /// Decides what follows a round. Returns whether the group's owners should compare their copies.
    private mutating func ended(
        _ token: GatewayToken, _ end: GroupRound.End, replica: inout ReplicaMachine, now: Instant
    ) -> Bool {
        guard let round = rounds.removeValue(forKey: token), var work = groups[round.group] else { return false }
        let group = round.group
        (work.round, work.progress) = (nil, round.progress)
        work.generationSeen = replica.generation(of: group)
        if end == .advanced { work.pause = GroupSequencer.tickInterval }
        if end == .failed { work.pause = max(work.pause, GroupSequencer.takeoverDelay) }
        groups[group] = work
        if end == .advanced || end == .idle { keep(round.snapshot, of: group) }
        if end == .outdated || end != .failed && work.hasNewWork || end == .advanced && round.hasMore {
            beginRound(group, closes: false, now: now)
            return round.isStuck
        }
        if end != .failed, !round.hasMore, !round.isBlocked {
            if work.progress.isOpen {
                groups[group]?.checkAt = work.progress.closeAt
                return false
            }
            if !work.progress.passedOver.isEmpty, replica.hasOnlyBacklog(group) {
                groups[group]?.checkAt = now + GroupSequencer.takeoverDelay
                return false
            }
            if !replica.hasPendingWork(group) {
                forget(group)
                return false
            }
        }
        // The first pause is short, because a message may just be on its way to the other owners. After that, this node
        // may have missed something.
        let isDoubtful = work.pause > GroupSequencer.tickInterval
        if isDoubtful { _ = takeSnapshot(of: group) }
        groups[group]?.hasNewWork = work.hasNewWork || round.isBlocked || !work.progress.passedOver.isEmpty
        groups[group]?.checkAt = min(now + work.pause, end == .failed ? .distantFuture : work.progress.closeAt)
        groups[group]?.pause = min(work.pause * 2, GroupSequencer.pauseMax)
        return end != .failed && isDoubtful || round.isStuck
    }

    private mutating func forget(_ group: Address) {
        guard let index = groups.index(forKey: group) else { return }
        groups.swapAt(index, groups.count - 1)
        if let round = groups.removeLast().value.round { rounds.removeValue(forKey: round) }
    }

    private mutating func step(_ token: GatewayToken, _ event: (inout GroupRound, inout [GroupRound.Action]) -> Void) {
        guard let index = rounds.index(forKey: token) else { return }
        var output: [GroupRound.Action] = []
        event(&rounds.values[index], &output)
        for action in output { pending.append((token, action)) }
    }

    // MARK: Snapshots

    /// A missing snapshot only costs two reads, so a full table simply starts again.
    private mutating func keep(_ snapshot: GroupRound.Snapshot?, of group: Address) {
        guard let snapshot else { return }
        if snapshotMembers >= GroupSequencer.snapshotMembersMax { (snapshots, snapshotMembers) = ([:], 0) }
        snapshots[group] = snapshot
        snapshotMembers += snapshot.list.members.count + 1
    }

    private mutating func takeSnapshot(of group: Address) -> GroupRound.Snapshot? {
        guard let snapshot = snapshots.removeValue(forKey: group) else { return nil }
        snapshotMembers -= snapshot.list.members.count + 1
        return snapshot
    }
}
