import RoostCore
import RoostRing

/// The gateway's calls to owners. `OwnerCalls` counts the answers, retries, and restarts on a new ring.
extension GatewayMachine {
    typealias Calls = OwnerCalls<GatewayCall, ReplicaRequest, GatewayReply.Kind>
    typealias Answers = CallResult<GatewayReply.Kind>

    /// The token for the request of the next call.
    var nextCallToken: GatewayToken { mutating get { GatewayToken(calls.nextID.number) } }

    /// Asks the owners of a mailbox. The request must have ``nextCallToken``.
    mutating func call(
        _ kind: ReplicaRequest.Kind, at mailbox: Address, goal: CallGoal = .quorum, for caller: GatewayCall,
        timeout: TimeSpan = GatewayMachine.operationDeadline, now: Instant, into actions: inout [ShardAction]
    ) {
        guard let ring else { return finished(caller, Answers(.noRing), now: now, into: &actions) }
        let slot = ring.slot(of: mailbox)
        let request = ReplicaRequest(slot: slot, version: ring.version(of: slot), kind: kind)
        stepCalls(now: now, into: &actions) { calls, output in
            calls.start(request, slot: slot, goal: goal, for: caller, timeout: timeout, now: now, into: &output)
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
        case .refused:
            isAccepted = false
        case .fetched(let answer):
            if case .fetch(_, let from, _) = calls.caller(of: id), !answer.messages.isEmpty || answer.watermark >= from
            {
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
        while next < output.count {
            switch output[next] {
            case .send(let id, let request, let owner):
                actions.append(.send(owner, .request(request)))
                if !unreachable.isEmpty, unreachable.contains(owner) {
                    calls.failed(id, at: owner, now: now, into: &output)
                }
            case .resend(let id, let request, let owner):
                let version = ring?.version(of: request.slot) ?? request.version
                actions.append(.send(owner, .request(request.repeated(GatewayToken(id.number), version: version))))
            case .finished(let caller, let answers):
                finished(caller, answers, now: now, into: &actions)
            }
            next += 1
        }
        if next > 0 { output.removeAll(keepingCapacity: true) }
        callActions = output
    }

    private mutating func finished(
        _ caller: GatewayCall, _ answers: Answers, now: Instant, into actions: inout [ShardAction]
    ) {
        switch caller {
        case .batch(let batch):
            replicated(batch, answers, now: now, into: &actions)
        case .question(let purpose, let session):
            answered(purpose, of: session, answers, now: now, into: &actions)
        case .fetch(let key, let from, let session):
            fetched(key, from: from, for: session, answers, now: now, into: &actions)
        case .mailbox(let question, let token):
            switch answers.end == .reached
                ? question.outcome(of: answers.accepted.map(\.answer)) : .answer(.unavailable)
            {
            case .answer(let answer): actions.append(.mailboxAnswer(token: token, answer))
            case .ask(let next): ask(next, token: token, now: now, into: &actions)
            }
        }
    }

    /// Starts a question of the shell. Answered by `mailboxAnswer` with its token.
    mutating func ask(_ question: MailboxQuestion, token: UInt64, now: Instant, into actions: inout [ShardAction]) {
        let (mailbox, request) = question.request(token: nextCallToken)
        call(request, at: mailbox, for: .mailbox(question, token: token), now: now, into: &actions)
    }
}

extension CallResult {
    /// Says how many owners have accepted, such as `1 of 3 nodes`.
    var tally: String { "\(accepted.count) of \(owners?.count ?? 0) nodes" }
}
