import RoostCore
import RoostServerCore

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
    // Every message is a call. So the methods are inlinable: other modules would otherwise run them unspecialised.

    /// Something for the shell to do.
    public enum Action: Sendable {
        /// Send the request of a call that has just started to an owner. The answer must return the id.
        case send(CallID, Request, to: NodeID)
        /// The same at a later time. Owners may have carried out the request already, and the id may be new.
        case resend(CallID, Request, to: NodeID)
        /// The call has ended.
        case finished(Caller, CallResult<Answer>)
    }

    @usableFromInline
    struct Entry: Sendable {
        @usableFromInline let caller: Caller
        @usableFromInline let request: Request
        @usableFromInline var call: OwnerCall
        @usableFromInline var accepted: [CallResult<Answer>.Vote] = []
        @usableFromInline var refused: [CallResult<Answer>.Vote] = []

        @inlinable
        init(_ caller: Caller, _ request: Request, _ call: OwnerCall) {
            (self.caller, self.request, self.call) = (caller, request, call)
        }
    }

    /// An owner that does not answer is asked again after this time.
    @usableFromInline let retryInterval: TimeSpan
    @usableFromInline var callsMax: Int
    @usableFromInline var ring: RingTable?
    @usableFromInline var entries = DenseTable<CallID, Entry>()
    @usableFromInline var nextNumber: UInt64
    @usableFromInline var earliest = Instant.distantFuture

    /// Creates a value without calls.
    /// - Parameters:
    ///   - retryInterval: the time after which silent owners are asked again.
    ///   - callsMax: the number of calls that can be open at once.
    ///   - firstID: the id of the first call. Later ones count up from it.
    public init(retryInterval: TimeSpan, callsMax: Int, firstID: CallID = CallID(number: 1)) {
        self.retryInterval = retryInterval
        self.callsMax = callsMax
        nextNumber = firstID.number
    }

    /// When ``timerFired(now:into:)`` is due. It may be too early, never too late.
    public var nextDeadline: Instant { earliest }

    /// The number of open calls.
    @inlinable public var count: Int { entries.count }

    /// The requests of the open calls.
    public var requests: [Request] { entries.values.map(\.request) }

    /// The id that the next call gets.
    public var nextID: CallID { CallID(number: nextNumber) }

    /// The caller of an open call.
    @inlinable
    public func caller(of id: CallID) -> Caller? { entries.index(forKey: id).map { entries.values[$0].caller } }

    /// The open calls whose caller meets a condition, oldest first.
    @inlinable
    public func ids(where condition: (Caller) -> Bool) -> [CallID] {
        entries.elements.compactMap { condition($1.caller) ? $0 : nil }.sorted()
    }

    // MARK: The caller's events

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
    @inlinable
    public mutating func start(
        _ request: Request, slot: Slot, goal: CallGoal, for caller: Caller, without excluded: [NodeID] = [],
        preferring preferred: NodeID? = nil, timeout: TimeSpan, now: Instant, into actions: inout [Action]
    ) {
        guard ring?.contains(slot) == true, let version = ring?.version(of: slot), let owners = ring?.owners(of: slot)
        else { return actions.append(.finished(caller, CallResult(.noRing))) }
        let call = OwnerCall(
            slot: slot, version: version, owners: owners, goal: goal, excluded: excluded, preferred: preferred,
            retryAt: now + retryInterval, deadline: now + timeout)
        begin(Entry(caller, request, call), isFirst: true, now: now, into: &actions)
    }

    /// Starts a call to certain nodes, which need not be owners any more. A new ring does not change it. For the goals
    /// `one` and `answers`, the call ends as soon as too few of them can be reached.
    public mutating func start(
        _ request: Request, of nodes: Owners, goal: CallGoal, for caller: Caller, timeout: TimeSpan, now: Instant,
        into actions: inout [Action]
    ) {
        let call = OwnerCall(
            slot: nil, version: 0, owners: nodes, goal: goal, excluded: [], preferred: nil,
            retryAt: now + retryInterval, deadline: now + timeout)
        begin(Entry(caller, request, call), isFirst: true, now: now, into: &actions)
    }

    /// Ends a call without a result. Returns its caller if it was open.
    @discardableResult
    public mutating func cancel(_ id: CallID) -> Caller? { entries.removeValue(forKey: id)?.caller }

    /// Starts a call again with the owners of another slot. Its deadline stays.
    public mutating func redirect(
        _ id: CallID, to slot: Slot, _ request: Request, now: Instant, into actions: inout [Action]
    ) {
        guard let ring, entries[id]?.call.slot ?? slot != slot, let old = entries.removeValue(forKey: id) else {
            return
        }
        let call: OwnerCall = old.call.restarted(at: slot, in: ring, retryAt: now + retryInterval)
        begin(Entry(old.caller, request, call), isFirst: false, now: now, into: &actions)
    }

    /// Lowers a call's goal to a quorum. It counts from the next answer on.
    public mutating func settleForQuorum(_ id: CallID) {
        guard let index = entries.index(forKey: id) else { return }
        entries.values[index].call.settleForQuorum()
    }

    /// Asks a call's silent owners again at this time at the latest.
    public mutating func retry(_ id: CallID, by time: Instant) {
        guard let index = entries.index(forKey: id) else { return }
        entries.values[index].call.retry(by: time)
        earliest = min(earliest, time)
    }

    /// Ends all open calls. Later ones end at once.
    public mutating func close(into actions: inout [Action]) {
        callsMax = 0
        for id in entries.keys.sorted() { end(id, .timedOut, into: &actions) }
    }

    // MARK: The cluster's events

    /// Counts an owner's answer.
    /// - Parameters:
    ///   - id: the id that the request was sent with.
    ///   - owner: the node that answers.
    ///   - answer: its answer.
    ///   - isAccepted: whether the owner did what it was asked for.
    ///   - now: the current time.
    ///   - actions: receives the actions.
    @inlinable
    public mutating func answered(
        _ id: CallID, by owner: NodeID, _ answer: Answer, isAccepted: Bool, now: Instant,
        into actions: inout [Action]
    ) {
        guard let index = entries.index(forKey: id), entries.values[index].call.count(owner, isAccepted: isAccepted)
        else { return }
        if isAccepted {
            entries.values[index].accepted.reserveCapacity(Owners.countMax)
            entries.values[index].accepted.append((owner, answer))
        } else {
            entries.values[index].refused.append((owner, answer))
        }
        proceed(id, at: index, now: now, into: &actions)
    }

    /// A request did not reach an owner, or the answer is lost. The owner is asked again later.
    public mutating func failed(_ id: CallID, at owner: NodeID, now: Instant, into actions: inout [Action]) {
        guard let index = entries.index(forKey: id) else { return }
        entries.values[index].call.failed(at: owner)
        proceed(id, at: index, now: now, into: &actions)
    }

    /// A node can be reached again: it gets the requests that did not reach it. If `hasLostRequests`, those are all
    /// that it has not answered.
    public mutating func reachable(
        _ owner: NodeID, hasLostRequests: Bool = false, now: Instant, into actions: inout [Action]
    ) {
        for id in entries.keys.sorted() {
            guard let index = entries.index(forKey: id) else { continue }
            if hasLostRequests { entries.values[index].call.failed(at: owner) }
            send(id, at: index, to: entries.values[index].call.reachable(owner), into: &actions)
        }
    }

    /// Uses a new ring. Calls to slots whose owners have changed start again.
    public mutating func adopt(_ ring: RingTable, now: Instant, into actions: inout [Action]) {
        self.ring = ring
        for id in entries.keys.sorted() {
            guard let call = entries[id]?.call.restarted(in: ring, retryAt: now + retryInterval),
                let old = entries.removeValue(forKey: id)
            else { continue }
            begin(Entry(old.caller, old.request, call), isFirst: false, now: now, into: &actions)
        }
    }

    /// Asks silent owners again and ends calls whose time is over.
    @inlinable
    public mutating func timerFired(now: Instant, into actions: inout [Action]) {
        guard now >= earliest else { return }
        earliest = .distantFuture
        for id in entries.keys.sorted() {
            guard let index = entries.index(forKey: id) else { continue }
            switch entries.values[index].call.timerFired(now: now, retryInterval: retryInterval) {
            case .end(let reason): end(id, reason, into: &actions)
            case .ask(let places):
                send(id, at: index, to: places, into: &actions)
                proceed(id, at: index, now: now, into: &actions)
            }
        }
    }

    // MARK: Steps

    @inlinable
    mutating func begin(_ entry: consuming Entry, isFirst: Bool, now: Instant, into actions: inout [Action]) {
        guard entries.count < callsMax else { return actions.append(.finished(entry.caller, CallResult(.overloaded))) }
        let id = CallID(number: nextNumber)
        nextNumber += 1
        let places = entry.call.begin()
        let index = entries.append(entry, forKey: id)
        send(id, at: index, to: places, isFirst: isFirst, into: &actions)
        proceed(id, at: index, now: now, into: &actions)
    }

    @inlinable
    func send(_ id: CallID, at index: Int, to places: UInt8, isFirst: Bool = false, into actions: inout [Action]) {
        guard places != 0 else { return }
        let owners = entries.values[index].call.owners
        for place in 0..<owners.count where places & 1 << UInt8(place) != 0 {
            let request = entries.values[index].request
            actions.append(isFirst ? .send(id, request, to: owners[place]) : .resend(id, request, to: owners[place]))
        }
    }

    @inlinable
    mutating func proceed(_ id: CallID, at index: Int, now: Instant, into actions: inout [Action]) {
        switch entries.values[index].call.proceed(now: now) {
        case .end(let reason): end(id, reason, into: &actions)
        case .ask(let places):
            send(id, at: index, to: places, into: &actions)
            earliest = min(earliest, entries.values[index].call.nextDeadline)
        }
    }

    @inlinable
    mutating func end(_ id: CallID, _ end: CallEnd, into actions: inout [Action]) {
        guard let entry = entries.removeValue(forKey: id) else { return }
        let result = CallResult(
            end, of: entry.call.owners, accepted: entry.accepted, refused: entry.refused, excluded: entry.call.excluded)
        actions.append(.finished(entry.caller, result))
    }
}
