import OrderedCollections
import RoostConsensus
import RoostCore
import RoostFrames
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostSession

extension GatewayMachine {
    typealias ProposerAction = RegisterProposer<StoredChange>.Action

    /// Starts an operation for the shell. Answered by `registerAnswer` with its token.
    mutating func request(
        _ request: RegisterRequest, token: UInt64, now: Instant, into actions: inout [ShardAction]
    ) {
        switch request {
        case .read(let name):
            read(name, for: .request(token), now: now, into: &actions)
        case .inRegion(let region, let name, nil):
            read(name, in: region, for: .request(token), now: now, into: &actions)
        case .inRegion(let region, let name, let change?):
            propose(change, key: name, in: region, for: .request(token), now: now, into: &actions)
        case .locate(let name):
            locate(name.whole, token: token, now: now, into: &actions)
        case .change(let name, let change):
            if case .group(.edit) = change, ring?.knowsRewind == true {
                return read(name.part(GroupOrder.part), for: .edit(token, of: name, change), now: now, into: &actions)
            }
            var caller = RegisterOperations.Caller.request(token)
            if case .keys(let keys) = change, case .restart = keys.edit {
                caller = .identity(token, of: Address(keys.user))
            }
            propose(change, key: name, for: caller, now: now, into: &actions)
        }
    }

    /// Removes and returns the accounts that a deletion check wanted decided again, successfully or not.
    mutating func takeDecidedAccounts() -> [Address] { exchange(&registers.decidedAccounts, with: []) }

    /// Reads a register at its home, or in the given region.
    ///
    /// `read`, `propose`, `answer` and `search` call each other in a circle. Inlining them doubles the gateway's code.
    @inline(never)
    mutating func read(
        _ key: Address, in region: ClusterID? = nil, for caller: RegisterOperations.Caller, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let ring, let slot = slot(of: key, in: region, ring) else {
            return answer(caller, .unavailable, now: now, into: &actions)
        }
        let token = newToken()
        let read = RegisterOperations.Read(
            key: key, region: region, slot: slot, caller: caller,
            reader: RegisterReader(quorum: quorum(of: slot, in: ring)), waitUntil: now + GatewayMachine.retryInterval,
            deadline: now + GatewayMachine.operationDeadline)
        registers.reads[token] = read
        send(read, token: token, into: &actions)
        doubt(key, at: slot, for: token, in: ring, now: now, into: &actions)
    }

    private func send(_ read: RegisterOperations.Read, token: GatewayToken, into actions: inout [ShardAction]) {
        guard let ring else { return }
        let request = ReplicaRequest(
            slot: read.slot, version: ring.version(of: read.slot), kind: .readRegister(token: token, key: read.key)
        ).pinned(read.region != nil && ring.hasRegions)
        for owner in ring.owners(of: read.slot) { actions.append(.send(owner, .request(request))) }
    }

    /// `nil` if a region is given and cannot be reached.
    private func slot(of key: Address, in region: ClusterID?, _ ring: RingTable) -> Slot? {
        guard let region else { return slot(of: key, in: ring) }
        return ring.slot(of: key, in: region).flatMap { isCutOff($0, in: ring) ? nil : $0 }
    }

    private func quorum(of slot: Slot, in ring: RingTable) -> Quorum {
        let owners = ring.owners(of: slot)
        return Quorum(current: owners.current, next: owners.next)
    }

    /// Restarts reads and rounds on slots whose owners have changed.
    mutating func restartRegisters(
        where hasChanged: (Slot) -> Bool, _ ring: RingTable, now: Instant, into actions: inout [ShardAction]
    ) {
        for token in Array(registers.reads.keys) {
            guard let read = registers.reads[token], hasChanged(read.slot) else { continue }
            registers.reads.removeValue(forKey: token)
            self.read(read.key, in: read.region, for: read.caller, now: now, into: &actions)
        }
        for token in Array(registers.rounds.keys) {
            guard let round = registers.rounds[token], hasChanged(round.slot) else { continue }
            restartRound(token, at: round.slot, creates: round.creates, in: ring, now: now, into: &actions)
        }
    }

    mutating func restartRound(
        _ token: GatewayToken, at slot: Slot, creates: Bool, in ring: RingTable, now: Instant,
        into actions: inout [ShardAction]
    ) {
        registers.rounds[token]?.slot = slot
        registers.rounds[token]?.creates = creates
        let quorum = quorum(of: slot, in: ring)
        roundAnswered(token, now: now, into: &actions) { proposer, output in
            proposer.quorumChanged(to: quorum, now: now, into: &output)
        }
    }

    mutating func registerRead(
        _ token: GatewayToken, by owner: NodeID, promised: Ballot, accepted: Ballot, value: [UInt8], now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard
            let outcome = registers.reads[token]?.reader.answered(
                by: owner, promised: promised, accepted: accepted, value: value),
            let read = registers.reads.removeValue(forKey: token)
        else { return }
        switch outcome {
        case .value(let value):
            registers.recentRounds.note(accepted, of: read.key)
            answer(read.caller, .value(value), now: now, into: &actions)
        case .needsRound:
            propose(.keep, key: read.key, in: read.region, for: read.caller, now: now, into: &actions)
        }
    }

    @inline(never)
    mutating func propose(
        _ change: StoredChange, key: Address, in region: ClusterID? = nil, for caller: RegisterOperations.Caller,
        now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring else { return answer(caller, .unavailable, now: now, into: &actions) }
        let turn = RoundQueue.Turn(change: change, callers: [caller], deadline: now + GatewayMachine.registerDeadline)
        let key = RoundQueue.Key(address: key, region: region)
        if registers.queue.enter(turn, of: key) { begin(turn, of: key, in: ring, now: now, into: &actions) }
    }

    private mutating func beginNextRound(
        of key: RoundQueue.Key, in ring: RingTable, now: Instant, into actions: inout [ShardAction]
    ) {
        while let turn = registers.queue.next(of: key) {
            if now < turn.deadline { return begin(turn, of: key, in: ring, now: now, into: &actions) }
            for caller in turn.callers { answer(caller, .unavailable, now: now, into: &actions) }
        }
    }

    private mutating func begin(
        _ turn: RoundQueue.Turn, of line: RoundQueue.Key, in ring: RingTable, now: Instant,
        into actions: inout [ShardAction]
    ) {
        let key = line.address
        guard let slot = slot(of: key, in: line.region, ring) else {
            for caller in turn.callers { answer(caller, .unavailable, now: now, into: &actions) }
            return beginNextRound(of: line, in: ring, now: now, into: &actions)
        }
        let token = newToken()
        var output: [ProposerAction] = []
        let previous = registers.recentRounds.takeDecision(of: key, version: ring.version(of: slot))
        let proposer = RegisterProposer(
            change: turn.change, quorum: quorum(of: slot, in: ring), above: registers.recentRounds.take(of: key),
            after: previous, now: now, deadline: turn.deadline, random: SeededRandom(seed: registers.random.next()),
            into: &output)
        // A node draws a new group's number at random, so no other region has it.
        let creates = if case .group(.create) = turn.change { true } else { false }
        registers.rounds[token] = RegisterOperations.Round(
            key: key, region: line.region, slot: slot, creates: creates, change: turn.change, callers: turn.callers,
            proposer: proposer)
        carryOut(output, token: token, now: now, into: &actions)
        doubt(key, at: slot, for: token, in: ring, now: now, into: &actions)
    }

    /// Passes an acceptor's answer to its round.
    mutating func roundAnswered(
        _ token: GatewayToken, now: Instant, into actions: inout [ShardAction],
        _ event: (inout RegisterProposer<StoredChange>, inout [ProposerAction]) -> Void
    ) {
        guard let index = registers.rounds.index(forKey: token) else { return }
        var output: [ProposerAction] = []
        event(&registers.rounds.values[index].proposer, &output)
        carryOut(output, token: token, now: now, into: &actions)
    }

    private mutating func carryOut(
        _ output: [ProposerAction], token: GatewayToken, now: Instant, into actions: inout [ShardAction]
    ) {
        guard !output.isEmpty, let ring, let round = registers.rounds[token] else { return }
        let (key, slot, version) = (round.key, round.slot, ring.version(of: round.slot))
        func request(_ kind: ReplicaRequest.Kind) -> PeerMessage {
            let isPinned = ring.hasRegions && (round.creates || round.region != nil)
            return .request(ReplicaRequest(slot: slot, version: version, kind: kind).pinned(isPinned))
        }
        for action in output {
            switch action {
            case .prepare(let node, let ballot):
                let kind = ReplicaRequest.Kind.prepareRegister(token: token, key: key, ballot: ballot)
                actions.append(.send(node, request(kind)))
            case .accept(let node, let ballot, let value):
                registers.recentRounds.note(ballot, of: key)
                let kind = ReplicaRequest.Kind.acceptRegister(token: token, key: key, ballot: ballot, value: value)
                actions.append(.send(node, request(kind)))
            case .finished(let outcome):
                // Only a group's sequence changes often, and nearly always through the same node.
                if case .sequencer = round.callers.first, key.kind == .part, let decided = round.proposer.decided {
                    registers.recentRounds.note(decided, of: key, version: version)
                }
                endRound(token, with: GatewayMachine.answer(of: outcome), in: ring, now: now, into: &actions)
            }
        }
    }

    mutating func endRound(
        _ token: GatewayToken, with result: RegisterAnswer, in ring: RingTable, now: Instant,
        into actions: inout [ShardAction]
    ) {
        guard let round = registers.rounds.removeValue(forKey: token) else { return }
        for caller in round.callers { answer(caller, result, now: now, into: &actions) }
        beginNextRound(of: .init(address: round.key, region: round.region), in: ring, now: now, into: &actions)
    }

    mutating func tickRegisters(now: Instant, into actions: inout [ShardAction]) {
        for token in Array(registers.reads.keys) {
            guard let read = registers.reads[token], now >= read.waitUntil else { continue }
            if isAbandoned(read.caller) {
                registers.reads.removeValue(forKey: token)
            } else if read.reader.gaveUpWaiting() == .needsRound {
                registers.reads.removeValue(forKey: token)
                propose(.keep, key: read.key, in: read.region, for: read.caller, now: now, into: &actions)
            } else if now >= read.deadline {
                registers.reads.removeValue(forKey: token)
                answer(read.caller, .unavailable, now: now, into: &actions)
            } else {
                send(read, token: token, into: &actions)
            }
        }
        for token in Array(registers.rounds.keys) {
            roundAnswered(token, now: now, into: &actions) { proposer, output in
                proposer.timerFired(now: now, into: &output)
            }
        }
    }

    @inline(never)
    mutating func answer(
        _ caller: RegisterOperations.Caller, _ answer: RegisterAnswer, now: Instant, into actions: inout [ShardAction]
    ) {
        switch caller {
        case .request(let token):
            actions.append(.registerAnswer(token: token, answer))
        case .session(let session, let token):
            authenticated(session, token, answer, now: now, into: &actions)
        case .settings(let session):
            accountRead(for: session, answer, now: now, into: &actions)
        case .people(let session, let settings):
            peopleRead(for: session, settings, answer, now: now, into: &actions)
        case .token(let session):
            tokenRead(session, answer, now: now, into: &actions)
        case .block(let call):
            blockKnown(call, answer, now: now, into: &actions)
        case .acceptance(let session, let other):
            acceptanceAnswered(answer, session: session, of: other, now: now, into: &actions)
        case .sequencer(let round):
            registers.sequencerAnswers.append((round, answer))
        case .deletionCheck(let user):
            registers.decidedAccounts.append(user)
        case .formerMember(let former):
            removalRead(of: former, answer, now: now, into: &actions)
        case .identity(let token, let user):
            identityChanged(of: user, answer, token: token, now: now, into: &actions)
        case .edit(let token, let group, let change):
            edit(group, change, token: token, order: answer, now: now, into: &actions)
        case .search(let question, let isOfMark):
            searchRead(answer, for: question, isOfMark: isOfMark, now: now, into: &actions)
        case .claim(let round):
            claimed(answer, for: round, now: now, into: &actions)
        case .move(let user):
            homes.moveAnswers.append((user, answer))
        case .nobody:
            break
        case .sender(let session, let key, let query):
            listRead(answer, for: key, session: session, query: query, now: now, into: &actions)
        }
    }

    private static func answer(of outcome: RegisterProposer<StoredChange>.Outcome) -> RegisterAnswer {
        switch outcome {
        case .decided(let value): .value(value)
        case .refused(let reason, _): .refused(reason: reason)
        case .unavailable: .unavailable
        case .outcomeUnknown: .outcomeUnknown
        }
    }
}
