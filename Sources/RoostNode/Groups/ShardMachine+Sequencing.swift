import OrderedCollections
import RoostConsensus
import RoostCore
import RoostMailbox
import RoostRing
import RoostSession

/// The first half of a sequencing round: collecting messages and changes, and assigning numbers. The page on groups
/// explains the order of the steps.
extension ShardMachine {
    // MARK: Reading

    mutating func beginRound(_ group: Address, now: Instant, into actions: inout [ShardAction]) {
        guard var sequencer = groupSequencers[group] else { return }
        sequencer.round = gateway.newToken()
        sequencer.step = .readingOrder
        sequencer.hasNewWork = false
        sequencer.deadline = now + GroupSequencer.roundDeadline
        sequencer.retryAt = .distantFuture
        sequencer.group = nil
        sequencer.hasRepublishedList = false
        sequencer.lagging = []
        sequencer.bodies = [:]
        sequencer.writers = [:]
        sequencer.fanOuts = []
        sequencer.source = 0
        groupSequencers[group] = sequencer
        gateway.read(group.part(GroupOrder.part), for: .sequencer(group, sequencer.round), now: now, into: &actions)
    }

    mutating func registerAnswered(
        _ group: Address, round: GatewayToken, _ answer: RegisterAnswer, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let sequencer = groupSequencers[group], sequencer.round == round else { return }
        guard case .value(let value) = answer else {
            // Another sequencer is ahead, or no majority answers.
            if case .refused = answer, sequencer.step == .assigning {
                return beginRound(group, now: now, into: &actions)
            }
            return giveUpRound(group, now: now)
        }
        switch sequencer.step {
        case .readingOrder:
            guard let order = GroupOrder(stored: value) else { return giveUpRound(group, now: now) }
            groupSequencers[group]?.order = order
            groupSequencers[group]?.step = .readingList
            gateway.read(group, for: .sequencer(group, round), now: now, into: &actions)
        case .readingList, .republishingList:
            // Another sequencer has published changes that this one still considers new: what it read is outdated.
            guard let list = Group(stored: value), list.publishedVersion <= sequencer.order.version else {
                return giveUpRound(group, now: now)
            }
            groupSequencers[group]?.group = list
            groupSequencers[group]?.listHash = SHA256.hash64(value)
            collect(group, now: now, into: &actions)
        case .assigning:
            guard let order = GroupOrder(stored: value) else { return giveUpRound(group, now: now) }
            // The first attempt may have succeeded, and another sequencer may have finished and published items before
            // the second. Items that have left the window are only in a newer list than the one read.
            guard order.finishCount == sequencer.order.finishCount else {
                return beginRound(group, now: now, into: &actions)
            }
            groupSequencers[group]?.order = order
            takeChunk(group, now: now, into: &actions)
        case .publishingChanges:
            close(group, now: now, into: &actions)
        case .closing:
            endRound(group, didSomething: true, now: now, into: &actions)
        case .waiting, .collecting, .fetching, .fanningOut, .finishing:
            break
        }
    }

    // MARK: Collecting

    private mutating func collect(_ group: Address, now: Instant, into actions: inout [ShardAction]) {
        groupSequencers[group]?.step = .collecting
        groupSequencers[group]?.token = gateway.newToken()
        groupSequencers[group]?.answered = 0
        groupSequencers[group]?.waiting = [:]
        if let sequencer = groupSequencers[group] {
            let windowed = sequencer.order.window.compactMap { assignment -> StreamKey? in
                guard case .message(let key, _) = assignment.item else { return nil }
                return key
            }
            groupSequencers[group]?.asked = Set(windowed + sequencer.incomplete)
        }
        retryStep(group, now: now, into: &actions)
    }

    /// Repeats the current step's requests to owners that have not answered.
    mutating func retryStep(_ group: Address, now: Instant, into actions: inout [ShardAction]) {
        guard let sequencer = groupSequencers[group], let ring else { return }
        groupSequencers[group]?.retryAt = now + GatewayMachine.retryInterval
        switch sequencer.step {
        case .collecting where ring.owners(of: ring.slot(of: group)).isQuorum(sequencer.answered):
            plan(group, isLast: true, now: now, into: &actions)
        case .collecting:
            let collect = ReplicaRequest.Collect(
                token: sequencer.token, group: group, listHash: sequencer.listHash, keys: sequencer.asked.sorted())
            ask(.collect(collect), of: group, sequencer, ring, into: &actions)
        case .finishing:
            let finish = ReplicaRequest.Finish(token: sequencer.token, group: group, streams: finished(sequencer))
            ask(.finish(finish), of: group, sequencer, ring, into: &actions)
        case .fetching:
            groupSequencers[group]?.source += 1
            fetchNext(group, now: now, into: &actions)
        case .fanningOut:
            for fanOut in sequencer.fanOuts { send(fanOut, of: group, into: &actions) }
        case .waiting, .readingOrder, .readingList, .republishingList, .assigning, .publishingChanges, .closing:
            groupSequencers[group]?.retryAt = .distantFuture
        }
    }

    private func ask(
        _ kind: ReplicaRequest.Kind, of group: Address, _ sequencer: GroupSequencer, _ ring: RingTable,
        into actions: inout [ShardAction]
    ) {
        let slot = ring.slot(of: group)
        let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: kind)
        for (place, owner) in ring.owners(of: slot).enumerated() where sequencer.answered & 1 << UInt8(place) == 0 {
            actions.append(.send(owner, .request(request)))
        }
    }

    /// Counts an owner's answer. Returns whether a majority has answered.
    mutating func count(_ peer: NodeID, for group: Address) -> Bool {
        guard let ring, let sequencer = groupSequencers[group] else { return false }
        let owners = ring.owners(of: ring.slot(of: group))
        guard let place = owners.firstIndex(of: peer) else { return false }
        groupSequencers[group]?.answered |= 1 << UInt8(place)
        return owners.isQuorum(sequencer.answered | 1 << UInt8(place))
    }

    func group(waitingFor token: GatewayToken, in step: GroupSequencer.Step) -> Address? {
        groupSequencers.first { $0.value.token == token && $0.value.step == step }?.key
    }

    mutating func collected(
        _ reported: [GatewayReply.Waiting], token: GatewayToken, by peer: NodeID, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let group = group(waitingFor: token, in: .collecting), var waiting = groupSequencers[group]?.waiting
        else {
            return
        }
        guard let ring, let place = ring.owners(of: ring.slot(of: group)).firstIndex(of: peer) else { return }
        for stream in reported {
            waiting[stream.key, default: .init(author: stream.author)].merge(stream, place: place)
        }
        groupSequencers[group]?.waiting = waiting
        if count(peer, for: group) { plan(group, isLast: false, now: now, into: &actions) }
    }

    /// Plans the next numbers after a majority has answered. A silent owner may hold the copy that completes a
    /// majority, so wait for it until the retry time. After that, the owners copy missing messages from each other for
    /// the next round.
    private mutating func plan(
        _ group: Address, isLast: Bool, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring, let sequencer = groupSequencers[group], let list = sequencer.group else { return }
        let owners = ring.owners(of: ring.slot(of: group))
        let plan = GroupPlan(
            order: sequencer.order, group: list, waiting: sequencer.waiting, asked: sequencer.asked, owners: owners)
        guard !plan.blocksChanges || isLast || sequencer.answered.nonzeroBitCount == owners.count else { return }
        groupSequencers[group]?.incomplete = Set(plan.blocking + plan.gapped).sorted()
        if plan.blocksChanges { compare(group, ring, now: now) }
        assign(plan, group, now: now, into: &actions)
    }

    /// Makes the owners of a group compare and copy their data.
    mutating func compare(_ group: Address, _ ring: RingTable, now: Instant) {
        let slot = ring.slot(of: group)
        for peer in ring.owners(of: slot).current where peer != node {
            handoff.comparisons.append(.init(slot: slot, peer: peer))
        }
        scheduleHandoffs(now: now)
    }

    /// Handles an owner with a different member list. The list is decided again, once per round, which brings it to all
    /// owners that answer.
    mutating func collectRefused(_ token: GatewayToken, now: Instant, into actions: inout [ShardAction]) {
        guard let group = group(waitingFor: token, in: .collecting), let sequencer = groupSequencers[group],
            !sequencer.hasRepublishedList
        else {
            return
        }
        groupSequencers[group]?.hasRepublishedList = true
        groupSequencers[group]?.step = .republishingList
        groupSequencers[group]?.retryAt = .distantFuture
        gateway.propose(.keep, key: group, for: .sequencer(group, sequencer.round), now: now, into: &actions)
    }

    // MARK: Assigning

    private mutating func assign(
        _ plan: GroupPlan, _ group: Address, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let sequencer = groupSequencers[group] else { return }
        // Tell owners again that missed a finished position.
        for (key, stream) in sequencer.waiting.sorted(by: { $0.key < $1.key }) where stream.isLagging {
            groupSequencers[group]?.lagging.append(.init(key: key, author: stream.author, upTo: stream.watermark))
        }
        groupSequencers[group]?.retryAt = .distantFuture
        guard !plan.items.isEmpty, sequencer.order.window.count < Limits.groupWindowMax else {
            return takeChunk(group, now: now, into: &actions)
        }
        groupSequencers[group]?.step = .assigning
        let items = Array(plan.items.prefix(Limits.groupWindowMax))
        gateway.propose(
            .order(.assign(items, generation: sequencer.order.generation)), key: group.part(GroupOrder.part),
            for: .sequencer(group, sequencer.round), now: now, into: &actions)
    }
}
