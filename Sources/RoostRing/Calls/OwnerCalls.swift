import RoostCore

/// Asks the owners of slots: sends a request to each, counts the answers, asks again, gives up at a deadline, and
/// restarts when a new ring changes the owners.
///
/// A request can reach an owner more than once, so carrying it out twice must do no harm.
///
/// ```swift
/// calls.start(request, slot: slot, goal: .quorum, for: caller, timeout: .seconds(3), now: now, into: &actions)
/// calls.answered(call, by: owner, answer, isAccepted: true, now: now, into: &actions)
/// ```
public struct OwnerCalls<Caller: Sendable, Request: Sendable, Answer: Sendable>: Sendable {
    /// Something for the shell to do.
    public enum Action: Sendable {
        /// Send the request to an owner. The answer must return the id.
        case send(CallID, Request, to: NodeID)
        /// The call has ended.
        case finished(Caller, CallResult<Answer>)
    }

    private struct Call: Sendable {
        let caller: Caller
        let request: Request
        /// The slot whose owners are asked; `nil` for a call to certain nodes, whatever the ring says.
        let slot: Slot?
        let goal: CallGoal
        /// Nodes that are not asked.
        let excluded: [NodeID]
        /// The node to ask first if only one is needed.
        let preferred: NodeID?
        let deadline: Instant
        var owners: Owners
        var version: SlotVersion
        /// The positions of owners that were asked and whose answer may still arrive.
        var waiting: UInt8 = 0
        /// The positions of owners that were asked since the last retry.
        var tried: UInt8 = 0
        /// The positions of owners that have accepted.
        var accepted: UInt8 = 0
        /// The positions of owners that have refused, or are not asked.
        var refused: UInt8 = 0
        var votes: [(place: Int, answer: Answer)] = []
        var retryAt: Instant
        /// When a call that needs all owners goes on with a quorum.
        var graceEnd = Instant.distantFuture
    }

    /// An owner that does not answer is asked again after this time.
    private let retryInterval: TimeSpan
    private var callsMax: Int
    private var ring: RingTable?
    private var calls: [CallID: Call] = [:]
    private var lastNumber: UInt64 = 0
    /// When ``timerFired(now:into:)`` is due. It may be too early, never too late.
    public private(set) var nextDeadline = Instant.distantFuture

    /// Creates a value without calls.
    /// - Parameters:
    ///   - retryInterval: the time after which silent owners are asked again.
    ///   - callsMax: the number of calls that can be open at once.
    public init(retryInterval: TimeSpan, callsMax: Int) {
        self.retryInterval = retryInterval
        self.callsMax = callsMax
    }

    /// The number of open calls.
    public var count: Int { calls.count }

    // MARK: Events

    /// Starts a call.
    /// - Parameters:
    ///   - request: the request for each owner.
    ///   - slot: the slot whose owners are asked.
    ///   - goal: the answers that the call needs.
    ///   - caller: returned with the result.
    ///   - excluded: owners that are not asked. They count as if they had refused.
    ///   - preferred: the node to ask first if only one is needed.
    ///   - timeout: the time after which the call gives up.
    ///   - now: the current time.
    ///   - actions: receives the actions.
    public mutating func start(
        _ request: Request, slot: Slot, goal: CallGoal, for caller: Caller, without excluded: [NodeID] = [],
        preferring preferred: NodeID? = nil, timeout: TimeSpan, now: Instant, into actions: inout [Action]
    ) {
        guard let ring, ring.contains(slot) else { return actions.append(.finished(caller, CallResult(.noRing))) }
        let call = Call(
            caller: caller, request: request, slot: slot, goal: goal, excluded: excluded, preferred: preferred,
            deadline: now + timeout, owners: ring.owners(of: slot), version: ring.version(of: slot),
            retryAt: now + retryInterval)
        begin(call, now: now, into: &actions)
    }

    /// Starts a call to certain nodes, which need not be owners any more. A new ring does not change it. For the goals
    /// `one` and `answers`, the call ends as soon as too few of them can be reached.
    public mutating func start(
        _ request: Request, of nodes: Owners, goal: CallGoal, for caller: Caller, timeout: TimeSpan, now: Instant,
        into actions: inout [Action]
    ) {
        let call = Call(
            caller: caller, request: request, slot: nil, goal: goal, excluded: [], preferred: nil,
            deadline: now + timeout, owners: nodes, version: 0, retryAt: now + retryInterval)
        begin(call, now: now, into: &actions)
    }

    /// Counts an owner's answer.
    /// - Parameters:
    ///   - id: the id that the request was sent with.
    ///   - owner: the node that answers.
    ///   - answer: its answer.
    ///   - isAccepted: whether the owner did what it was asked for.
    ///   - now: the current time.
    ///   - actions: receives the actions.
    public mutating func answered(
        _ id: CallID, by owner: NodeID, _ answer: Answer, isAccepted: Bool, now: Instant,
        into actions: inout [Action]
    ) {
        guard let place = calls[id]?.owners.firstIndex(of: owner), let index = calls.index(forKey: id) else { return }
        let bit: UInt8 = 1 << UInt8(place)
        guard (calls.values[index].accepted | calls.values[index].refused) & bit == 0 else { return }
        calls.values[index].waiting &= ~bit
        calls.values[index].votes.append((place, answer))
        if isAccepted { calls.values[index].accepted |= bit } else { calls.values[index].refused |= bit }
        proceed(id, now: now, into: &actions)
    }

    /// A request did not reach an owner, or the answer is lost. The owner is asked again later.
    public mutating func failed(_ id: CallID, at owner: NodeID, now: Instant, into actions: inout [Action]) {
        guard let place = calls[id]?.owners.firstIndex(of: owner), let index = calls.index(forKey: id) else { return }
        calls.values[index].waiting &= ~(1 << UInt8(place))
        proceed(id, now: now, into: &actions)
    }

    /// A node can be reached again: it gets the requests that did not reach it.
    public mutating func reachable(_ owner: NodeID, now: Instant, into actions: inout [Action]) {
        for id in calls.keys.sorted() {
            guard let call = calls[id], let place = call.owners.firstIndex(of: owner) else { continue }
            let bit: UInt8 = 1 << UInt8(place)
            guard (call.waiting | call.accepted | call.refused) & bit == 0 else { continue }
            // If one owner is enough and another one is being asked, this one is not needed yet.
            if call.goal == .one, call.waiting != 0 { continue }
            send(id, to: bit, into: &actions)
        }
    }

    /// Uses a new ring. Calls to slots whose owners have changed start again.
    public mutating func adopt(_ ring: RingTable, now: Instant, into actions: inout [Action]) {
        self.ring = ring
        for id in calls.keys.sorted() {
            guard let index = calls.index(forKey: id) else { continue }
            let call = calls.values[index]
            guard let slot = call.slot, ring.contains(slot), ring.version(of: slot) != call.version else { continue }
            calls.remove(at: index)
            var next = call
            next.owners = ring.owners(of: slot)
            next.version = ring.version(of: slot)
            (next.waiting, next.tried, next.accepted, next.refused, next.votes) = (0, 0, 0, 0, [])
            next.graceEnd = .distantFuture
            next.retryAt = now + retryInterval
            begin(next, now: now, into: &actions)
        }
    }

    /// Asks silent owners again and ends calls whose time is over.
    public mutating func timerFired(now: Instant, into actions: inout [Action]) {
        nextDeadline = .distantFuture
        for id in calls.keys.sorted() {
            guard let index = calls.index(forKey: id) else { continue }
            if calls.values[index].deadline <= now {
                end(id, .timedOut, into: &actions)
                continue
            }
            if calls.values[index].retryAt <= now {
                calls.values[index].retryAt = now + retryInterval
                retry(id, into: &actions)
            }
            proceed(id, now: now, into: &actions)
        }
    }

    /// Ends all open calls. Later ones end at once.
    public mutating func close(into actions: inout [Action]) {
        callsMax = 0
        for id in calls.keys.sorted() { end(id, .timedOut, into: &actions) }
    }

    // MARK: Calls

    private mutating func begin(_ call: Call, now: Instant, into actions: inout [Action]) {
        guard calls.count < callsMax else { return actions.append(.finished(call.caller, CallResult(.overloaded))) }
        lastNumber += 1
        let id = CallID(number: lastNumber)
        var call = call
        for place in call.owners.indices where call.excluded.contains(call.owners[place]) {
            call.refused |= 1 << UInt8(place)
        }
        let missing = OwnerCalls.everybody(in: call) & ~call.refused
        let places = call.goal == .one ? nextPlace(of: call) : missing
        calls[id] = call
        send(id, to: places, into: &actions)
        proceed(id, now: now, into: &actions)
    }

    private mutating func send(_ id: CallID, to places: UInt8, into actions: inout [Action]) {
        guard let index = calls.index(forKey: id) else { return }
        calls.values[index].waiting |= places
        calls.values[index].tried |= places
        let call = calls.values[index]
        for place in call.owners.indices where places & 1 << UInt8(place) != 0 {
            actions.append(.send(id, call.request, to: call.owners[place]))
        }
    }

    /// Ends the call if its goal is reached or out of reach; otherwise asks the next owner if only one is needed.
    private mutating func proceed(_ id: CallID, now: Instant, into actions: inout [Action]) {
        guard let call = calls[id] else { return }
        switch call.goal {
        case .one:
            if call.accepted != 0 { return end(id, .reached, into: &actions) }
            if call.waiting == 0 {
                let next = nextPlace(of: call)
                // The others cannot be reached now. What a quorum does not have was never stored.
                if next == 0, !call.owners.canReachQuorum(without: call.refused) {
                    return end(id, .refused, into: &actions)
                }
                if next == 0, call.slot == nil { return end(id, .timedOut, into: &actions) }
                send(id, to: next, into: &actions)
            }
        case .quorum:
            if call.owners.isQuorum(call.accepted) { return end(id, .reached, into: &actions) }
            if !call.owners.canReachQuorum(without: call.refused) { return end(id, .refused, into: &actions) }
        case .all(let grace):
            if !call.owners.canReachQuorum(without: call.refused) { return end(id, .refused, into: &actions) }
            guard call.owners.isQuorum(call.accepted) else { break }
            if call.waiting == 0 || call.graceEnd <= now { return end(id, .reached, into: &actions) }
            if call.graceEnd == .distantFuture { calls[id]?.graceEnd = now + grace }
        case .answers(let grace):
            if call.waiting == 0 {
                if call.owners.isQuorum(call.accepted | call.refused) { return end(id, .reached, into: &actions) }
                if call.slot == nil { return end(id, .timedOut, into: &actions) }
            }
            guard call.owners.isQuorum(call.accepted) else { break }
            if call.graceEnd <= now { return end(id, .reached, into: &actions) }
            if call.graceEnd == .distantFuture { calls[id]?.graceEnd = now + grace }
        }
        guard let call = calls[id] else { return }
        nextDeadline = min(nextDeadline, call.deadline, call.retryAt, call.graceEnd)
    }

    private mutating func end(_ id: CallID, _ end: CallResult<Answer>.End, into actions: inout [Action]) {
        guard let call = calls.removeValue(forKey: id) else { return }
        func votes(_ places: UInt8) -> [CallResult<Answer>.Vote] {
            call.votes.filter { places & 1 << UInt8($0.place) != 0 }.map { (call.owners[$0.place], $0.answer) }
        }
        let silent = call.owners.indices.filter { (call.accepted | call.refused) & 1 << UInt8($0) == 0 }
        let result = CallResult(
            end, of: call.owners, accepted: votes(call.accepted), refused: votes(call.refused),
            silent: silent.map { call.owners[$0] })
        actions.append(.finished(call.caller, result))
    }

    /// Asks silent owners again. If only one is needed, a slow owner gets company first.
    private mutating func retry(_ id: CallID, into actions: inout [Action]) {
        guard let call = calls[id] else { return }
        let missing = OwnerCalls.everybody(in: call) & ~(call.accepted | call.refused)
        guard call.goal == .one else { return send(id, to: missing, into: &actions) }
        let next = nextPlace(of: call)
        if next == 0 { calls[id]?.tried = 0 }
        send(id, to: next == 0 ? missing : next, into: &actions)
    }

    /// The next owner to ask if only one is needed: the preferred one, then in the ring's order; 0 if all were asked
    /// since the last retry.
    private func nextPlace(of call: Call) -> UInt8 {
        let left = OwnerCalls.everybody(in: call) & ~(call.refused | call.tried)
        if let preferred = call.preferred, let place = call.owners.firstIndex(of: preferred) {
            let bit: UInt8 = 1 << UInt8(place)
            if left & bit != 0 { return bit }
        }
        return left & (~left &+ 1)
    }

    private static func everybody(in call: Call) -> UInt8 {
        1 << UInt8(call.owners.count) - 1
    }
}
