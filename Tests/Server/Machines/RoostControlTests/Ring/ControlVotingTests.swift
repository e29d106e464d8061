import RoostConsensus
import RoostControl
import RoostCore
import RoostRing
import Testing

/// A voter's part in deciding an epoch, message by message.
@Suite struct ControlVotingTests {
    private let ballot = SingleControl.ballot(2)

    private func vote(in actions: [ControlAction]) throws -> (vote: EpochVote, token: UInt64) {
        try #require(actions.count == 1, "\(actions)")
        guard case .persistVote(let vote, let token) = actions[0] else {
            throw WrongAction(actions[0])
        }
        return (vote, token)
    }

    private struct WrongAction: Error {
        let action: ControlAction

        init(_ action: ControlAction) {
            self.action = action
        }
    }

    @Test func `a promise is sent only after it is on disk`() throws {
        var control = SingleControl(record: try SingleControl.ring())
        let asked = control.hearing(.prepareEpoch(token: 9, epoch: 2, ballot: ballot))
        let (vote, token) = try vote(in: asked)
        #expect(vote == EpochVote(epoch: 2, state: RegisterState(promised: ballot)))
        let emitted = control.after { $0.votePersisted(token, now: $1, into: &$2) }
        #expect(
            emitted == [
                .send(SingleControl.ids[1], .epochPromised(token: 9, ballot: ballot, accepted: .zero, value: []))
            ])
        #expect(control.after { $0.votePersisted(token, now: $1, into: &$2) } == [])
    }

    @Test func `a change ends with an answer although the highest ballot is promised`() throws {
        var control = SingleControl(record: try SingleControl.ring())
        _ = control.hearing(.prepareEpoch(token: 9, epoch: 2, ballot: SingleControl.ballot(Ballot.roundMax)))
        var actions = control.after { $0.changeRequested(token: 1, .limit(bytesPerSecond: 1), now: $1, into: &$2) }
        for _ in 0..<31 {
            control.now = control.now + .seconds(1)
            actions += control.after { $0.timerFired(now: $1, into: &$2) }
        }
        #expect(actions.contains { if case .changeAnswer(1, .unavailable) = $0 { true } else { false } })
    }

    @Test func `a restarted voter keeps its promise`() throws {
        let ring = try SingleControl.ring()
        var control = SingleControl(record: ring)
        let (vote, _) = try vote(in: control.hearing(.prepareEpoch(token: 9, epoch: 2, ballot: ballot)))
        var later = SingleControl(record: ring, vote: try EpochVote(decoding: vote.encode()))
        #expect(
            later.hearing(.prepareEpoch(token: 8, epoch: 2, ballot: SingleControl.ballot(1)))
                == [
                    .send(
                        SingleControl.ids[1],
                        .epochConflict(token: 8, ballot: SingleControl.ballot(1), promised: ballot))
                ])
    }

    @Test func `a voter reports the record that it accepted to later proposers`() throws {
        let ring = try SingleControl.ring()
        let next = try ring.changed(.limit(bytesPerSecond: 1)).encode()
        var control = SingleControl(record: ring)
        let (vote, token) = try vote(
            in: control.hearing(.acceptEpoch(token: 9, epoch: 2, ballot: ballot, value: next)))
        #expect(
            control.after { $0.votePersisted(token, now: $1, into: &$2) }
                == [.send(SingleControl.ids[1], .epochAccepted(token: 9, ballot: ballot))])
        var later = SingleControl(record: ring, vote: try EpochVote(decoding: vote.encode()))
        let higher = SingleControl.ballot(3)
        let (_, second) = try self.vote(in: later.hearing(.prepareEpoch(token: 4, epoch: 2, ballot: higher)))
        #expect(
            later.after { $0.votePersisted(second, now: $1, into: &$2) }
                == [
                    .send(
                        SingleControl.ids[1],
                        .epochPromised(token: 4, ballot: higher, accepted: ballot, value: next))
                ])
    }

    @Test func `a voter accepts only a record that follows its own`() throws {
        let ring = try SingleControl.ring()
        let next = try ring.changed(.limit(bytesPerSecond: 1))
        let afterNext = try next.changed(.pause).encode()
        var control = SingleControl(record: ring)
        let refused = control.hearing(.acceptEpoch(token: 9, epoch: 2, ballot: ballot, value: afterNext))
        #expect(refused == [.ringRefused(from: SingleControl.ids[1], .doesNotFollow(epoch: 3))])
        let garbage = control.hearing(.acceptEpoch(token: 9, epoch: 2, ballot: ballot, value: [1, 2, 3]))
        guard case .ringRefused(_, .malformed)? = garbage.first, garbage.count == 1 else {
            Issue.record("garbage was answered with \(garbage)")
            return
        }
    }

    @Test func `a request for a decided epoch is answered with the ring`() throws {
        let first = try SingleControl.ring()
        let second = try first.changed(.limit(bytesPerSecond: 1))
        var control = SingleControl(record: second)
        #expect(
            control.hearing(.prepareEpoch(token: 9, epoch: 2, ballot: ballot))
                == [.send(SingleControl.ids[1], .ring(second.encode()))])
    }

    @Test func `a voter that is behind fetches the ring before it answers`() throws {
        let first = try SingleControl.ring()
        let second = try first.changed(.limit(bytesPerSecond: 1))
        var control = SingleControl(record: first)
        #expect(
            control.hearing(.prepareEpoch(token: 9, epoch: 3, ballot: ballot)) == [
                .send(SingleControl.ids[1], .fetchRing)
            ])
        #expect(control.hearing(.ring(second.encode())) == [.persist(second)])
        let caughtUp = control.after { $0.persisted(second, now: $1, into: &$2) }
        #expect(caughtUp.first == .adopt(second))
        guard case .persistVote(let vote, _)? = caughtUp.last else {
            Issue.record("it was not heard again: \(caughtUp)")
            return
        }
        #expect(vote == EpochVote(epoch: 3, state: RegisterState(promised: ballot)))
    }

    @Test func `a member that is not a voter does not answer`() throws {
        let ring = try SingleControl.ring().changed(.remove(SingleControl.ids[0]))
        #expect(!ring.voters.contains(SingleControl.ids[0]))
        var control = SingleControl(record: ring)
        #expect(control.hearing(.prepareEpoch(token: 9, epoch: 3, ballot: ballot)) == [])
    }

    @Test func `another record of the same epoch is reported as a fork`() throws {
        let ring = try SingleControl.ring()
        var control = SingleControl(record: try ring.changed(.limit(bytesPerSecond: 1)))
        let other = try ring.changed(.limit(bytesPerSecond: 2))
        #expect(control.hearing(.ring(other.encode())) == [.forked(2, from: SingleControl.ids[1])])
    }

    @Test func `the ring of another cluster is refused`() throws {
        var control = SingleControl(record: try SingleControl.ring())
        let other = try EpochRecord.first(
            clusterID: UniqueID(high: 6, low: 6), members: (0..<3).map(SingleControl.member)
        ).changed(.pause)
        #expect(
            control.hearing(.ring(other.encode())) == [
                .ringRefused(from: SingleControl.ids[1], .doesNotFollow(epoch: 2))
            ])
    }

    @Test func `a ring that changes owners without a higher version of the slot is refused`() throws {
        let ring = try SingleControl.ring()
        var control = SingleControl(record: ring)
        var other = try EpochRecord.first(clusterID: ring.clusterID, members: [SingleControl.member(0)])
        // This far ahead, no hash shows that it is another chain.
        for limit in 1...EpochRecord.ancestorsMax + 1 {
            other = try other.changed(.limit(bytesPerSecond: UInt64(limit)))
        }
        let error = RingError.invalid("slot 0 has changed without a higher version")
        #expect(control.hearing(.ring(other.encode())) == [.ringRefused(from: SingleControl.ids[1], .malformed(error))])
    }

    @Test func `a waiting node adopts only a ring that contains it`() throws {
        let ring = try SingleControl.ring()
        var control = SingleControl(index: 3, record: nil)
        #expect(control.hearing(.ring(ring.encode())) == [])
        let next = try ring.changed(.add(SingleControl.member(3)))
        #expect(control.hearing(.ring(next.encode())) == [.persist(next)])
    }

    @Test func `a member that receives a ring without itself is removed for good`() throws {
        let ring = try SingleControl.ring()
        let leaving = try ring.changed(.remove(SingleControl.ids[2]))
        var control = SingleControl(index: 2, record: leaving)
        // The rest of a ring of three after the third member gives up its slots, all at once.
        var last = leaving
        while let next = last.advanced(hasMerged: { _, _ in true }) { last = next }
        #expect(!last.members.contains { $0.id == SingleControl.ids[2] })
        #expect(control.hearing(.ring(last.encode())) == [.persist(last)])
        #expect(control.after { $0.persisted(last, now: $1, into: &$2) } == [.removed(last)])
    }

    @Test func `a vote is read back from its encoding`() throws {
        let value = try SingleControl.ring().encode()
        let vote = EpochVote(
            epoch: 77, state: RegisterState(promised: SingleControl.ballot(3), accepted: ballot, value: value))
        let bytes = vote.encode()
        #expect(try EpochVote(decoding: bytes) == vote)
        for length in bytes.indices where length % 97 == 0 || length < 80 {
            #expect(throws: ByteReaderError.self) { try EpochVote(decoding: Array(bytes[..<length])) }
        }
    }
}
