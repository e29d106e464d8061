import RoostConsensus
import RoostCore
import RoostMessages
import RoostRegions
import RoostRegisters
import RoostRing
import RoostServerCore

/// The reads and rounds of registers on one shard, and the searches for homes, which are reads in all regions.
///
/// A gateway takes every address for one of its own region, until an owner says `elsewhere`. Then it searches, and the
/// refused operations begin again at the home, as they do after a change of owners.
///
/// The machine never calls its user. After an event, take its outcomes with ``next(_:now:into:)`` until there is none.
/// The user may start operations in between. With a ring, a read at the home has no outcome in the step that starts it.
package struct RegisterOperations: Sendable {
    /// A read that usually takes one round trip.
    private struct Read: Sendable {
        /// The register, and the region to ask wherever its home is.
        let key: RoundQueue.Key
        let slot: Slot
        let caller: RegisterCaller
        var reader: RegisterReader
        /// When to stop waiting for silent owners.
        let waitUntil: Instant
        let deadline: Instant
        /// Whether an owner in that region has a fence.
        var isRefused: Bool = false
    }

    /// A change, or reads that found an undecided value.
    private struct Round: Sendable {
        let key: RoundQueue.Key
        var slot: Slot
        /// Whether the slot's region may become the first home of the address.
        var creates: Bool
        let turn: RoundQueue.Turn
        var proposer: Proposer
    }

    /// Who needs a home.
    private enum Waiter: Hashable, Sendable {
        /// An operation, a session, the receipts, a sequencer's round or the presence hub.
        case refused(GatewayToken, by: ClusterID)
        case typing(from: Address, group: Address?, isRecording: Bool, since: Instant)
        /// The shell, which gets the answer with this token.
        case shell(UInt64)
    }

    /// Work that waits until the gateway has handled the outcomes before it.
    private enum Step: Sendable {
        case tell(RegisterOutcome)
        case answer(RegisterCaller, RegisterAnswer)
        case nextRound(RoundQueue.Key)
        case restartRead(GatewayToken)
        indirect case restartRounds(since: RingTable)
        case restartRound(GatewayToken)
        case tickReads, tickRounds, tickSearches
        case tickRead(GatewayToken), tickRound(GatewayToken), tickWaiting(GatewayToken, Address)
        case searched(Searches.Action)
        case found(Address, at: ClusterID, for: Waiter)
        case nowhere(Address, lastHome: ClusterID?, for: GatewayToken)
        case decideAgain(Address, in: ClusterID)
    }

    private typealias Proposer = RegisterProposer<StoredChange>
    private typealias Searches = HomeSearches<Waiter>

    /// The token of the presence hub.
    private let hub: GatewayToken
    private var random: SeededRandom
    // Thousands can be open, and the oldest ends first. An ordered dictionary would move all others each time.
    private var reads: DenseTable<GatewayToken, Read> = DenseTable()
    private var rounds: DenseTable<GatewayToken, Round> = DenseTable()
    private var queue = RoundQueue()
    private var recentRounds = RecentRounds()
    private var searches = Searches(searchesMax: 8192)
    /// The calls and reads that wait for a search.
    private var waiting: [GatewayToken: Address] = [:]
    /// When the shell's open questions for homes end.
    private var shellDeadlines: [UInt64: Instant] = [:]
    /// Whether searches or such questions may be open. It spares the message path the two questions.
    private var isSearching: Bool = false
    /// The steps that the latest event or step has caused, in order. They come before `laterSteps`.
    private var steps: [Step] = []
    /// The other steps, the next one last.
    private var laterSteps: [Step] = []
    // Answers that other parts of the shard fetch.
    private var sequencerAnswers: [(round: GatewayToken, answer: RegisterAnswer)] = []
    private var moveAnswers: [(user: Address, answer: RegisterAnswer)] = []
    private var decidedAccounts: [Address] = []
    private var foundHomes: [FoundHome] = []

    package init(shard: Int, random: SeededRandom) { (hub, self.random) = (.shard(shard), random) }

    /// Whether there is something to tick for.
    package var isBusy: Bool { !reads.isEmpty || !rounds.isEmpty || isSearching }
    var count: Int { reads.count + rounds.count }
    var searchCount: Int { searches.count }
    var awaitedSlots: [Slot] { reads.values.map(\.slot) + rounds.values.map(\.slot) }
    var hasSequencerAnswers: Bool { !sequencerAnswers.isEmpty }

    func isOpen(_ token: GatewayToken) -> Bool { reads[token] != nil || rounds[token] != nil }
    func isSearched(_ whole: Address) -> Bool { searches.contains(whole) }
    func isStuck(_ whole: Address) -> Bool { searches.isStuck(whole) }

    mutating func takeSequencerAnswers() -> [(GatewayToken, RegisterAnswer)] { exchange(&sequencerAnswers, with: []) }
    mutating func takeMoveAnswers() -> [(Address, RegisterAnswer)] { exchange(&moveAnswers, with: []) }
    /// The accounts that a deletion check wanted decided again, successfully or not.
    mutating func takeDecidedAccounts() -> [Address] { exchange(&decidedAccounts, with: []) }
    mutating func takeFoundHomes() -> [FoundHome] { exchange(&foundHomes, with: []) }

    // MARK: Events

    /// Starts an operation for the shell. Answered by `registerAnswer` with its token.
    package mutating func request(
        _ request: RegisterRequest, token: UInt64, _ view: inout GatewayView, now: Instant,
        into actions: inout [ShardAction]
    ) {
        switch request {
        case .read(let name):
            read(name, for: .request(token), &view, now: now, into: &actions)
        case .inRegion(let region, let name, nil):
            read(name, in: region, for: .request(token), &view, now: now, into: &actions)
        case .inRegion(let region, let name, let change?):
            propose(change, key: name, in: region, for: .request(token), &view, now: now, into: &actions)
        case .locate(let name):
            guard view.ring?.hasRegions == true else { return steps.append(.answer(.request(token), .unavailable)) }
            shellDeadlines[token] = now + GatewayMachine.operationDeadline
            search(name.whole, for: .shell(token), &view, now: now, into: &actions)
        case .change(let name, let change):
            if case .group(.edit) = change, view.ring?.knowsRewind == true {
                let order: Address = name.part(.order)
                return read(order, for: .edit(token, of: name, change), &view, now: now, into: &actions)
            }
            var caller = RegisterCaller.request(token)
            if case .keys(let keys) = change, case .restart = keys.edit {
                caller = .identity(token, of: Address(keys.user))
            }
            propose(change, key: name, for: caller, &view, now: now, into: &actions)
        }
    }

    /// Reads a register at its home, or in the given region.
    package mutating func read(
        _ key: Address, in region: ClusterID? = nil, for caller: RegisterCaller, _ view: inout GatewayView,
        now: Instant, into actions: inout [ShardAction]
    ) {
        guard let (token, slot) = beginRead(.init(address: key, region: region), for: caller, &view, now, &actions)
        else { return steps.append(.answer(caller, .unavailable)) }
        doubt(key, at: slot, for: token, &view, now: now, into: &actions)
    }

    /// Changes a register at its home, or in the given region.
    package mutating func propose(
        _ change: StoredChange, key: Address, in region: ClusterID? = nil, for caller: RegisterCaller,
        _ view: inout GatewayView, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring = view.ring else { return steps.append(.answer(caller, .unavailable)) }
        let turn = RoundQueue.Turn(change: change, callers: [caller], deadline: now + GatewayMachine.registerDeadline)
        let key = RoundQueue.Key(address: key, region: region)
        if queue.enter(turn, of: key) { begin(turn, of: key, in: ring, &view, now, &actions) }
    }

    /// Handles an acceptor's answer to a read or a round.
    package mutating func replied(
        _ reply: GatewayReply, by owner: NodeID, _ view: inout GatewayView, now: Instant,
        into actions: inout [ShardAction]
    ) {
        let token: GatewayToken = reply.token
        switch reply.kind {
        case .registerRead(let promised, let accepted, let value):
            let outcome = reads[token]?.reader.answered(by: owner, promised: promised, accepted: accepted, value: value)
            guard let outcome, let read = reads.removeValue(forKey: token) else { return }
            guard case .value(let value) = outcome else { return decide(read, &view, now, &actions) }
            recentRounds.note(accepted, of: read.key.address)
            steps.append(.answer(read.caller, .value(value)))
        case .registerPromised(let ballot, let accepted, let value):
            stepRound(token, &view, &actions) {
                $0.promised(by: owner, ballot: ballot, accepted: accepted, value: value, into: &$1)
            }
        case .registerAccepted(let ballot):
            stepRound(token, &view, &actions) { $0.accepted(by: owner, ballot: ballot, into: &$1) }
        case .registerConflict(let ballot, let promised):
            stepRound(token, &view, &actions) { $0.conflicted(with: promised, ballot: ballot, now: now, into: &$1) }
        default:
            break
        }
    }

    /// Handles an owner's `elsewhere` for anything that is open. For a patient token, the search outlasts any cut.
    package mutating func refused(
        _ token: GatewayToken, about whole: Address, by owner: NodeID, isPatient: Bool, _ view: inout GatewayView,
        now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring = view.ring, case let region = ring.region(ofNode: owner) else { return }
        if let pinned = reads[token], pinned.key.region != nil {
            guard case .search(let name, let asked, let attempt, false) = pinned.caller, !pinned.isRefused,
                whole.kind != .claim
            else { return }
            reads[token]?.isRefused = true
            let caller: RegisterCaller = .search(name, in: asked, attempt: attempt, isOfMark: true)
            return read(whole.part(.home), in: region, for: caller, &view, now: now, into: &actions)
        }
        if let round = rounds[token], round.key.region != nil || ring.region(ofSlot: round.slot) != region { return }
        guard ring.region(ofSlot: view.slot(of: whole, in: ring)) == region else {
            return redirect(token, about: whole, isSameRegion: false, in: ring, &view, now, &actions)
        }
        search(whole, for: .refused(token, by: region), isPatient: isPatient, &view, now: now, into: &actions)
    }

    /// Searches again for an address whose known home is cut off: it may have moved since.
    mutating func doubt(
        _ address: Address, at slot: Slot, for token: GatewayToken, _ view: inout GatewayView, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let ring = view.ring, view.isCutOff(slot, in: ring) else { return }
        search(address.whole, for: .refused(token, by: RingTable.nobody), &view, now: now, into: &actions)
    }

    /// Passes on a typing notice that has reached an owner in the wrong region.
    mutating func forward(
        _ notice: TypingNotice, age: TimeSpan, from peer: NodeID, _ view: inout GatewayView, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let ring = view.ring, age < Limits.typingLifetime, age.nanoseconds <= now.nanoseconds else { return }
        let since = Instant(nanoseconds: now.nanoseconds - age.nanoseconds)
        let waiter: Waiter = .typing(
            from: notice.from, group: notice.group, isRecording: notice.isRecording, since: since)
        // Two regions with old hints would pass it back and forth.
        guard ring.foreignSlots(of: peer) == nil, let home = view.homes[notice.to], ring.activeRegions.contains(home)
        else { return search(notice.to, for: waiter, &view, now: now, into: &actions) }
        steps.append(.searched(.found(notice.to, home: home, [waiter])))
    }

    /// Follows the regions of a new ring.
    package mutating func adoptRegions(of ring: RingTable) { if ring.hasRegions { searches.adopt(ring.activeRegions) } }

    /// Restarts reads and rounds on slots whose owners have changed.
    mutating func restart(in ring: RingTable, after old: RingTable) {
        steps += reads.oldestFirst { ring.hasChanged($0.slot, since: old) }.map(Step.restartRead)
        steps.append(.restartRounds(since: old))
    }

    /// Lets all searches try again soon, because a node is back.
    mutating func linkReturned() { searches.endPauses() }

    /// Retries and ends what is overdue. `mayEnd` says whether a token is that of a call which can become stuck.
    package mutating func tick(
        _ view: inout GatewayView, now: Instant, into actions: inout [ShardAction], mayEnd: (GatewayToken) -> Bool
    ) {
        if isSearching {
            var output: [Searches.Action] = []
            searches.tick(now: now, into: &output)
            ask(output, &view, now, &actions)
            for (token, whole) in exchange(&waiting, with: [:]).sorted(by: { $0.key < $1.key }) {
                if reads[token] != nil || mayEnd(token) { steps.append(.tickWaiting(token, whole)) }
            }
            steps.append(.tickSearches)
        }
        steps += [.tickReads, .tickRounds]
    }

    // MARK: Steps

    /// Continues the latest event up to its next outcome; `nil` at its end.
    package mutating func next(_ view: inout GatewayView, now: Instant, into actions: inout [ShardAction])
        -> RegisterOutcome?
    {
        while true {
            while let step = steps.popLast() { laterSteps.append(step) }
            guard let step = laterSteps.popLast() else { return nil }
            switch step {
            case .tell(let outcome): return outcome
            case .answer(let caller, let answer): give(answer, to: caller, &view, now, &actions)
            default: if let ring = view.ring { take(step, in: ring, &view, now, &actions) }
            }
        }
    }

    private mutating func take(
        _ step: Step, in ring: RingTable, _ view: inout GatewayView, _ now: Instant, _ actions: inout [ShardAction]
    ) {
        switch step {
        case .tell, .answer:
            preconditionFailure("\(step) needs no ring")
        case .nextRound(let key):
            if let turn = queue.next(of: key) { begin(turn, of: key, in: ring, &view, now, &actions) }
        case .restartRead(let token):
            guard let old = reads.removeValue(forKey: token) else { return }
            read(old.key.address, in: old.key.region, for: old.caller, &view, now: now, into: &actions)
        case .restartRounds(let old):
            steps += rounds.oldestFirst { ring.hasChanged($0.slot, since: old) }.map(Step.restartRound)
        case .restartRound(let token):
            if let round = rounds[token] {
                restart(token, at: round.slot, creates: round.creates, &view, now, &actions)
            }
        case .tickReads:
            steps += reads.oldestFirst { now >= $0.waitUntil }.map(Step.tickRead)
        case .tickRead(let token):
            guard let read = reads[token] else { return }
            if case .search(let whole, _, let attempt, _) = read.caller, !searches.isCurrent(attempt, of: whole) {
                reads[token] = nil
            } else if read.reader.gaveUpWaiting() == .needsRound {
                reads[token] = nil
                decide(read, &view, now, &actions)
            } else if now >= read.deadline {
                endRead(token, with: .unavailable)
            } else {
                send(read, token: token, in: ring, &actions)
            }
        case .tickRounds:
            steps += rounds.keys.sorted().map(Step.tickRound)
        case .tickRound(let token):
            stepRound(token, &view, &actions) { $0.timerFired(now: now, into: &$1) }
        case .tickWaiting(let token, let whole) where searches.isStuck(whole):
            if token.part == .calls { steps.append(.tell(.stuck(token, whole))) }
            endRead(token, with: .unavailable)
        case .tickWaiting(let token, let whole):
            if searches.contains(whole) { waiting[token] = whole }
        case .tickSearches:
            for token in shellDeadlines.filter({ now >= $0.value }).keys.sorted() { located(token, .unavailable) }
            isSearching = searches.count > 0 || !shellDeadlines.isEmpty
        case .searched(.found(let whole, let home, let waiters)):
            if view.homes[whole] ?? home != home { steps.append(.tell(.homeChanged(whole))) }
            view.note(home: home, of: whole)
            steps += waiters.map { .found(whole, at: home, for: $0) }
            guard waiters.contains(where: { if case .refused(_, home) = $0 { true } else { false } }) else { return }
            // An owner at the home has refused. Deciding the registers again brings it what it has missed.
            if whole.kind != .claim { steps.append(.decideAgain(whole.part(.home), in: home)) }
            steps.append(.decideAgain(whole, in: home))
        case .searched(.vacant(let whole, let lastHome, let waiters)):
            view.note(home: nil, of: whole)
            for case .shell(let token) in waiters { located(token, .value([])) }
            for case .refused(let token, _) in waiters { steps.append(.nowhere(whole, lastHome: lastHome, for: token)) }
        case .searched(let question):
            ask([question], &view, now, &actions)
        case .found(let whole, let home, .refused(let token, let region)):
            redirect(token, about: whole, isSameRegion: region == home, in: ring, &view, now, &actions)
        case .found(let whole, let home, .typing(let from, let group, let isRecording, let since)):
            let notice = TypingNotice(
                from: from, to: whole, group: group, isRecording: isRecording, age: now.since(since), stamp: now)
            if home != ring.clusterID { view.send(notice, into: &actions) }
        case .found(_, let home, .shell(let token)):
            var writer = ByteWriter()
            writer.write(home)
            located(token, .value(writer.bytes))
        case .nowhere(let whole, let lastHome, let token):
            endAtNowhere(token, about: whole, lastHome: lastHome, in: ring, &view, now, &actions)
        case .decideAgain(let key, let home):
            propose(.keep, key: key, in: home, for: .nobody, &view, now: now, into: &actions)
        }
    }

    private mutating func give(
        _ answer: RegisterAnswer, to caller: RegisterCaller, _ view: inout GatewayView, _ now: Instant,
        _ actions: inout [ShardAction]
    ) {
        switch caller {
        case .login, .session, .block, .identity, .gap, .debts: steps.append(.tell(.answer(caller, answer)))
        case .request(let token): actions.append(.registerAnswer(token: token, answer))
        case .sequencer(let round): sequencerAnswers.append((round, answer))
        case .deletionCheck(let user): decidedAccounts.append(user)
        case .move(let user): moveAnswers.append((user, answer))
        case .nobody: break
        case .edit(let token, let group, let change):
            guard let value = answer.decided else { return steps.append(.answer(.request(token), .unavailable)) }
            guard let lost = view.rewind(of: group), GroupOrder(stored: value).map(lost.outdates) == true
            else { return propose(change, key: group, for: .request(token), &view, now: now, into: &actions) }
            // The group has yet to begin again. That would drop the change's event, and could hide a lost removal from
            // the admins' devices. Deciding the list again gives the group the next turn at its owners.
            propose(.keep, key: group, for: .nobody, &view, now: now, into: &actions)
            steps.append(.answer(.request(token), .refused(reason: Group.Refusal.busy.rawValue)))
        case .search(let whole, let region, let attempt, let isOfMark):
            var result: RegionAnswer = answer.decided.map { $0.isEmpty ? .unknown : .home } ?? .silent
            if isOfMark, let value = answer.decided {
                // Without a fence, the first read succeeds when it is repeated.
                guard let mark = HomeMark(stored: value), mark.stage != .here else { return }
                result = .away(mark)
            }
            var output: [Searches.Action] = []
            searches.answered(result, about: whole, by: region, attempt: attempt, now: now, into: &output)
            steps += output.map(Step.searched)
        case .claim(let token):
            // The round creates its register in the region that won the name. Rivals meet there, and one is refused.
            guard let value = answer.decided, let home = HomeMark(stored: value)?.region, let round = rounds[token],
                !round.creates, let slot = view.ring?.slot(of: round.key.address, in: home)
            else { return }
            view.note(home: home, of: round.key.address.whole)
            restart(token, at: slot, creates: true, &view, now, &actions)
        }
    }

    // MARK: Reads

    private mutating func beginRead(
        _ key: RoundQueue.Key, for caller: RegisterCaller, _ view: inout GatewayView, _ now: Instant,
        _ actions: inout [ShardAction]
    ) -> (GatewayToken, Slot)? {
        guard let ring = view.ring, let slot = view.slot(of: key, in: ring) else { return nil }
        let token: GatewayToken = view.newToken()
        let read = Read(
            key: key, slot: slot, caller: caller, reader: RegisterReader(quorum: Quorum(ring.owners(of: slot))),
            waitUntil: now + GatewayMachine.retryInterval, deadline: now + GatewayMachine.operationDeadline)
        reads[token] = read
        send(read, token: token, in: ring, &actions)
        return (token, slot)
    }

    private func send(_ read: Read, token: GatewayToken, in ring: RingTable, _ actions: inout [ShardAction]) {
        let kind: ReplicaRequest.Kind = .readRegister(token: token, key: read.key.address)
        let request = ReplicaRequest(slot: read.slot, version: ring.version(of: read.slot), kind: kind)
            .pinned(read.key.region != nil && ring.hasRegions)
        for owner in ring.owners(of: read.slot) { actions.append(.send(owner, .request(request))) }
    }

    /// Continues a read whose owners disagree with a round.
    private mutating func decide(
        _ read: Read, _ view: inout GatewayView, _ now: Instant, _ actions: inout [ShardAction]
    ) {
        propose(.keep, key: read.key.address, in: read.key.region, for: read.caller, &view, now: now, into: &actions)
    }

    private mutating func endRead(_ token: GatewayToken, with answer: RegisterAnswer) {
        if let read = reads.removeValue(forKey: token) { steps.append(.answer(read.caller, answer)) }
    }

    // MARK: Rounds

    private mutating func begin(
        _ turn: RoundQueue.Turn, of key: RoundQueue.Key, in ring: RingTable, _ view: inout GatewayView, _ now: Instant,
        _ actions: inout [ShardAction]
    ) {
        guard now < turn.deadline, let slot = view.slot(of: key, in: ring) else {
            return end(turn, of: key, with: .unavailable)
        }
        let token: GatewayToken = view.newToken()
        var output: [Proposer.Action] = []
        let previous = recentRounds.takeDecision(of: key.address, version: ring.version(of: slot))
        let proposer = Proposer(
            change: turn.change, quorum: Quorum(ring.owners(of: slot)), above: recentRounds.take(of: key.address),
            after: previous, now: now, deadline: turn.deadline, random: SeededRandom(seed: random.next()), into: &output
        )
        // A node draws a new group's number at random, so no other region has it.
        let creates = if case .group(.create) = turn.change { true } else { false }
        rounds[token] = Round(key: key, slot: slot, creates: creates, turn: turn, proposer: proposer)
        carryOut(output, token: token, &view, &actions)
        doubt(key.address, at: slot, for: token, &view, now: now, into: &actions)
    }

    private mutating func restart(
        _ token: GatewayToken, at slot: Slot, creates: Bool, _ view: inout GatewayView, _ now: Instant,
        _ actions: inout [ShardAction]
    ) {
        guard let owners = view.ring?.owners(of: slot) else { return }
        rounds[token]?.slot = slot
        rounds[token]?.creates = creates
        stepRound(token, &view, &actions) { $0.quorumChanged(to: Quorum(owners), now: now, into: &$1) }
    }

    private mutating func stepRound(
        _ token: GatewayToken, _ view: inout GatewayView, _ actions: inout [ShardAction],
        _ event: (inout Proposer, inout [Proposer.Action]) -> Void
    ) {
        guard let index = rounds.index(forKey: token) else { return }
        var output: [Proposer.Action] = []
        event(&rounds.values[index].proposer, &output)
        carryOut(output, token: token, &view, &actions)
    }

    private mutating func carryOut(
        _ output: [Proposer.Action], token: GatewayToken, _ view: inout GatewayView, _ actions: inout [ShardAction]
    ) {
        guard !output.isEmpty, let ring = view.ring, let round = rounds[token] else { return }
        let (key, slot, version) = (round.key.address, round.slot, ring.version(of: round.slot))
        let isPinned: Bool = ring.hasRegions && (round.creates || round.key.region != nil)
        func request(_ kind: ReplicaRequest.Kind) -> PeerMessage {
            .request(ReplicaRequest(slot: slot, version: version, kind: kind).pinned(isPinned))
        }
        for action in output {
            switch action {
            case .prepare(let node, let ballot):
                actions.append(.send(node, request(.prepareRegister(token: token, key: key, ballot: ballot))))
            case .accept(let node, let ballot, let value):
                recentRounds.note(ballot, of: key)
                let kind = ReplicaRequest.Kind.acceptRegister(token: token, key: key, ballot: ballot, value: value)
                actions.append(.send(node, request(kind)))
            case .finished(let outcome):
                // Only a group's sequence changes often, and nearly always through the same node.
                if case .sequencer = round.turn.callers.first, key.kind == .part, let decided = round.proposer.decided {
                    recentRounds.note(decided, of: key, version: version)
                }
                switch outcome {
                case .decided(let value): endRound(token, with: .value(value))
                case .refused(let reason, _): endRound(token, with: .refused(reason: reason))
                case .unavailable: endRound(token, with: .unavailable)
                case .outcomeUnknown: endRound(token, with: .outcomeUnknown)
                }
            }
        }
    }

    private mutating func endRound(_ token: GatewayToken, with answer: RegisterAnswer) {
        if let round = rounds.removeValue(forKey: token) { end(round.turn, of: round.key, with: answer) }
    }

    private mutating func end(_ turn: RoundQueue.Turn, of key: RoundQueue.Key, with answer: RegisterAnswer) {
        for caller in turn.callers { steps.append(.answer(caller, answer)) }
        steps.append(.nextRound(key))
    }

    // MARK: Homes

    private mutating func search(
        _ whole: Address, for waiter: Waiter, isPatient: Bool = false, _ view: inout GatewayView, now: Instant,
        into actions: inout [ShardAction]
    ) {
        isSearching = true
        if case .refused(let token, _) = waiter, !isPatient { waiting[token] = whole }
        var output: [Searches.Action] = []
        searches.find(whole, for: waiter, isPatient: isPatient, now: now, into: &output)
        ask(output, &view, now, &actions)
    }

    /// Begins the reads of attempts. A region that is cut off is silent at once, which never ends a search.
    private mutating func ask(
        _ questions: [Searches.Action], _ view: inout GatewayView, _ now: Instant, _ actions: inout [ShardAction]
    ) {
        var output: [Searches.Action] = []
        for case .ask(let whole, let region, let attempt) in questions {
            let caller: RegisterCaller = .search(whole, in: region, attempt: attempt, isOfMark: false)
            if beginRead(.init(address: whole, region: region), for: caller, &view, now, &actions) != nil { continue }
            searches.answered(.silent, about: whole, by: region, attempt: attempt, now: now, into: &output)
        }
    }

    private mutating func located(_ token: UInt64, _ answer: RegisterAnswer) {
        if shellDeadlines.removeValue(forKey: token) != nil { steps.append(.answer(.request(token), answer)) }
    }

    /// In the same region, operations wait for their next retry: the owner would refuse them again at once.
    private mutating func redirect(
        _ token: GatewayToken, about whole: Address, isSameRegion: Bool, in ring: RingTable, _ view: inout GatewayView,
        _ now: Instant, _ actions: inout [ShardAction]
    ) {
        let slot: Slot = view.slot(of: whole, in: ring)
        if let read = reads[token] {
            if read.slot != slot { steps.append(.restartRead(token)) }
        } else if let round = rounds[token] {
            if round.slot != slot { restart(token, at: slot, creates: false, &view, now, &actions) }
        } else if token.part == .sequencer || token == hub {
            if !isSameRegion { foundHomes.append(FoundHome(token: token, whole: whole, exists: true)) }
        } else {
            steps.append(.tell(.found(token, whole, isSameRegion: isSameRegion)))
        }
    }

    private mutating func endAtNowhere(
        _ token: GatewayToken, about whole: Address, lastHome: ClusterID?, in ring: RingTable,
        _ view: inout GatewayView, _ now: Instant, _ actions: inout [ShardAction]
    ) {
        if reads[token] != nil {
            endRead(token, with: .value([]))
        } else if let round = rounds[token] {
            guard !round.creates, let first = ring.activeRegions.first else { return }
            if let result = round.turn.change.answer(withoutWriting: []) { return endRound(token, with: result) }
            if let lastHome {
                // A user of a retired region keeps the name: the marks of the others still fence it.
                guard let slot = ring.slot(of: whole, in: lastHome) else { return endRound(token, with: .unavailable) }
                return restart(token, at: slot, creates: true, &view, now, &actions)
            }
            let claim: HomeChange = .claim(for: ring.clusterID, retired: ring.regions.filter(\.isRetired).map(\.id))
            let key: Address = HomeChange.claim(of: whole)
            propose(.home(claim), key: key, in: first, for: .claim(token), &view, now: now, into: &actions)
        } else if token.part == .sequencer || token == hub {
            foundHomes.append(FoundHome(token: token, whole: whole, exists: false))
        } else {
            steps.append(.tell(.nowhere(token, whole)))
        }
    }
}

extension DenseTable where Key == GatewayToken {
    fileprivate func oldestFirst(where isMeant: (Value) -> Bool) -> [GatewayToken] {
        elements.filter { isMeant($1) }.map(\.0).sorted()
    }
}

extension GatewayView {
    /// `nil` if a region is given and cannot be reached.
    fileprivate func slot(of key: RoundQueue.Key, in ring: RingTable) -> Slot? {
        guard let region = key.region else { return slot(of: key.address, in: ring) }
        return ring.slot(of: key.address, in: region).flatMap { isCutOff($0, in: ring) ? nil : $0 }
    }
}

extension Quorum {
    fileprivate init(_ owners: Owners) { self.init(current: owners.current, next: owners.next) }
}
