import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing
import RoostServerCore
import RoostSession

/// A gateway's calls to owners. `OwnerCalls` counts the answers, retries, and restarts on a new ring. This type makes
/// the requests, and knows what each answer means for a call.
package struct GatewayCalls: Sendable {
    package typealias Calls = OwnerCalls<GatewayCall, Slot, GatewayReply.Kind>
    typealias Answers = CallResult<GatewayReply.Kind>

    /// The limits of the sessions keep the number of calls far below this.
    private static let callsMax = 1 << 20
    private static let backupDeadline: TimeSpan = .seconds(10)
    /// How long a backup waits for the last owner. An account's version is stable only if the same owners list it.
    private static let backupGrace: TimeSpan = .milliseconds(250)

    private var calls: Calls
    /// The batches whose recipient's block list is being read.
    private var blockChecks: Set<CallID> = []
    /// Calls about an address that exists nowhere. Local owners answer them as they do without regions.
    private var pinned: Set<CallID> = []

    package init(firstToken: GatewayToken) {
        calls = Calls(retryInterval: GatewayMachine.retryInterval, callsMax: Self.callsMax, firstID: firstToken.call)
    }

    package var count: Int { calls.count }
    var awaitedSlots: [Slot] { calls.requests }
    /// The token that the next call gets.
    var nextToken: GatewayToken { GatewayToken(calls.nextID.number) }

    func caller(of token: GatewayToken) -> GatewayCall? { calls.caller(of: token.call) }

    /// Whether a call is open, and ends if its region is cut off. A session would repeat the check of a read at once.
    func mayEnd(_ token: GatewayToken) -> Bool {
        if case .question(.checkRead, _) = caller(of: token) { false } else { caller(of: token) != nil }
    }

    // MARK: Starting and ending

    /// Starts a call to the owners of a slot.
    package mutating func start(_ caller: GatewayCall, at slot: Slot, now: Instant, into output: inout [Calls.Action]) {
        var (goal, timeout): (CallGoal, TimeSpan) = (.quorum, GatewayMachine.operationDeadline)
        switch caller {
        case .batch(let batch): timeout = batch.deadline.since(now)
        // A message without `sent`, and its ack, may be on one owner only.
        case .question(.checkRead, _): goal = .all(grace: .seconds(3))
        // A single owner may hold a message that the others refused. It answers last, because it reads its log first.
        // So the call waits for all owners until one of them has news.
        case .fetch: goal = .all(grace: GatewayMachine.retryInterval)
        // Any one owner may hold a missing message.
        case .gap: goal = .all(grace: GatewayMachine.operationDeadline)
        case .mailbox(.backup(let call), _):
            (goal, timeout) = (.answers(grace: Self.backupGrace), Self.backupDeadline)
            guard let owner = call.owner else { break }
            return calls.start(
                slot, of: Owners([owner]), goal: .one, for: caller, timeout: timeout, now: now, into: &output)
        case .question, .mailbox: break
        }
        calls.start(slot, slot: slot, goal: goal, for: caller, timeout: timeout, now: now, into: &output)
    }

    @discardableResult
    mutating func cancel(_ token: GatewayToken) -> GatewayCall? { calls.cancel(token.call) }

    /// The open calls that meet a condition, oldest first.
    func tokens(where condition: (GatewayCall) -> Bool) -> [GatewayToken] {
        calls.ids(where: condition).map { GatewayToken($0.number) }
    }

    mutating func redirect(_ token: GatewayToken, to slot: Slot, now: Instant, into output: inout [Calls.Action]) {
        calls.redirect(token.call, to: slot, slot, now: now, into: &output)
    }

    /// Has the owners of a call answer it although its address exists nowhere.
    mutating func pin(_ token: GatewayToken, now: Instant) {
        pinned.insert(token.call)
        calls.retry(token.call, by: now)
    }

    // MARK: The cluster's events

    /// Handles an owner's answer, unless it reports a block.
    package mutating func answered(
        _ reply: GatewayReply, by owner: NodeID, now: Instant, into output: inout [Calls.Action]
    ) {
        let id: CallID = reply.token.call
        var isAccepted = true
        switch reply.kind {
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
        calls.answered(id, by: owner, reply.kind, isAccepted: isAccepted, now: now, into: &output)
    }

    mutating func retry(_ token: GatewayToken, by time: Instant) { calls.retry(token.call, by: time) }

    mutating func reachable(_ owner: NodeID, now: Instant, into output: inout [Calls.Action]) {
        calls.reachable(owner, hasLostRequests: true, now: now, into: &output)
    }

    package mutating func adopt(_ ring: RingTable, now: Instant, into output: inout [Calls.Action]) {
        calls.adopt(ring, now: now, into: &output)
    }

    package mutating func tick(now: Instant, into output: inout [Calls.Action]) {
        if !pinned.isEmpty { pinned = pinned.filter { calls.caller(of: $0) != nil } }
        calls.timerFired(now: now, into: &output)
    }

    /// Sends the requests in `output` from `position` on, up to the next call that has ended. Returns whether there is
    /// one: it is then at `position`.
    package mutating func send(
        _ output: inout [Calls.Action], from position: inout Int, _ view: inout GatewayView, now: Instant,
        into actions: inout [ShardAction]
    ) -> Bool {
        // The owners of a call share one message.
        var latest: (id: CallID, message: PeerMessage)?
        while position < output.count {
            switch output[position] {
            case .send(let id, let slot, let owner), .resend(let id, let slot, let owner):
                if latest?.id != id {
                    let isFirst = if case .send = output[position] { true } else { false }
                    latest = message(of: id, to: slot, isRepeated: !isFirst, &view).map { (id, $0) }
                }
                if let latest { actions.append(.send(owner, latest.message)) }
                if view.unreachable.contains(owner) { calls.failed(id, at: owner, now: now, into: &output) }
            case .finished:
                return true
            }
            position += 1
        }
        return false
    }

    private mutating func message(of id: CallID, to slot: Slot, isRepeated: Bool, _ view: inout GatewayView)
        -> PeerMessage?
    {
        guard let version = view.ring?.version(of: slot), let caller = calls.caller(of: id) else { return nil }
        let kind = caller.request(token: GatewayToken(id.number), isRepeated: isRepeated)
        return .request(
            ReplicaRequest(slot: slot, version: version, kind: kind).pinned(isRepeated && pinned.contains(id)))
    }

    // MARK: Blocks

    /// An owner reports that a batch's sender is blocked. It may be out of date, so this returns the register to read.
    package mutating func checkBlock(_ id: CallID) -> Address? {
        guard case .batch(let batch) = calls.caller(of: id), let people = batch.request.recipient.people else {
            return nil
        }
        return blockChecks.insert(id).inserted ? people : nil
    }

    /// Ends the call of a blocked batch, and returns an empty one in its place: the sender gets the usual answers, but
    /// nothing is delivered. Without a block, or if the read fails, the owners that reported one are retried later.
    package mutating func blockKnown(_ id: CallID, _ answer: RegisterAnswer) -> (GatewayCall.Batch, LossReport?)? {
        blockChecks.remove(id)
        guard case .batch(var batch) = calls.caller(of: id), let value = answer.decided,
            case let request = batch.request,
            let first = request.messages.first, let last = request.messages.last, let sender = request.sender.user,
            People(stored: value)?.refuses(sender, at: first.sentAt) == true
        else { return nil }
        let loss = NumberRuns.Run(from: first.number, upTo: last.number).flatMap {
            LossReport(
                withholding: NumberRuns([$0]), request.key, from: request.sender, to: request.recipient)
        }
        // A new call: an owner that kept the messages meanwhile has not counted them as dropped.
        calls.cancel(id)
        (batch.request.floor, batch.request.messages) = (last.number, [])
        return (batch, loss)
    }
}

extension GatewayToken {
    /// The call whose requests carry this token.
    var call: CallID { CallID(number: rawValue) }
}

extension CallResult {
    /// Says how many owners have accepted, such as `1 of 3 nodes`.
    var tally: String { "\(accepted.count) of \(owners?.count ?? 0) nodes" }
}

extension GatewayReply.Fetched {
    /// Whether the answer has this message, or says that it is lost or already stored.
    func continues(at number: StreamNumber) -> Bool {
        watermark >= number || messages.contains { $0.number == number || $0.lostFrom > 0 && $0.lostFrom <= number }
    }
}
