import RoostCore

/// Makes one change to one register, from the first `prepare` to a decided value.
///
/// The change is applied to the value with the highest ballot that a quorum reports. A conflict or a silent acceptor
/// leads to a new attempt with a higher ballot: immediately after the first conflict, later after a random pause. Once
/// a changed value has been sent, giving up means ``Outcome/outcomeUnknown``, because another proposer may find the
/// value and complete it.
///
/// A change may skip phase one if it is given the ``DecidedValue`` of the change before. It then uses the very next
/// ballot. The quorum that accepted the earlier value refuses all lower ballots, and no ballot lies between the two. So
/// those acceptances say exactly what promises would.
public struct RegisterProposer<Change: RegisterChange>: Sendable {
    /// The result of the operation.
    public enum Outcome: Equatable, Sendable {
        /// The current decided value, including the change.
        case decided([UInt8])
        /// The value does not allow the change, which was not made and will not be.
        case refused(reason: UInt8, value: [UInt8])
        /// No quorum answered in time. The change was not made and will not be.
        case unavailable
        /// The change may have been made, or may still be made. Either no quorum answered in time, or the current value
        /// does not allow the change but was written after an earlier attempt had been sent, possibly on top of it.
        case outcomeUnknown
    }

    /// An instruction to the caller.
    public enum Action: Equatable, Sendable {
        /// Send phase one to this acceptor.
        case prepare(NodeID, Ballot)
        /// Send phase two to this acceptor.
        case accept(NodeID, Ballot, [UInt8])
        /// The operation has ended.
        case finished(Outcome)
    }

    /// The state of the operation.
    private enum Phase: Equatable, Sendable {
        /// Collecting promises. Can become `accepting`, `pausing` or `over`.
        case preparing
        /// Collecting acceptances, with the outcome if there are enough. Can become `preparing`, `pausing` or `over`.
        case accepting(Outcome)
        /// Waiting before the next attempt. Can become `preparing` or `over`.
        case pausing(until: Instant)
        /// Finished.
        case over
    }

    /// How long an attempt may take: two round trips with a disk sync each, over a slow network.
    public static var roundTimeout: TimeSpan { .milliseconds(2500) }
    /// The longest pause after a conflict. The upper bound starts at a hundredth of this and doubles with each
    /// conflict.
    private static var pauseMillisecondsMax: Int { 3200 }

    private let change: Change
    private var quorum: Quorum
    private let deadline: Instant
    /// Random for each operation. So a node never uses a ballot twice, even after a restart or with concurrent
    /// operations, and every ballot has only one value.
    private let proposer: UniqueID
    private var random: SeededRandom
    private var phase = Phase.preparing
    private var ballot: Ballot
    private var highestSeen: UInt64 = 0
    private var conflicts = 0
    private var roundEnds: Instant
    private var answered: [NodeID] = []
    private var best: (accepted: Ballot, value: [UInt8]) = (.zero, [])
    /// The first and the last ballot under which a changed value was sent.
    private var sent: (first: Ballot, last: Ballot)?
    /// Whether the current attempt began without phase one.
    private var hasSkippedPrepare = false
    /// The value that a quorum has accepted, once the operation has finished that way.
    public private(set) var decided: DecidedValue?

    /// Starts the first attempt.
    /// - Parameters:
    ///   - change: the change to make.
    ///   - quorum: the nodes that must agree.
    ///   - knownRound: a round that the register is known to have reached. Any value is safe; the right one saves a
    ///     refused attempt.
    ///   - previous: the result of an earlier change with the same quorum. It must be passed to one operation only, or
    ///     two values would share a ballot. An outdated one is safe and costs a refused attempt.
    ///   - now: the time.
    ///   - deadline: when to give up.
    ///   - random: the generator for ballots and pauses.
    ///   - actions: receives the first messages to send.
    public init(
        change: Change, quorum: Quorum, above knownRound: UInt64 = 0, after previous: DecidedValue? = nil,
        now: Instant, deadline: Instant, random: SeededRandom, into actions: inout [Action]
    ) {
        var random = random
        self.change = change
        self.quorum = quorum
        proposer = UniqueID.random(using: &random)
        self.deadline = deadline
        self.random = random
        ballot = .zero
        highestSeen = knownRound
        roundEnds = now + RegisterProposer.roundTimeout
        guard let previous, let next = previous.ballot.successor else {
            startRound(now: now, into: &actions)
            return
        }
        (ballot, highestSeen, hasSkippedPrepare) = (next, max(knownRound, next.round), true)
        best = (previous.ballot, previous.value)
        propose(into: &actions)
    }

    /// When to call ``timerFired(now:into:)`` next.
    public var nextDeadline: Instant {
        switch phase {
        case .preparing, .accepting: min(roundEnds, deadline)
        case .pausing(let until): min(until, deadline)
        case .over: .distantFuture
        }
    }

    private mutating func startRound(now: Instant, into actions: inout [Action]) {
        // Acceptors refuse higher rounds, and a ballot must not be used twice.
        guard highestSeen < Ballot.roundMax else { return giveUp(into: &actions) }
        highestSeen += 1
        ballot = Ballot(round: highestSeen, proposer: proposer)
        phase = .preparing
        hasSkippedPrepare = false
        answered = []
        best = (.zero, [])
        roundEnds = now + RegisterProposer.roundTimeout
        for member in quorum.members { actions.append(.prepare(member, ballot)) }
    }

    /// Handles an acceptor's promise.
    public mutating func promised(
        by node: NodeID, ballot: Ballot, accepted: Ballot, value: [UInt8], into actions: inout [Action]
    ) {
        guard phase == .preparing, ballot == self.ballot, isNewAnswer(from: node) else { return }
        answered.append(node)
        if accepted > best.accepted { best = (accepted, value) }
        guard quorum.isReached(by: answered) else { return }
        answered = []
        propose(into: &actions)
    }

    /// Applies the change to the value with the highest ballot that a quorum has reported.
    private mutating func propose(into actions: inout [Action]) {
        if let sent, sent.last == best.accepted {
            // The previous attempt's value, accepted by some nodes. Complete it unchanged.
            return accept(best.value, hasChange: true, then: .decided(best.value), into: &actions)
        }
        switch change.apply(to: best.value) {
        case .write(let value):
            precondition(value.count <= Change.valueBytesMax, "a register's value of \(value.count) bytes")
            accept(value, hasChange: true, then: .decided(value), into: &actions)
        case .keep:
            accept(best.value, hasChange: false, then: .decided(best.value), into: &actions)
        case .refuse(let reason):
            if let sent, best.accepted >= sent.first {
                // The accepted value is an earlier attempt of this operation, or was written after it and may contain
                // it. A value with a lower ballot cannot contain it: an acceptor that had accepted the attempt would
                // have refused that ballot.
                phase = .over
                actions.append(.finished(.outcomeUnknown))
            } else {
                // The value may not be decided yet. Deciding it first makes the refusal final.
                accept(
                    best.value, hasChange: false, then: .refused(reason: reason, value: best.value), into: &actions)
            }
        }
    }

    private mutating func accept(
        _ value: [UInt8], hasChange: Bool, then outcome: Outcome, into actions: inout [Action]
    ) {
        if hasChange { sent = (sent?.first ?? ballot, ballot) }
        phase = .accepting(outcome)
        for member in quorum.members { actions.append(.accept(member, ballot, value)) }
    }

    /// Handles an acceptor's acceptance.
    public mutating func accepted(by node: NodeID, ballot: Ballot, into actions: inout [Action]) {
        guard case .accepting(let outcome) = phase, ballot == self.ballot, isNewAnswer(from: node) else { return }
        answered.append(node)
        guard quorum.isReached(by: answered) else { return }
        phase = .over
        switch outcome {
        case .decided(let value), .refused(_, let value): decided = DecidedValue(ballot: ballot, value: value)
        case .unavailable, .outcomeUnknown: break
        }
        actions.append(.finished(outcome))
    }

    private func isNewAnswer(from node: NodeID) -> Bool {
        quorum.members.contains(node) && !answered.contains(node)
    }

    /// Handles an acceptor that has promised a higher ballot.
    public mutating func conflicted(
        with promised: Ballot, ballot: Ballot, now: Instant, into actions: inout [Action]
    ) {
        if promised.isUsable { highestSeen = max(highestSeen, promised.round) }
        guard ballot == self.ballot else { return }
        switch phase {
        case .preparing where conflicts == 0, .accepting where hasSkippedPrepare:
            // The first attempt may not know the register's latest ballot. That is not contention.
            conflicts = 1
            startRound(now: now, into: &actions)
        case .preparing, .accepting:
            // Competing proposers need pauses that are longer than an attempt takes, however long that is here.
            conflicts += 1
            let longest = min(RegisterProposer.pauseMillisecondsMax, 32 << min(conflicts, 16))
            phase = .pausing(until: now + .milliseconds(2 + UInt64(random.below(longest))))
        case .pausing, .over:
            break
        }
    }

    /// Restarts with a new quorum. Earlier answers do not count, but values already sent may still have been accepted.
    public mutating func quorumChanged(to quorum: Quorum, now: Instant, into actions: inout [Action]) {
        self.quorum = quorum
        guard phase != .over else { return }
        startRound(now: now, into: &actions)
    }

    /// Handles a deadline: starts the next attempt, or gives up.
    public mutating func timerFired(now: Instant, into actions: inout [Action]) {
        guard phase != .over, now >= nextDeadline else { return }
        guard now < deadline else { return giveUp(into: &actions) }
        startRound(now: now, into: &actions)
    }

    private mutating func giveUp(into actions: inout [Action]) {
        phase = .over
        actions.append(.finished(sent == nil ? .unavailable : .outcomeUnknown))
    }
}
