import OrderedCollections
import RoostCore
import RoostMessages
import RoostRegisters
import RoostRing

/// Runs the moves of a shard's users. Any owner that has a fence finishes its move, so none depends on the operator's
/// command, or on one node.
struct HomeMoves: Sendable {
    private typealias Calls = OwnerCalls<Address, Request, GatewayReply.Kind>

    private struct Request: Sendable {
        let slot: Slot
        /// The version that a source had at its first page; `nil` for the current one.
        var version: SlotVersion?
        let kind: @Sendable (GatewayToken) -> ReplicaRequest.Kind
    }

    private struct Work: Sendable {
        var move: HomeMove
        /// When to begin; `nil` while a request is open.
        var beginAt: Instant?
        var pause: TimeSpan = .milliseconds(100)
        var sourceVersion: SlotVersion = 0
        /// Whether a fence has come since the move last began.
        var hasNews: Bool = false
    }

    private static let runningMax: Int = 16
    private static let takeoverDelay: TimeSpan = .seconds(3)
    private static let grace: TimeSpan = .milliseconds(250)

    private var ring: RingTable?
    private var moves: OrderedDictionary<Address, Work> = [:]
    private var calls: Calls
    private var callActions: [Calls.Action] = []
    private(set) var nextDeadline: Instant = .distantFuture

    init(token: GatewayToken) {
        calls = Calls(retryInterval: .seconds(1), callsMax: HomeMoves.runningMax, firstID: token.first(of: .moves).call)
    }

    var count: Int { moves.count }

    mutating func adopt(_ ring: RingTable, now: Instant) {
        self.ring = ring
        calls.adopt(ring, now: now, into: &callActions)
    }

    mutating func replied(_ reply: GatewayReply, from owner: NodeID, now: Instant) {
        let isAccepted: Bool
        switch reply.kind {
        case .stale: return
        case .page, .fetched, .confirmed: isAccepted = true
        default: isAccepted = false
        }
        calls.answered(reply.token.call, by: owner, reply.kind, isAccepted: isAccepted, now: now, into: &callActions)
    }

    /// Begins and continues moves. Call it after each event.
    mutating func advance(
        _ registers: inout RegisterOperations, _ view: inout GatewayView, replica: inout ReplicaMachine,
        handoff: inout SlotHandoff, now: Instant, into actions: inout [ShardAction]
    ) {
        for (user, stage) in replica.takeUnfinishedMoves() {
            guard let home = ring?.clusterID else { continue }
            // A target only has to clean up after a move that was given up.
            let rank: Int = (view.rank(for: user) ?? Owners.countMax) + (stage == .arriving ? Owners.countMax : 0)
            let turn: Instant = now + HomeMoves.takeoverDelay * UInt64(rank)
            if let planned = moves[user]?.beginAt { moves[user]?.beginAt = min(planned, turn) }
            moves[user, default: Work(move: HomeMove(user, from: home), beginAt: turn)].hasNews = true
        }
        for user in replica.takeSettledMoves() {
            // The third owner may have missed a part of the copy, or the last mark.
            if let slot = ring?.slot(of: user) { handoff.compare(slot, now: now) }
        }
        guard !moves.isEmpty, let ring else { return nextDeadline = .distantFuture }
        if now >= nextDeadline { tick(&registers, &view, now: now, into: &actions) }
        while case let answers = registers.takeMoveAnswers(), !answers.isEmpty || !callActions.isEmpty {
            for (user, answer) in answers {
                step(user, &registers, &view, now: now, into: &actions) {
                    $0.markAnswered(answer, targets: ring.activeRegions, now: now)
                }
            }
            for action in exchange(&callActions, with: []) {
                switch action {
                case .send(let id, let request, let owner), .resend(let id, let request, let owner):
                    let message = ReplicaRequest(
                        slot: request.slot, version: request.version ?? ring.version(of: request.slot),
                        kind: request.kind(GatewayToken(id.number)))
                    actions.append(.send(owner, .request(message)))
                case .finished(let user, let result):
                    step(user, &registers, &view, now: now, into: &actions) { $0.ownersAnswered(result, now: now) }
                }
            }
        }
        if nextDeadline == .distantFuture { nextDeadline = now + .milliseconds(50) }
    }

    private mutating func tick(
        _ registers: inout RegisterOperations, _ view: inout GatewayView, now: Instant,
        into actions: inout [ShardAction]
    ) {
        nextDeadline = .distantFuture
        calls.timerFired(now: now, into: &callActions)
        let room: Int = HomeMoves.runningMax - moves.values.count { $0.beginAt == nil }
        for user in moves.filter({ now >= $0.value.beginAt ?? .distantFuture }).keys.prefix(room) {
            moves[user]?.beginAt = nil
            moves[user]?.hasNews = false
            step(user, &registers, &view, now: now, into: &actions) { $0.begin() }
        }
    }

    private mutating func step(
        _ user: Address, _ registers: inout RegisterOperations, _ view: inout GatewayView, now: Instant,
        into actions: inout [ShardAction], _ event: (inout HomeMove) -> HomeMove.Action
    ) {
        guard let ring, let index = moves.index(forKey: user) else { return }
        let (source, timeout): (Slot, TimeSpan) = (ring.slot(of: user), GatewayMachine.operationDeadline)
        let version: SlotVersion = moves.values[index].sourceVersion
        switch event(&moves.values[index].move) {
        case .change(let change, let region):
            registers.operate(
                change, key: user.part(.home), in: region, for: .move(user), &view, now: now, into: &actions)
        case .export(let move):
            moves.values[index].sourceVersion = ring.version(of: source)
            let request = Request(slot: source) { .exportAccount(token: $0, user: user, move: move, after: nil) }
            let goal: CallGoal = .answers(grace: HomeMoves.grace)
            calls.start(request, slot: source, goal: goal, for: user, timeout: timeout, now: now, into: &callActions)
        case .copy(.page(let cursor, let owner), let move, _):
            let request = Request(slot: source, version: version) {
                .exportAccount(token: $0, user: user, move: move, after: cursor)
            }
            calls.start(
                request, of: Owners([owner]), goal: .one, for: user, timeout: timeout, now: now, into: &callActions)
        case .copy(.fetch(let fetch, let owner), _, _):
            let call = BackupCall(slot: source, kind: .fetch(fetch, from: owner))
            let request = Request(slot: source, version: version) { call.request(token: $0) }
            calls.start(
                request, of: Owners([owner]), goal: .one, for: user, timeout: timeout, now: now, into: &callActions)
        case .copy(.write(let data), _, let region):
            guard let slot = ring.slot(of: user, in: region) else { return pause(at: index, now: now) }
            let request = Request(slot: slot) { .restore(token: $0, data) }
            calls.start(request, slot: slot, goal: .quorum, for: user, timeout: timeout, now: now, into: &callActions)
        case .end where !moves.values[index].hasNews:
            moves.remove(at: index)
        case .pause, .end:
            pause(at: index, now: now)
        }
    }

    private mutating func pause(at index: Int, now: Instant) {
        let pause: TimeSpan = moves.values[index].pause
        moves.values[index].beginAt = now + pause
        moves.values[index].pause = min(pause * 2, HomeMoves.takeoverDelay)
    }
}
