import RoostConsensus
import RoostControl
import RoostCore
import RoostRing
import Testing

/// An operator's change from the request to the answer, on one machine with simulated peers.
@Suite struct ControlChangeTests {
    private let change = RingChange.limit(bytesPerSecond: 5)

    private func prepares(_ actions: [ControlAction]) -> [(token: UInt64, ballot: Ballot)] {
        actions.compactMap { action in
            guard case .send(_, .prepareEpoch(let token, _, let ballot)) = action else { return nil }
            return (token, ballot)
        }
    }

    /// Puts all of its votes on disk at once. Returns the remaining actions.
    private func persistingVotes(_ control: inout SingleControl, _ actions: [ControlAction]) -> [ControlAction] {
        var queue = actions
        var rest: [ControlAction] = []
        while !queue.isEmpty {
            let action = queue.removeFirst()
            if case .persistVote(_, let token) = action {
                queue += control.after { $0.votePersisted(token, now: $1, into: &$2) }
            } else {
                rest.append(action)
            }
        }
        return rest
    }

    @Test func `a change is promised, accepted, persisted and sent to all`() throws {
        let ring = try SingleControl.ring()
        let next = try ring.changed(change)
        var control = SingleControl(record: ring)
        let asked = control.after { $0.changeRequested(token: 1, change, now: $1, into: &$2) }
        let first = persistingVotes(&control, asked)
        let (token, ballot) = try #require(prepares(first).first)
        let promised = persistingVotes(
            &control, control.hearing(.epochPromised(token: token, ballot: ballot, accepted: .zero, value: [])))
        let accept = ControlMessage.acceptEpoch(token: token, epoch: 2, ballot: ballot, value: next.encode())
        #expect(promised.contains(.send(SingleControl.ids[1], accept)))
        #expect(control.hearing(.epochAccepted(token: token, ballot: ballot)) == [.persist(next)])
        let decided = control.after { $0.persisted(next, now: $1, into: &$2) }
        #expect(
            decided == [
                .send(SingleControl.ids[1], .ring(next.encode())), .send(SingleControl.ids[2], .ring(next.encode())),
                .changeAnswer(token: 1, .made(next)), .adopt(next),
            ])
    }

    @Test func `a change that loses its epoch is proposed again on the winning record`() throws {
        let ring = try SingleControl.ring()
        let other = try ring.changed(.pause)
        var control = SingleControl(record: ring)
        _ = control.after { $0.changeRequested(token: 1, change, now: $1, into: &$2) }
        #expect(control.hearing(.ring(other.encode())) == [.persist(other)])
        let adopted = persistingVotes(&control, control.after { $0.persisted(other, now: $1, into: &$2) })
        #expect(adopted.contains(.adopt(other)))
        #expect(prepares(adopted).count == 2)
        #expect(!adopted.contains { if case .changeAnswer = $0 { true } else { false } })
    }

    @Test func `a change that others have finished is found among the ancestors`() throws {
        let ring = try SingleControl.ring()
        let own = try ring.changed(change)
        let later = try own.changed(.pause).changed(.resume)
        var control = SingleControl(record: ring)
        _ = control.after { $0.changeRequested(token: 1, change, now: $1, into: &$2) }
        #expect(control.hearing(.ring(later.encode())) == [.persist(later)])
        let adopted = control.after { $0.persisted(later, now: $1, into: &$2) }
        #expect(adopted.contains(.changeAnswer(token: 1, .made(later))))
    }

    @Test func `a change that no longer changes anything is refused`() throws {
        let ring = try SingleControl.ring()
        let other = try ring.changed(.limit(bytesPerSecond: 9)).changed(change)
        var control = SingleControl(record: ring)
        _ = control.after { $0.changeRequested(token: 1, change, now: $1, into: &$2) }
        _ = control.hearing(.ring(other.encode()))
        let adopted = control.after { $0.persisted(other, now: $1, into: &$2) }
        #expect(adopted.contains(.changeAnswer(token: 1, .refused(.nothingToChange))))
    }

    @Test func `a waiting change does not bring back a member that was just removed`() throws {
        let ring = try SingleControl.ring()
        let waiting = Member(
            id: UniqueID(high: 7, low: 7), name: "n7", zone: "z", address: "a7:1", clientAddress: "a7:2")
        let coming = try ring.changed(.add(waiting))
        let going = try coming.changed(.abort)
        let gone = try #require(going.advanced(hasMerged: { _, _ in false }))
        #expect(!gone.members.contains { $0.id == waiting.id })
        var control = SingleControl(record: going)
        // It is first in the queue, and behind another change.
        for changes in [[.add(waiting)], [change, .replace(SingleControl.ids[1], with: waiting)]] as [[RingChange]] {
            control = SingleControl(record: going)
            for (place, change) in changes.enumerated() {
                _ = control.after { $0.changeRequested(token: UInt64(place), change, now: $1, into: &$2) }
            }
            #expect(control.hearing(.ring(gone.encode())) == [.persist(gone)])
            let adopted = control.after { $0.persisted(gone, now: $1, into: &$2) }
            let last = UInt64(changes.count - 1)
            #expect(adopted.contains(.changeAnswer(token: last, .refused(.removedMeanwhile("n7")))))
        }
    }

    @Test func `without a majority a change is unavailable, and the silent voters are named`() throws {
        var control = SingleControl(record: try SingleControl.ring())
        let first = control.after { $0.changeRequested(token: 1, change, now: $1, into: &$2) }
        _ = persistingVotes(&control, first)
        control.now = control.now + .seconds(31)
        let late = control.after { $0.timerFired(now: $1, into: &$2) }
        #expect(
            late.contains(
                .changeAnswer(
                    token: 1,
                    .unavailable(
                        answered: [SingleControl.ids[0]], silent: [SingleControl.ids[1], SingleControl.ids[2]]))))
    }

    @Test func `a change that times out after its record was sent has an unknown outcome`() throws {
        var control = SingleControl(record: try SingleControl.ring())
        let first = control.after { $0.changeRequested(token: 1, change, now: $1, into: &$2) }
        let (token, ballot) = try #require(prepares(persistingVotes(&control, first)).first)
        _ = persistingVotes(
            &control, control.hearing(.epochPromised(token: token, ballot: ballot, accepted: .zero, value: [])))
        control.now = control.now + .seconds(31)
        let late = control.after { $0.timerFired(now: $1, into: &$2) }
        #expect(
            late.contains(
                .changeAnswer(
                    token: 1,
                    .outcomeUnknown(
                        answered: [SingleControl.ids[0], SingleControl.ids[1]], silent: [SingleControl.ids[2]]))))
    }

    @Test func `a record that another node left half decided is finished first`() throws {
        let ring = try SingleControl.ring()
        let half = try ring.changed(.pause).encode()
        var control = SingleControl(record: ring)
        let first = control.after { $0.changeRequested(token: 1, change, now: $1, into: &$2) }
        let (token, ballot) = try #require(prepares(persistingVotes(&control, first)).first)
        let promised = persistingVotes(
            &control,
            control.hearing(
                .epochPromised(token: token, ballot: ballot, accepted: SingleControl.ballot(1, by: 0), value: half)))
        #expect(
            promised.contains(
                .send(SingleControl.ids[1], .acceptEpoch(token: token, epoch: 2, ballot: ballot, value: half))))
    }

    @Test func `the number of waiting changes is limited`() throws {
        var control = SingleControl(record: try SingleControl.ring())
        var last: [ControlAction] = []
        for token in 0...UInt64(Limits.ringChangesMax) {
            last = control.after { $0.changeRequested(token: token, change, now: $1, into: &$2) }
        }
        #expect(last == [.changeAnswer(token: UInt64(Limits.ringChangesMax), .busy)])
    }

    @Test func `a node without a ring refuses changes`() {
        var control = SingleControl(record: nil)
        let actions = control.after { $0.changeRequested(token: 1, change, now: $1, into: &$2) }
        #expect(actions == [.changeAnswer(token: 1, .noRing)])
    }
}
