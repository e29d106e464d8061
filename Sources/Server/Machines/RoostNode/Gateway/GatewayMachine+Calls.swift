import RoostCore
import RoostMessages
import RoostRing

/// The gateway's calls to owners. `OwnerCalls` counts the answers, retries, and restarts on a new ring.
extension GatewayMachine {
    typealias Calls = OwnerCalls<GatewayCall, Slot, GatewayReply.Kind>
    typealias Answers = CallResult<GatewayReply.Kind>

    /// Starts a call to the owners of a mailbox.
    mutating func call(
        _ caller: GatewayCall, goal: CallGoal = .quorum, timeout: TimeSpan = GatewayMachine.operationDeadline,
        now: Instant, into actions: inout [ShardAction]
    ) {
        guard var slot = ring?.slot(of: caller.mailbox) else {
            return finished(caller, Answers(.noRing), now: now, into: &actions)
        }
        if ring?.hasRegions == true, let ring {
            slot = self.slot(of: caller.mailbox, in: ring)
            doubt(caller.mailbox, at: slot, for: GatewayToken(calls.nextID.number), in: ring, now: now, into: &actions)
        }
        stepCalls(now: now, into: &actions) { calls, output in
            calls.start(slot, slot: slot, goal: goal, for: caller, timeout: timeout, now: now, into: &output)
        }
    }

    /// Handles an owner's answer to a call.
    mutating func answered(_ reply: GatewayReply, by owner: NodeID, now: Instant, into actions: inout [ShardAction]) {
        let id = CallID(number: reply.token.rawValue)
        var isAccepted = true
        switch reply.kind {
        case .stale(let epoch):
            if let time = retryTime(afterStale: epoch, now: now) { calls.retry(id, by: time) }
            return
        case .refused(.blocked, _):
            return checkBlock(id, now: now, into: &actions)
        case .refused, .behind:
            isAccepted = false
        case .fetched(let answer):
            if case .fetch(_, let from, _, _) = calls.caller(of: id), answer.continues(at: from) {
                calls.settleForQuorum(id)
            }
        case .facts(let facts):
            if case .question(.checkRead(_, let upTo, _), _) = calls.caller(of: id), upTo <= facts.watermark {
                calls.settleForQuorum(id)
            }
        default:
            break
        }
        stepCalls(now: now, into: &actions) { calls, output in
            calls.answered(id, by: owner, reply.kind, isAccepted: isAccepted, now: now, into: &output)
        }
    }

    /// When to ask an owner again that uses another version of the slot. If this node's ring is newer, the owner will
    /// have it in a moment. Otherwise `nil`: the operation restarts when the newer ring arrives.
    func retryTime(afterStale epoch: Epoch, now: Instant) -> Instant? {
        epoch < ring?.epoch ?? 0 ? now + GatewayMachine.staleRetryInterval : nil
    }

    /// Passes an event to the calls and carries out the resulting actions.
    mutating func stepCalls(
        now: Instant, into actions: inout [ShardAction], _ event: (inout Calls, inout [Calls.Action]) -> Void
    ) {
        // Moved out and back: with a second reference, each event would allocate a new buffer.
        var output = exchange(&callActions, with: [])
        event(&calls, &output)
        var next = 0
        // The owners of a call share one message.
        var latest: (id: CallID, message: PeerMessage)?
        while next < output.count {
            switch output[next] {
            case .send(let id, let slot, let owner), .resend(let id, let slot, let owner):
                if latest?.id != id {
                    let isFirst = if case .send = output[next] { true } else { false }
                    latest = message(of: id, to: slot, isRepeated: !isFirst).map { (id, $0) }
                }
                if let latest { actions.append(.send(owner, latest.message)) }
                if unreachable.contains(owner) { calls.failed(id, at: owner, now: now, into: &output) }
            case .finished(let caller, let answers):
                finished(caller, answers, now: now, into: &actions)
            }
            next += 1
        }
        if next > 0 { output.removeAll(keepingCapacity: true) }
        callActions = output
    }

    private mutating func message(of id: CallID, to slot: Slot, isRepeated: Bool) -> PeerMessage? {
        guard let version = ring?.version(of: slot), let caller = calls.caller(of: id) else { return nil }
        let kind = caller.request(token: GatewayToken(id.number), isRepeated: isRepeated)
        let isPinned = isRepeated && homes.pinnedCalls.contains(id)
        return .request(ReplicaRequest(slot: slot, version: version, kind: kind).pinned(isPinned))
    }

    mutating func finished(
        _ caller: GatewayCall, _ answers: Answers, now: Instant, into actions: inout [ShardAction]
    ) {
        switch caller {
        case .batch(let batch):
            replicated(batch, answers, now: now, into: &actions)
        case .question(let purpose, let asker):
            answered(purpose, of: asker, answers, now: now, into: &actions)
        case .fetch(let key, let from, _, let asker):
            fetched(key, from: from, for: asker.session, answers, now: now, into: &actions)
        case .gap(let gap):
            promised(gap, answers, into: &actions)
        case .mailbox(let question, let token):
            switch question.outcome(of: answers) {
            case .answer(let answer): actions.append(.mailboxAnswer(token: token, answer))
            case .ask(let next): call(.mailbox(next, token: token), now: now, into: &actions)
            }
        }
    }
}

extension CallResult {
    /// Says how many owners have accepted, such as `1 of 3 nodes`.
    var tally: String { "\(accepted.count) of \(owners?.count ?? 0) nodes" }
}
