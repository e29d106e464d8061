import RoostConsensus
import RoostCore
import Testing

/// Drives one proposer with three acceptors.
@Suite struct ProposerTests {
    /// A proposer and its pending instructions.
    struct Transcript {
        var proposer: Proposer
        private var actions: [Proposer.Action] = []

        init(
            _ change: TestChange, deadline: UInt64 = 10_000, quorum: Quorum = Quorum(current: nodes(1, 2, 3)),
            after previous: DecidedValue? = nil
        ) {
            proposer = Proposer(
                change: change, quorum: quorum, after: previous, now: at(milliseconds: 0),
                deadline: at(milliseconds: deadline),
                random: SeededRandom(seed: previous == nil ? 1 : 2), into: &actions)
        }

        mutating func take() -> [Proposer.Action] {
            defer { actions = [] }
            return actions
        }

        /// Takes the pending requests and returns their ballot.
        mutating func takeBallot() -> Ballot {
            switch take().first {
            case .prepare(_, let ballot), .accept(_, let ballot, _): ballot
            case .finished, nil: .zero
            }
        }

        mutating func promised(_ number: Int, _ ballot: Ballot, _ accepted: Ballot = .zero, _ value: [UInt8] = []) {
            proposer.promised(by: node(number), ballot: ballot, accepted: accepted, value: value, into: &actions)
        }

        mutating func accepted(_ number: Int, _ ballot: Ballot) {
            proposer.accepted(by: node(number), ballot: ballot, into: &actions)
        }

        mutating func conflicted(_ promised: Ballot, _ ballot: Ballot, at milliseconds: UInt64 = 0) {
            proposer.conflicted(
                with: promised, ballot: ballot, now: at(milliseconds: milliseconds), into: &actions)
        }

        mutating func timer() {
            proposer.timerFired(now: proposer.nextDeadline, into: &actions)
        }

        /// Starts another round after a conflict with `promised`. Returns its ballot.
        mutating func nextRound(above promised: Ballot, _ ballot: Ballot) -> Ballot {
            conflicted(promised, ballot)
            // Only the first conflict starts a new round without a pause.
            if actions.isEmpty { timer() }
            return takeBallot()
        }
    }

    static func accepts(_ ballot: Ballot, _ value: [UInt8]) -> [Proposer.Action] {
        nodes(1, 2, 3).map { .accept($0, ballot, value) }
    }

    let other = Ballot(round: 5, proposer: node(9))

    /// Decides a first change, and starts a second one with its result.
    private func secondChange() -> (transcript: Transcript, first: Ballot) {
        var transcript = Transcript(.append(1))
        let ballot = transcript.takeBallot()
        for number in 1...2 { transcript.promised(number, ballot) }
        transcript.accepted(1, ballot)
        #expect(transcript.proposer.decided == nil)
        transcript.accepted(2, ballot)
        return (Transcript(.append(2), after: transcript.proposer.decided), ballot)
    }

    @Test func `a change after a decided one skips phase one, with the very next ballot`() {
        var (transcript, first) = secondChange()
        let next = Ballot(
            round: first.round, proposer: UniqueID(high: first.proposer.high, low: first.proposer.low + 1))
        #expect(transcript.take() == Self.accepts(next, [1, 2]))
        for number in 1...2 { transcript.accepted(number, next) }
        #expect(transcript.take() == [.finished(.decided([1, 2]))])
    }

    @Test func `if another change came in between, phase one follows at once`() {
        var (transcript, _) = secondChange()
        transcript.conflicted(other, transcript.takeBallot())
        guard case .prepare(_, let ballot) = transcript.take().first else { return #expect(Bool(false)) }
        #expect(ballot > other)
        for number in 1...2 { transcript.promised(number, ballot, other, [1, 7]) }
        #expect(transcript.take() == Self.accepts(ballot, [1, 7, 2]))
    }

    @Test func `a change needs a majority in each of its two phases`() {
        var transcript = Transcript(.append(1))
        let asked = transcript.take()
        guard case .prepare(_, let ballot) = asked.first else { return #expect(Bool(false), "\(asked)") }
        #expect(asked == nodes(1, 2, 3).map { .prepare($0, ballot) })
        transcript.promised(1, ballot)
        #expect(transcript.take() == [])
        transcript.promised(3, ballot)
        #expect(transcript.take() == Self.accepts(ballot, [1]))
        transcript.promised(2, ballot)
        transcript.accepted(2, ballot)
        #expect(transcript.take() == [])
        transcript.accepted(1, ballot)
        #expect(transcript.take() == [.finished(.decided([1]))])
        #expect(transcript.proposer.nextDeadline == .distantFuture)
        transcript.accepted(3, ballot)
        transcript.conflicted(other, ballot)
        transcript.timer()
        #expect(transcript.take() == [], "finished proposers do nothing more")
    }

    @Test func `a change builds on the value with the highest ballot`() {
        for order in [[1, 2], [2, 1]] {
            var transcript = Transcript(.append(1))
            let ballot = transcript.takeBallot()
            for number in order {
                let accepted = Ballot(round: UInt64(number), proposer: node(0))
                transcript.promised(number, ballot, accepted, [UInt8(10 + number)])
            }
            #expect(transcript.take() == Self.accepts(ballot, [12, 1]))
        }
    }

    @Test func `answers from other nodes, from other rounds and repeated ones do not count`() {
        var transcript = Transcript(.append(1))
        let ballot = transcript.takeBallot()
        transcript.promised(1, ballot)
        transcript.promised(1, ballot)
        transcript.promised(7, ballot, other, [66])
        transcript.promised(2, other)
        transcript.accepted(2, ballot)
        #expect(transcript.take() == [])
        transcript.promised(2, ballot)
        #expect(transcript.take() == Self.accepts(ballot, [1]))
        transcript.accepted(1, ballot)
        transcript.accepted(1, ballot)
        transcript.accepted(7, ballot)
        transcript.accepted(2, other)
        #expect(transcript.take() == [])
    }

    @Test func `the first conflict is outbid at once`() {
        var transcript = Transcript(.append(1))
        let ballot = transcript.takeBallot()
        transcript.conflicted(other, ballot, at: 100)
        let next = transcript.takeBallot()
        #expect(next.round == 6 && next.proposer == ballot.proposer)
        transcript.conflicted(other, ballot, at: 100)
        #expect(transcript.take() == [], "another acceptor reports the same conflict of the previous attempt")
    }

    @Test func `the second conflict is outbid after a pause`() {
        var transcript = Transcript(.append(1))
        let ballot = transcript.nextRound(above: Ballot(round: 2, proposer: node(9)), transcript.takeBallot())
        transcript.conflicted(other, ballot, at: 100)
        let pauseEnds = transcript.proposer.nextDeadline
        #expect(pauseEnds > at(milliseconds: 100) && pauseEnds < at(milliseconds: 240))
        #expect(transcript.take() == [])
        transcript.promised(1, ballot)
        transcript.promised(2, ballot)
        #expect(transcript.take() == [], "the round was abandoned")
        transcript.timer()
        let next = transcript.takeBallot()
        #expect(next.round == 6 && next.proposer == ballot.proposer)
    }

    /// A ballot above it would be refused by every acceptor, and using the same one twice could decide two values.
    @Test func `no round follows the highest one`() {
        var transcript = Transcript(.append(1))
        transcript.conflicted(Ballot(round: Ballot.roundMax, proposer: node(9)), transcript.takeBallot())
        #expect(transcript.take() == [.finished(.unavailable)])
        #expect(transcript.proposer.nextDeadline == .distantFuture)
    }

    @Test func `pauses grow up to a limit`() {
        var transcript = Transcript(.append(1), deadline: 1_000_000_000)
        var longest: [UInt64] = []
        var ballot = transcript.nextRound(above: other, transcript.takeBallot())
        for round in 0..<200 {
            if round > 0 { ballot = transcript.takeBallot() }
            transcript.conflicted(ballot, ballot, at: 0)
            longest.append(transcript.proposer.nextDeadline.nanoseconds / 1_000_000)
            transcript.timer()
            #expect(longest[round] >= 2 && longest[round] < 4000)
        }
        #expect((longest[..<2].max() ?? 0) < 140)
        #expect((longest[100...].max() ?? 0) > 1000)
    }

    @Test func `a round without a majority is repeated with a higher ballot`() {
        var transcript = Transcript(.append(1))
        let ballot = transcript.takeBallot()
        transcript.promised(1, ballot)
        #expect(transcript.proposer.nextDeadline == at(milliseconds: 0) + Proposer.roundTimeout)
        transcript.timer()
        #expect(transcript.takeBallot() > ballot)
    }

    @Test func `a change that ends before its value was sent is unavailable`() {
        var transcript = Transcript(.append(1), deadline: 500)
        let ballot = transcript.takeBallot()
        transcript.promised(1, ballot)
        transcript.timer()
        #expect(transcript.take() == [.finished(.unavailable)])
    }

    @Test func `a change that ends after its value was sent has an unknown outcome`() {
        var transcript = Transcript(.append(1), deadline: 500)
        let ballot = transcript.takeBallot()
        transcript.promised(1, ballot)
        transcript.promised(2, ballot)
        transcript.accepted(1, ballot)
        _ = transcript.take()
        transcript.timer()
        #expect(transcript.take() == [.finished(.outcomeUnknown)])
    }

    @Test func `a change is refused only after the value that forbids it is decided`() {
        var transcript = Transcript(.create(1))
        let ballot = transcript.takeBallot()
        let before = Ballot(round: 0, proposer: node(9))
        transcript.promised(1, ballot, before, [4])
        transcript.promised(2, ballot)
        #expect(transcript.take() == Self.accepts(ballot, [4]))
        transcript.accepted(1, ballot)
        transcript.accepted(2, ballot)
        #expect(transcript.take() == [.finished(.refused(reason: TestChange.exists, value: [4]))])
    }

    @Test func `a refusal that is not decided in time is reported as unavailable`() {
        var transcript = Transcript(.create(1), deadline: 500)
        let ballot = transcript.takeBallot()
        transcript.promised(1, ballot, Ballot(round: 0, proposer: node(9)), [4])
        transcript.promised(2, ballot)
        transcript.timer()
        #expect(transcript.take().last == .finished(.unavailable))
    }

    /// A creation that was sent to the acceptors without any answer, and the ballot of the next round.
    private func createdOnce() -> (Transcript, first: Ballot, second: Ballot) {
        var transcript = Transcript(.create(1), deadline: 100_000)
        let first = transcript.takeBallot()
        transcript.promised(1, first)
        transcript.promised(2, first)
        _ = transcript.take()
        let second = transcript.nextRound(above: first, first)
        return (transcript, first, second)
    }

    @Test func `a later round finishes the value of an earlier one`() {
        var (transcript, first, second) = createdOnce()
        transcript.promised(1, second, first, [1])
        transcript.promised(3, second)
        #expect(transcript.take() == Self.accepts(second, [1]), "its own creation does not conflict with it")
        transcript.accepted(1, second)
        transcript.accepted(3, second)
        #expect(transcript.take() == [.finished(.decided([1]))])
    }

    @Test func `a later round that finds no value proposes the change again`() {
        var (transcript, _, second) = createdOnce()
        transcript.promised(2, second)
        transcript.promised(3, second)
        #expect(transcript.take() == Self.accepts(second, [1]))
    }

    @Test func `a newer value of another proposer makes the outcome unknown`() {
        var (transcript, _, second) = createdOnce()
        let third = transcript.nextRound(above: other, second)
        transcript.promised(1, third, other, [1, 8])
        transcript.promised(2, third)
        #expect(transcript.take() == [.finished(.outcomeUnknown)])
    }

    @Test func `a value of an attempt before the last one makes the outcome unknown`() {
        var (transcript, first, second) = createdOnce()
        transcript.promised(2, second)
        transcript.promised(3, second)
        _ = transcript.take()
        let third = transcript.nextRound(above: second, second)
        transcript.promised(1, third, first, [1])
        transcript.promised(2, third)
        #expect(transcript.take() == [.finished(.outcomeUnknown)])
    }

    @Test func `an older value of another proposer refuses a change for good`() {
        var (transcript, _, second) = createdOnce()
        // An acceptor that we had not heard from accepted this below our first ballot. So neither value builds on the
        // other.
        let older = Ballot(round: 0, proposer: node(9))
        transcript.promised(3, second, older, [8])
        transcript.promised(2, second)
        #expect(transcript.take() == Self.accepts(second, [8]))
        transcript.accepted(2, second)
        transcript.accepted(3, second)
        #expect(transcript.take() == [.finished(.refused(reason: TestChange.exists, value: [8]))])
    }

    @Test func `a change that recognises itself in a newer value is decided`() {
        var transcript = Transcript(.append(1), deadline: 100_000)
        let first = transcript.takeBallot()
        transcript.promised(1, first)
        transcript.promised(2, first)
        _ = transcript.take()
        let second = transcript.nextRound(above: other, first)
        transcript.promised(1, second, other, [1, 8])
        transcript.promised(2, second)
        #expect(transcript.take() == Self.accepts(second, [1, 8]))
        transcript.accepted(1, second)
        transcript.accepted(2, second)
        #expect(transcript.take() == [.finished(.decided([1, 8]))])
    }

    @Test func `invalid rounds in conflicts are ignored`() {
        var transcript = Transcript(.append(1))
        let ballot = transcript.takeBallot()
        let next = transcript.nextRound(above: Ballot(round: .max, proposer: node(9)), ballot)
        #expect(next.round == 2)
    }

    @Test func `while a slot moves, a change needs a majority of both sets of owners`() {
        var transcript = Transcript(.append(1), quorum: Quorum(current: nodes(1, 2, 3), next: nodes(1, 2, 4)))
        let ballot = transcript.takeBallot()
        transcript.promised(1, ballot)
        transcript.promised(3, ballot)
        #expect(transcript.take() == [])
        transcript.promised(4, ballot)
        #expect(transcript.take().count == 4)
        transcript.accepted(4, ballot)
        transcript.accepted(3, ballot)
        #expect(transcript.take() == [])
        transcript.accepted(2, ballot)
        #expect(transcript.take() == [.finished(.decided([1]))])
    }
}
