import RoostCore
import RoostFrames
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostSession

/// Passes events to ``GatewayCalls``, and the results to those who have asked.
extension GatewayMachine {
    /// Starts a call to the owners of a mailbox.
    mutating func call(_ caller: GatewayCall, now: Instant, into actions: inout [ShardAction]) {
        guard var slot = view.ring?.slot(of: caller.mailbox) else {
            return finished(caller, GatewayCalls.Answers(.noRing), now: now, into: &actions)
        }
        if view.ring?.hasRegions == true, let ring = view.ring {
            slot = view.slot(of: caller.mailbox, in: ring)
            registers.doubt(caller.mailbox, at: slot, for: calls.nextToken, &view, now: now, into: &actions)
        }
        stepCalls(now: now, into: &actions) { $0.start(caller, at: slot, now: now, into: &$1) }
    }

    /// Starts a request of the shell. A listing and a backup name their slot, and all others name a mailbox.
    mutating func start(_ request: MailboxRequest, token: UInt64, now: Instant, into actions: inout [ShardAction]) {
        let caller = GatewayCall.mailbox(MailboxQuestion(request), token: token)
        switch request {
        case .accounts(let slot, _):
            stepCalls(now: now, into: &actions) { $0.start(caller, at: slot, now: now, into: &$1) }
        case .backup(let call):
            guard let ring = view.ring, ring.contains(call.slot), case let owners = ring.owners(of: call.slot),
                owners.allSatisfy({ view.offers(.backup, $0) }), call.owner.map({ owners.contains($0) }) ?? true
            else { return actions.append(.mailboxAnswer(token: token, .unavailable)) }
            stepCalls(now: now, into: &actions) { $0.start(caller, at: call.slot, now: now, into: &$1) }
        default:
            call(caller, now: now, into: &actions)
        }
    }

    /// Gives up a gap. A group's sequencer repeats each number in its window or backlog, so these are read first.
    mutating func giveUp(_ gap: Gap, of sender: Address, now: Instant, into actions: inout [ShardAction]) {
        guard sender.isGroup else { return close(gap, of: sender, now: now, into: &actions) }
        // A replay can bring back a message of a forgotten membership, without the marks that have passed it.
        guard gap.from > 1 || view.ring?.explainsGaps == true else { return }
        registers.read(sender.part(.order), for: .gap(gap, group: sender), &view, now: now, into: &actions)
    }

    /// Asks all owners of a mailbox to close a gap.
    mutating func close(_ gap: Gap, of sender: Address, now: Instant, into actions: inout [ShardAction]) {
        guard let ring = view.ring, ring.restoration?.isUnderWay != true,
            ring.members.allSatisfy({ view.offers(.gaps, $0.id) }),
            view.unreachable.isDisjoint(with: ring.owners(of: view.slot(of: gap.user, in: ring)))
        else { return }
        call(.gap(gap, sender: sender), now: now, into: &actions)
    }

    /// Handles an owner's answer to a call.
    mutating func answered(_ reply: GatewayReply, by owner: NodeID, now: Instant, into actions: inout [ShardAction]) {
        switch reply.kind {
        case .stale(let epoch):
            if let time = view.retryTime(afterStale: epoch, now: now) { calls.retry(reply.token, by: time) }
        case .refused(.blocked, _):
            guard let people = calls.checkBlock(reply.token.call) else { return }
            registers.read(people, for: .block(reply.token.call), &view, now: now, into: &actions)
        default:
            stepCalls(now: now, into: &actions) { $0.answered(reply, by: owner, now: now, into: &$1) }
        }
    }

    /// Passes an event to the calls and carries out the resulting actions.
    mutating func stepCalls(
        now: Instant, into actions: inout [ShardAction],
        _ event: (inout GatewayCalls, inout [GatewayCalls.Calls.Action]) -> Void
    ) {
        // Moved out and back: with a second reference, each event would allocate a new buffer.
        var output = exchange(&callActions, with: [])
        event(&calls, &output)
        var next = 0
        while next < output.count, calls.send(&output, from: &next, &view, now: now, into: &actions) {
            if case .finished(let caller, let answers) = output[next] {
                finished(caller, answers, now: now, into: &actions)
            }
            next += 1
        }
        if next > 0 { output.removeAll(keepingCapacity: true) }
        callActions = output
    }

    mutating func finished(
        _ caller: GatewayCall, _ answers: GatewayCalls.Answers, now: Instant, into actions: inout [ShardAction]
    ) {
        switch caller {
        case .batch(let batch):
            if let need = batch.need(after: answers, now: now) {
                return meet(need, of: batch.session, now: now, into: &actions)
            }
            // A client that has gone may never retry, so its copy goes on without it.
            if let question = batch.copyTop, sessions.index(forKey: batch.session) == nil {
                return call(.question(question, batch.asker), now: now, into: &actions)
            }
            advance(batch.session, now: now, into: &actions) { session, _, output in
                if let copy = session.batches.stored(batch, now: now) { return copy }
                session.machine.batchSent(batch.key, into: &output)
                return nil
            }
        case .question(let purpose, let asker):
            let facts = answers.accepted.map(\.answer).facts
            guard sessions.index(forKey: asker.session) != nil else {
                guard case .copyTop(let key, let batch) = purpose, answers.end == .reached else { return }
                let copy: SessionNeed = .copy(batch, of: key, after: facts, by: asker, view, now: now)
                return meet(copy, of: asker.session, now: now, into: &actions)
            }
            let error: ErrorFrame? =
                answers.end == .reached
                ? contactLimits.refusal(of: purpose, facts, by: asker.user, now: now)
                : ErrorFrame(.unavailable, "only \(answers.tally) answered in time: try again")
            advance(asker.session, now: now, into: &actions) { session, view, output in
                guard let error else {
                    return session.answered(purpose, of: asker, facts, &view, now: now, into: &output)
                }
                return session.failed(purpose, error, isTimeout: answers.end == .timedOut, now: now, into: &output)
            }
        case .fetch(let key, let from, _, let asker):
            fetched(key, from: from, for: asker.session, answers, now: now, into: &actions)
        case .gap(let gap, let sender):
            // If an owner's promise is missing, the next look for gaps begins again.
            guard answers.end == .reached, answers.accepted.count == answers.owners?.count else { return }
            // A client can leave a gap by itself, but a group cannot.
            if sender.isGroup, view.ring?.explainsGaps == false {
                var loss: DataLoss = DataLoss(cause: .damagedLog)
                let count: UInt64 = gap.upTo.count(after: gap.from.previous)
                loss.messages = [.init(sender: sender, recipient: gap.user, count: count)]
                actions.append(.lost(loss))
            }
            view.sendToOwners(of: gap.user, .closeGap(.init(token: 0, gap: gap, isFinal: true)), into: &actions)
        case .mailbox(let question, let token):
            switch question.outcome(of: answers) {
            case .answer(let answer): actions.append(.mailboxAnswer(token: token, answer))
            case .ask(let next): call(.mailbox(next, token: token), now: now, into: &actions)
            }
        }
    }
}

extension RingTable {
    /// Whether a region was restored, rewound or unlinked. The operators know of that loss.
    fileprivate var explainsGaps: Bool {
        restoration != nil || regionSlots.contains { $0.restoration != nil || $0.region.isRetired }
    }
}
