import RoostConsensus
import RoostCore
import RoostMembership
import RoostRing

/// Deciding on the next ring: this node as a voter and as a proposer.
extension ControlMachine {
    typealias DecisionAction = RegisterProposer<EpochDecision>.Action

    /// The reason for a proposal.
    enum ProposalPurpose: Equatable, Sendable {
        /// The first waiting change of an operator.
        case change
        /// The next step of moving slots.
        case handoff
        /// A record that this voter has accepted, and whose proposer is silent.
        case completion
    }

    /// A ring record that this node proposes.
    struct Proposal: Sendable {
        let token: UInt64
        let record: EpochRecord
        let bytes: [UInt8]
        let purpose: ProposalPurpose
        /// The members given up by this record, if it must be decided without a majority of the voters.
        let lost: [NodeID]
        var proposer: RegisterProposer<EpochDecision>
    }

    /// A change requested by an operator.
    struct WaitingChange: Sendable {
        let token: UInt64
        let change: RingChange
        let deadline: Instant
        /// Voters that have answered since the change was first proposed.
        var answered: [NodeID] = []
    }

    /// How long a change may take until it is decided. Moving the slots comes after that.
    static let changeTimeout = TimeSpan.seconds(30)
    /// How long a single proposal is tried.
    static let proposalTimeout = TimeSpan.seconds(10)

    // MARK: Voting

    /// Handles a message about a decision.
    mutating func decisionReceived(
        _ message: ControlMessage, from peer: NodeID, now: Instant, into actions: inout [ControlAction]
    ) {
        switch message {
        case .prepareEpoch(let token, let epoch, let ballot):
            guard let state = acceptor(of: epoch, hearing: message, from: peer, now: now, into: &actions)
            else { return }
            prepare(ballot, of: epoch, state, token: token, for: peer, now: now, into: &actions)
        case .prepareRescue(let token, let epoch, let ballot, let lost):
            guard
                let state = acceptor(of: epoch, hearing: message, from: peer, now: now, lost: lost, into: &actions)
            else { return }
            prepare(ballot, of: epoch, state, token: token, for: peer, now: now, into: &actions)
        case .acceptEpoch(let token, let epoch, let ballot, let value):
            guard let state = acceptor(of: epoch, hearing: message, from: peer, now: now, into: &actions),
                isNext(value, from: peer, into: &actions)
            else { return }
            let (new, reply) = state.accepting(ballot, value: value)
            switch reply {
            case .accepted:
                vote(
                    EpochVote(epoch: epoch, state: new), then: .epochAccepted(token: token, ballot: ballot), to: peer,
                    now: now, into: &actions)
            case .conflict(let promised):
                send(
                    .epochConflict(token: token, ballot: ballot, promised: promised), to: peer, now: now,
                    into: &actions)
            }
        case .epochPromised(let token, let ballot, let accepted, let value):
            guard value.isEmpty || isNext(value, from: peer, into: &actions) else { return }
            answered(token, by: peer, now: now, into: &actions) { proposer, output in
                proposer.promised(by: peer, ballot: ballot, accepted: accepted, value: value, into: &output)
            }
        case .epochAccepted(let token, let ballot):
            answered(token, by: peer, now: now, into: &actions) { proposer, output in
                proposer.accepted(by: peer, ballot: ballot, into: &output)
            }
        case .epochConflict(let token, let ballot, let promised):
            answered(token, by: peer, now: now, into: &actions) { proposer, output in
                proposer.conflicted(with: promised, ballot: ballot, now: now, into: &output)
            }
        case .fetchRing, .ring, .askStatus, .status, .merged:
            break
        }
    }

    private mutating func prepare(
        _ ballot: Ballot, of epoch: Epoch, _ state: RegisterState, token: UInt64, for peer: NodeID, now: Instant,
        into actions: inout [ControlAction]
    ) {
        let (new, reply) = state.preparing(ballot)
        switch reply {
        case .promised(let accepted, let value):
            let answer = ControlMessage.epochPromised(token: token, ballot: ballot, accepted: accepted, value: value)
            vote(EpochVote(epoch: epoch, state: new), then: answer, to: peer, now: now, into: &actions)
        case .conflict(let promised):
            send(.epochConflict(token: token, ballot: ballot, promised: promised), to: peer, now: now, into: &actions)
        }
    }

    /// The state of this node as an acceptor for an epoch; `nil` if it has no vote on it, or not yet. `lost` names the
    /// members given up in a rescue; it is empty for a normal decision.
    private mutating func acceptor(
        of epoch: Epoch, hearing message: ControlMessage, from peer: NodeID, now: Instant, lost: [NodeID] = [],
        into actions: inout [ControlAction]
    ) -> RegisterState? {
        guard let record else { return nil }
        guard epoch > record.number else {
            // This epoch is decided already.
            send(.ring(record.encode()), to: peer, now: now, into: &actions)
            return nil
        }
        guard epoch == record.number.next else {
            heldBack = (peer, message)
            if undecided?.number != epoch.previous { send(.fetchRing, to: peer, now: now, into: &actions) }
            return nil
        }
        let state = vote.flatMap { $0.epoch == epoch ? $0.state : nil }
        guard lost.isEmpty else { return canRescue(record, without: lost) ? state ?? RegisterState() : nil }
        // A node without a vote has only made promises in a rescue, which it then completes.
        return record.voters.contains(local.id) ? state ?? RegisterState() : state
    }

    /// Whether this node takes part in a rescue without the lost members, and agrees that they are dead.
    private func canRescue(_ record: EpochRecord, without lost: [NodeID]) -> Bool {
        record.needsRescue(without: lost) && record.rescuers(without: lost).contains(local.id)
            && lost.allSatisfy(isDead)
    }

    /// Whether these bytes are a valid successor of the current record. Voters neither accept nor pass on anything
    /// else.
    private func isNext(_ bytes: [UInt8], from peer: NodeID, into actions: inout [ControlAction]) -> Bool {
        guard let record else { return false }
        do throws(RingError) {
            if let version = try versions.unsupportedVersion(of: bytes, current: record) {
                actions.append(.ringRefused(from: peer, .unsupportedVersion(version)))
                return false
            }
            let next = try EpochRecord(decoding: bytes)
            if next.follows(record) { return true }
            // A late message about an epoch that was decided in the meantime. Not an error.
            if next.number > record.number {
                actions.append(.ringRefused(from: peer, .doesNotFollow(epoch: next.number)))
            }
        } catch {
            actions.append(.ringRefused(from: peer, .malformed(error)))
        }
        return false
    }

    private mutating func vote(
        _ vote: EpochVote, then answer: ControlMessage, to peer: NodeID, now: Instant,
        into actions: inout [ControlAction]
    ) {
        self.vote = vote
        roundWatch.restart(with: vote, after: record, now: now)
        nextToken += 1
        unsentAnswers[nextToken] = (peer, answer)
        actions.append(.persistVote(vote, token: nextToken))
    }

    /// Sends the answer that had to wait until the vote was on disk.
    public mutating func votePersisted(_ token: UInt64, now: Instant, into actions: inout [ControlAction]) {
        guard let (peer, answer) = unsentAnswers.removeValue(forKey: token) else { return }
        send(answer, to: peer, now: now, into: &actions)
    }

    /// Sends a message to a node, or handles it directly if that is this node.
    mutating func send(
        _ message: ControlMessage, to peer: NodeID, now: Instant, into actions: inout [ControlAction]
    ) {
        if peer == local.id {
            received(message, from: peer, now: now, into: &actions)
        } else {
            actions.append(.send(peer, message))
        }
    }

    // MARK: Proposing

    /// Starts a change for an operator. Answered by `changeAnswer` with the token, once the change is decided or has
    /// failed.
    public mutating func changeRequested(
        token: UInt64, _ change: RingChange, now: Instant, into actions: inout [ControlAction]
    ) {
        guard record != nil else { return actions.append(.changeAnswer(token: token, .noRing)) }
        guard changes.count < Limits.ringChangesMax else {
            return actions.append(.changeAnswer(token: token, .busy))
        }
        changes.append(WaitingChange(token: token, change: change, deadline: now + ControlMachine.changeTimeout))
        proposeNext(now: now, into: &actions)
    }

    /// Proposes the first waiting change, unless a decision is in progress.
    mutating func proposeNext(now: Instant, into actions: inout [ControlAction]) {
        while proposal == nil, undecided == nil, let record, let first = changes.first {
            do throws(RingChangeError) {
                propose(try record.changed(first.change), for: .change, after: record, now: now, into: &actions)
                // A proposal fails at once if this node has promised the highest ballot. Only a timer may repeat it.
                return
            } catch {
                end(0, .refused(error), into: &actions)
            }
        }
    }

    /// Answers and removes a waiting change.
    private mutating func end(_ place: Int, _ answer: RingChangeAnswer, into actions: inout [ControlAction]) {
        actions.append(.changeAnswer(token: changes.remove(at: place).token, answer))
        guard place == 0 else { return }
        // Only the first waiting change is ever proposed.
        if proposal?.purpose == .change { proposal = nil }
        proposedChange = nil
        mayHaveAccepted = false
    }

    mutating func propose(
        _ next: EpochRecord, for purpose: ProposalPurpose, after record: EpochRecord, now: Instant,
        into actions: inout [ControlAction]
    ) {
        nextToken += 1
        var output: [DecisionAction] = []
        let bytes = next.encode()
        let lost = next.rescue == record.rescue ? [] : changes.first?.change.lost ?? []
        let proposer = RegisterProposer(
            change: EpochDecision(record: bytes),
            quorum: lost.isEmpty ? Quorum(current: record.voters) : Quorum(allOf: record.rescuers(without: lost)),
            now: now,
            deadline: now + ControlMachine.proposalTimeout, random: SeededRandom(seed: random.next()), into: &output)
        proposal = Proposal(
            token: nextToken, record: next, bytes: bytes, purpose: purpose, lost: lost, proposer: proposer)
        if purpose == .change { proposedChange = next }
        carryOut(output, now: now, into: &actions)
    }

    private mutating func answered(
        _ token: UInt64, by peer: NodeID? = nil, now: Instant, into actions: inout [ControlAction],
        _ event: (inout RegisterProposer<EpochDecision>, inout [DecisionAction]) -> Void
    ) {
        guard proposal?.token == token, var proposer = proposal?.proposer else { return }
        if let peer, proposal?.purpose == .change, changes.first?.answered.contains(peer) == false {
            changes[0].answered.append(peer)
        }
        var output: [DecisionAction] = []
        event(&proposer, &output)
        proposal?.proposer = proposer
        carryOut(output, now: now, into: &actions)
    }

    private mutating func carryOut(
        _ output: [DecisionAction], now: Instant, into actions: inout [ControlAction]
    ) {
        guard let proposal else { return }
        for action in output {
            switch action {
            case .prepare(let node, let ballot):
                let epoch = proposal.record.number
                let message: ControlMessage =
                    proposal.lost.isEmpty
                    ? .prepareEpoch(token: proposal.token, epoch: epoch, ballot: ballot)
                    : .prepareRescue(token: proposal.token, epoch: epoch, ballot: ballot, lost: proposal.lost)
                send(message, to: node, now: now, into: &actions)
            case .accept(let node, let ballot, let value):
                if proposal.purpose == .change, value == proposal.bytes { mayHaveAccepted = true }
                send(
                    .acceptEpoch(token: proposal.token, epoch: proposal.record.number, ballot: ballot, value: value),
                    to: node, now: now, into: &actions)
            case .finished(.decided(let value)):
                self.proposal = nil
                // A majority of the voters has accepted this record.
                spreadNext = true
                learn(value, from: local.id, now: now, into: &actions)
            case .finished:
                self.proposal = nil
            }
        }
    }

    mutating func tickDecisions(now: Instant, into actions: inout [ControlAction]) {
        if let proposal, now >= proposal.proposer.nextDeadline {
            answered(proposal.token, now: now, into: &actions) { proposer, output in
                proposer.timerFired(now: now, into: &output)
            }
        }
        while let late = changes.firstIndex(where: { now >= $0.deadline }) {
            let answered = changes[late].answered.sorted()
            let silent = record?.voters.filter { !answered.contains($0) } ?? []
            let isUnknown = late == 0 && mayHaveAccepted
            end(
                late,
                isUnknown
                    ? .outcomeUnknown(answered: answered, silent: silent)
                    : .unavailable(answered: answered, silent: silent), into: &actions)
        }
        proposeNext(now: now, into: &actions)
        completeAbandonedRound(now: now, into: &actions)
    }

    /// Any other proposal completes the round too. Without a living majority, this one would only disturb a rescue.
    private mutating func completeAbandonedRound(now: Instant, into actions: inout [ControlAction]) {
        guard let accepted = roundWatch.abandonedRecord(in: vote, after: record, now: now), let record,
            proposal == nil, undecided == nil, 2 * record.voters.count(where: isDead) < record.voters.count
        else { return }
        propose(accepted, for: .completion, after: record, now: now, into: &actions)
    }

    /// Refuses waiting changes that would add a member that was just removed. Its process is exiting, so the ring could
    /// end up with dead owners only.
    mutating func refuseReturns(of gone: [Member], into actions: inout [ControlAction]) {
        for member in gone {
            while let place = changes.firstIndex(where: { $0.change.joiningNodes.contains(member.id) }) {
                end(place, .refused(.removedMeanwhile(member.name)), into: &actions)
            }
        }
    }

    /// Ends proposals that an adopted record has overtaken.
    mutating func endOvertakenProposals(into actions: inout [ControlAction]) {
        guard let record else { return }
        if let over = proposal, over.record.number <= record.number { proposal = nil }
        guard let proposed = proposedChange, proposed.number <= record.number else { return }
        let distance = record.number.count(after: proposed.number)
        if proposed == record || distance > 0 && distance <= record.ancestors.count && record.descends(from: proposed) {
            end(0, .made(record), into: &actions)
        } else if distance > record.ancestors.count, mayHaveAccepted {
            // The change is too far back for the ring's list of ancestors to show whether it was made.
            end(0, .outcomeUnknown(answered: changes[0].answered.sorted(), silent: []), into: &actions)
        } else {
            // Another record won. Try the change again on top of it.
            proposedChange = nil
            mayHaveAccepted = false
        }
    }
}
