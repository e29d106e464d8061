import OrderedCollections
import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing

/// One round of a group's sequencer, from reading the current state to removing finished numbers from the sequence. The
/// page on groups explains the order of the steps.
///
/// A round fails if an owner is unreachable or another sequencer is ahead. The next one then starts from the beginning,
/// because every step may safely be repeated.
struct GroupRound: Sendable {
    /// An instruction to the sequencer.
    enum Action: Sendable {
        /// Send a request to an owner.
        case send(NodeID, PeerMessage)
        /// Read a register and answer with `registerAnswered`.
        case read(Address)
        /// Change a register and answer with `registerAnswered`.
        case propose(StoredChange, at: Address)
        /// Answer with `route`.
        case route
        /// The round is over.
        case ended(End)
    }

    /// How a round ends.
    enum End: Sendable {
        /// It has delivered or closed numbers.
        case advanced
        /// It found nothing to do.
        case idle
        /// The sequence or the member list has changed since it was read. The next round can begin at once.
        case outdated
        /// No majority answered in time, or another sequencer is active.
        case failed
    }

    /// The decided sequence and member list at the end of a round. They spare the next round its two reads.
    struct Snapshot: Sendable {
        var order: GroupOrder
        let list: Group
        /// The hash of the encoded list.
        let listHash: UInt64
    }

    /// What one round leaves to the next.
    struct Progress: Sendable {
        /// Streams with a gap, or with messages that too few owners hold. They may be finished already.
        var incomplete: [StreamKey] = []
        /// The numbers up to this one are in all mailboxes or in the backlog, but may still be in the window.
        var storedUpTo: StreamNumber = 0
        /// The positions of the senders' streams at that number.
        var positions: OrderedDictionary<StreamKey, ReplicaRequest.Finish.Stream> = [:]
        /// When these numbers must leave the window.
        var closeAt = Instant.distantFuture
        /// Members in regions that are cut off. Their numbers go to the backlog.
        var passedOver: Set<Address> = []
        /// Whether their numbers stay in the window instead, because the cluster's version allows no backlog.
        var holdsWindow: Bool = false
        /// How many rounds in a row have delivered the backlog instead of the window.
        var catchUps: Int = 0

        /// Whether numbers wait to leave the window.
        var isOpen: Bool { storedUpTo > 0 }
    }

    /// The steps in their order. Each one can lead to a later one.
    enum Step: Sendable {
        case readingOrder
        case readingList
        /// The sequence is from before a rewind. The round ends after its ``GroupRewind``.
        case rewinding
        /// Asking the group's owners for waiting messages.
        case collecting
        /// Some owners have an older member list: deciding it again, so that they learn of it. Leads to `collecting`.
        case republishingList
        case assigning
        case readingBacklog
        /// Reading message bodies from an owner.
        case fetching
        /// Sending messages to the members' mailboxes.
        case fanningOut
        /// Giving the group's owners the bodies that some members have missed.
        case storingBacklog
        /// Noting who lacks which numbers. A round that has delivered the backlog ends here.
        case changingBacklog
        /// Telling the group's owners what is finished.
        case finishing
        /// Noting in the member list which changes all members have received.
        case publishingChanges
        /// Removing finished numbers from the sequence.
        case closing
        case over
    }

    /// How long a round may take.
    static let timeout = TimeSpan.seconds(20)

    let group: Address
    let node: NodeID
    let slot: Slot
    private(set) var ring: RingTable
    private let deadline: Instant
    var progress: Progress
    private(set) var step = Step.readingOrder
    /// The latest token. It identifies the requests of the current step.
    private(set) var token: GatewayToken
    /// When to ask silent owners again.
    var retryAt = Instant.distantFuture
    /// Owners that have answered in this step, one bit each.
    private var answered: UInt8 = 0
    private var orderRead = GroupOrder()
    private var rewind: GroupRewind?
    /// The sequence and the list; `nil` until both are known, and once the list is changed.
    var snapshot: Snapshot?
    /// Whether the snapshot is from an earlier round.
    private var isInherited = false
    private var hasRepublishedList = false
    var waiting: [StreamKey: GroupPlan.Waiting] = [:]
    /// Streams that owners must report even without waiting messages.
    private var asked: Set<StreamKey> = []
    /// Whether too few owners have reported some stream's next message.
    private(set) var isBlocked = false
    /// Whether the round before could not complete that stream either.
    private(set) var isStuck = false
    var delivery = Delivery()

    /// Makes a round. `closes` says that its numbers must leave the window at once.
    init(
        group: Address, token: GatewayToken, node: NodeID, ring: RingTable, progress: Progress, closes: Bool,
        now: Instant
    ) {
        (self.group, self.token, self.node, self.ring, self.progress) = (group, token, node, ring, progress)
        slot = ring.slot(of: group)
        deadline = now + GroupRound.timeout
        delivery.closes = closes
    }

    // MARK: Events

    /// Takes the first step that the snapshot leaves to do.
    mutating func begin(from snapshot: Snapshot?, hasNewWork: Bool, now: Instant, into actions: inout [Action]) {
        guard let snapshot else { return actions.append(.read(group.part(.order))) }
        (self.snapshot, isInherited) = (snapshot, true)
        if progress.isOpen, delivery.closes, !hasNewWork, !progress.holdsWindow {
            return finish(now: now, into: &actions)
        }
        collect(now: now, into: &actions)
    }

    /// Handles the answer to the latest `read` or `propose`.
    mutating func registerAnswered(_ answer: RegisterAnswer, now: Instant, into actions: inout [Action]) {
        guard case .value(let value) = answer else {
            let canBeRefused: Bool = step == .assigning || step == .changingBacklog
            return end(canBeRefused && answer != .unavailable ? .outdated : .failed, into: &actions)
        }
        switch step {
        case .readingOrder:
            guard let order = GroupOrder(stored: value) else { return end(.failed, into: &actions) }
            orderRead = order
            if let lost = ring.rewind, lost.outdates(order) { rewind = GroupRewind(of: group, after: lost) }
            enter(rewind == nil ? .readingList : .rewinding)
            actions.append(.read(group))
        case .rewinding:
            switch rewind?.answered(value) {
            case .read(let key): actions.append(.read(key))
            case .propose(let change, let key): actions.append(.propose(change, at: key))
            case .done: end(.outdated, into: &actions)
            case .failed, nil: end(.failed, into: &actions)
            }
        case .readingList, .republishingList:
            // Another sequencer has published changes that this one still considers new.
            guard let list = Group(stored: value), list.publishedVersion <= orderRead.version else {
                return end(.failed, into: &actions)
            }
            snapshot = Snapshot(order: orderRead, list: list, listHash: SHA256.hash64(value))
            collect(now: now, into: &actions)
        case .assigning:
            guard let order = GroupOrder(stored: value) else { return end(.failed, into: &actions) }
            // The first attempt may have succeeded, and another sequencer may have finished and published items before
            // the second. Items that have left the window are only in a newer list than the one read.
            guard order.finishCount == snapshot?.order.finishCount else { return end(.outdated, into: &actions) }
            // The owners' answers are older than what another sequencer has numbered since, and may name another body.
            let known: StreamNumber = snapshot?.order.window.last?.number ?? 0
            delivery.unchecked = order.window.first { $0.number > known && !isReady($0.item) }?.number
            snapshot?.order = order
            takeChunk(now: now, into: &actions)
        case .readingBacklog:
            delivery.backlog = BacklogDraft(stored: value)
            if delivery.backlog == nil { end(.failed, into: &actions) } else { actions.append(.route) }
        case .changingBacklog:
            if isCatchingUp { end(.advanced, into: &actions) } else { chunkStored(now: now, into: &actions) }
        case .publishingChanges:
            close(into: &actions)
        case .closing:
            closed(GroupOrder(stored: value), into: &actions)
        case .collecting, .fetching, .fanningOut, .storingBacklog, .finishing, .over:
            break
        }
    }

    /// Handles an owner's answer.
    mutating func replied(_ reply: GatewayReply, from peer: NodeID, now: Instant, into actions: inout [Action]) {
        guard reply.token == token || step == .fanningOut else { return }
        switch (step, reply.kind) {
        case (.collecting, .collected(let reported)):
            guard let place = ring.owners(of: slot).firstIndex(of: peer) else { return }
            var next: (device: DeviceID, turn: Int) = (0, 0)
            for stream in reported {
                let turn: Int = next.device == stream.key.device ? next.turn : 0
                waiting[stream.key, default: .init(author: stream.author)].merge(stream, place: place, turn: turn)
                if !stream.numbers.isEmpty { next = (stream.key.device, turn + 1) }
            }
            // The message that started the round may not have reached the other owners yet.
            if count(peer), hasOwnAnswer { plan(isLast: false, now: now, into: &actions) }
        case (.collecting, .behind) where isInherited:
            end(.outdated, into: &actions)
        case (.collecting, .behind) where !hasRepublishedList:
            // Deciding the list again brings it to all owners that answer.
            hasRepublishedList = true
            enter(.republishingList)
            actions.append(.propose(.keep, at: group))
        case (.fetching, .fetched(let answer)):
            fetched(answer, by: peer, now: now, into: &actions)
        case (.storingBacklog, .replicated), (.storingBacklog, .replicatedNewStream):
            if count(peer) { batchStored(now: now, into: &actions) }
        case (.fanningOut, .fanOutStored(let slots)):
            guard let index = delivery.fanOuts.firstIndex(where: { $0.token == reply.token }) else { return }
            delivery.fanOuts[index].kept(slots, by: peer)
            continueWhenStored(now: now, into: &actions)
        case (.fanningOut, .stale(let epoch)) where epoch < ring.epoch:
            retryAt = now + GatewayMachine.staleRetryInterval
        case (.finishing, .finished):
            if count(peer) { publishChanges(into: &actions) }
        default:
            break
        }
    }

    /// Repeats the current step's requests to owners that have not answered, or gives up.
    mutating func timerFired(now: Instant, into actions: inout [Action]) {
        guard now < deadline else { return end(.failed, into: &actions) }
        guard now >= retryAt else { return }
        retryAt = now + GatewayMachine.retryInterval
        switch step {
        case .collecting where ring.owners(of: slot).isQuorum(answered):
            plan(isLast: true, now: now, into: &actions)
        case .collecting, .storingBacklog, .finishing:
            askOwners(now: now, into: &actions)
        case .fetching:
            delivery.source += 1
            fetchNext(now: now, into: &actions)
        case .fanningOut:
            sendFanOuts(into: &actions)
        case .readingOrder, .readingList, .rewinding, .republishingList, .assigning, .publishingChanges, .closing,
            .readingBacklog, .changingBacklog, .over:
            break
        }
    }

    /// Uses a ring in which the group's own slot is unchanged.
    mutating func adopt(_ ring: RingTable, now: Instant) {
        self.ring = ring
        for index in delivery.fanOuts.indices {
            let token = newToken()
            delivery.fanOuts[index].adopt(ring, token: token)
            retryAt = now
        }
    }

    // MARK: Steps

    mutating func enter(_ step: Step) {
        (self.step, answered, retryAt) = (step, 0, .distantFuture)
        token = token.nextInRound
    }

    mutating func end(_ end: End, into actions: inout [Action]) {
        guard step != .over else { return }
        enter(.over)
        actions.append(.ended(end))
    }

    mutating func newToken() -> GatewayToken {
        token = token.nextInRound
        return token
    }

    /// Sends the request of the current step to the owners that have not answered.
    mutating func askOwners(now: Instant, into actions: inout [Action]) {
        guard let snapshot else { return }
        retryAt = now + GatewayMachine.retryInterval
        let kind: ReplicaRequest.Kind =
            if step == .collecting {
                .collect(.init(token: token, group: group, listHash: snapshot.listHash, keys: asked.sorted()))
            } else if step == .storingBacklog, let backlog = delivery.backlog {
                .replicate(backlog.batch(of: group, token: token))
            } else {
                .finish(.init(token: token, group: group, streams: delivery.finished))
            }
        let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: kind)
        for (place, owner) in ring.owners(of: slot).enumerated() where answered & 1 << UInt8(place) == 0 {
            actions.append(.send(owner, .request(request)))
        }
    }

    /// Counts an owner's answer. Returns whether a majority has answered.
    private mutating func count(_ peer: NodeID) -> Bool {
        let owners = ring.owners(of: slot)
        guard let place = owners.firstIndex(of: peer) else { return false }
        answered |= 1 << UInt8(place)
        return owners.isQuorum(answered)
    }

    private func isReady(_ item: GroupOrder.Item) -> Bool {
        guard case .message(let key, let number) = item else { return true }
        guard let stream = waiting[key], let held = stream.held.first(where: { $0.number == number }) else {
            return false
        }
        return stream.isReady(held, among: ring.owners(of: slot))
    }

    private var hasOwnAnswer: Bool {
        ring.owners(of: slot).firstIndex(of: node).map { answered & 1 << UInt8($0) != 0 } ?? false
    }

    private mutating func collect(now: Instant, into actions: inout [Action]) {
        enter(.collecting)
        waiting = [:]
        asked = Set(progress.incomplete)
        for assignment in snapshot?.order.window ?? [] {
            if case .message(let key, _) = assignment.item { asked.insert(key) }
        }
        askOwners(now: now, into: &actions)
    }

    /// Plans the next numbers after a majority has answered. A silent owner may hold the copy that completes a
    /// majority, so wait for it until the retry time.
    private mutating func plan(isLast: Bool, now: Instant, into actions: inout [Action]) {
        guard let snapshot else { return }
        let (order, owners) = (snapshot.order, ring.owners(of: slot))
        let plan = GroupPlan(order: order, group: snapshot.list, waiting: waiting, asked: asked, owners: owners)
        isBlocked = plan.blocksChanges
        isStuck = plan.blocking.contains(where: progress.incomplete.contains)
        // A message that has only just arrived at one owner does not hold up the others.
        let canGoOn = !isBlocked || !isStuck && !plan.items.isEmpty && order.version == snapshot.list.version
        let isDisputed: Bool = waiting.values.contains { $0.rivals.values.contains { $0.winner(among: owners) == nil } }
        guard canGoOn && !isDisputed || isLast || answered.nonzeroBitCount == owners.count else { return }
        progress.incomplete = Set(plan.blocking + plan.gapped).sorted()
        // Tell owners again that missed a finished position.
        delivery.lagging = waiting.filter(\.value.isLagging).sorted { $0.key < $1.key }.map { key, stream in
            .init(key: key, author: stream.author, upTo: stream.watermark)
        }
        guard !plan.items.isEmpty, order.window.count < Limits.groupWindowMax else {
            return takeChunk(now: now, into: &actions)
        }
        enter(.assigning)
        let assign = GroupOrderChange.assign(
            Array(plan.items.prefix(Limits.groupWindowMax)), generation: order.generation)
        actions.append(.propose(.order(assign), at: group.part(.order)))
    }
}
