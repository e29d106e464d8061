import RoostConsensus
import RoostCore
import Testing

@Suite struct ReaderTests {
    let first = Ballot(round: 1, proposer: node(9))
    let second = Ballot(round: 2, proposer: node(8))

    @Test func `a majority with the same ballot gives the value`() {
        var reader = RegisterReader(quorum: Quorum(current: nodes(1, 2, 3)))
        #expect(reader.answered(by: node(2), accepted: first, value: [1]) == nil)
        #expect(reader.answered(by: node(3), accepted: first, value: [1]) == .value([1]))
    }

    @Test func `a register that was never written is empty`() {
        var reader = RegisterReader(quorum: Quorum(current: nodes(1, 2, 3)))
        #expect(reader.answered(by: node(1), accepted: .zero, value: []) == nil)
        #expect(reader.answered(by: node(2), accepted: .zero, value: []) == .value([]))
    }

    @Test func `if two acceptors disagree, the third decides`() {
        var reader = RegisterReader(quorum: Quorum(current: nodes(1, 2, 3)))
        #expect(reader.answered(by: node(1), accepted: second, value: [2]) == nil)
        #expect(reader.answered(by: node(2), accepted: first, value: [1]) == nil)
        #expect(reader.gaveUpWaiting() == .needsRound, "the second ballot may be decided: the third may have it")
        #expect(reader.answered(by: node(3), accepted: first, value: [1]) == .value([1]))
    }

    @Test func `an acceptor with a promise above its value does not count`() {
        // Its value was copied from another acceptor, and it may be about to accept a different one.
        var reader = RegisterReader(quorum: Quorum(current: nodes(1, 2, 3)))
        #expect(reader.answered(by: node(1), promised: second, accepted: first, value: [1]) == nil)
        #expect(reader.answered(by: node(2), promised: first, accepted: first, value: [1]) == nil)
        #expect(reader.gaveUpWaiting() == .needsRound)
        #expect(reader.answered(by: node(3), promised: second, accepted: first, value: [1]) == .needsRound)
        var other = RegisterReader(quorum: Quorum(current: nodes(1, 2, 3)))
        #expect(other.answered(by: node(1), promised: second, accepted: first, value: [1]) == nil)
        #expect(other.answered(by: node(2), promised: first, accepted: first, value: [1]) == nil)
        #expect(other.answered(by: node(3), promised: first, accepted: first, value: [1]) == .value([1]))
    }

    @Test func `if three acceptors disagree, a round is needed`() {
        var reader = RegisterReader(quorum: Quorum(current: nodes(1, 2, 3)))
        #expect(reader.answered(by: node(1), accepted: second, value: [2]) == nil)
        #expect(reader.answered(by: node(2), accepted: first, value: [1]) == nil)
        #expect(reader.answered(by: node(3), accepted: .zero, value: []) == .needsRound)
    }

    @Test func `one of three acceptors is not a majority`() {
        var reader = RegisterReader(quorum: Quorum(current: nodes(1, 2, 3)))
        #expect(reader.gaveUpWaiting() == nil)
        #expect(reader.answered(by: node(1), accepted: first, value: [1]) == nil)
        #expect(reader.answered(by: node(1), accepted: first, value: [1]) == nil, "a repeated answer counts once")
        #expect(reader.answered(by: node(7), accepted: first, value: [1]) == nil, "other nodes do not count")
        #expect(reader.gaveUpWaiting() == nil)
    }

    @Test func `a single owner is a majority`() {
        var reader = RegisterReader(quorum: Quorum(current: nodes(1)))
        #expect(reader.answered(by: node(1), accepted: first, value: [1]) == .value([1]))
    }

    @Test func `while a slot moves, a value needs a majority of both sets of owners`() {
        let quorum = Quorum(current: nodes(1, 2, 3), next: nodes(3, 4, 5))
        var reader = RegisterReader(quorum: quorum)
        #expect(quorum.members == nodes(1, 2, 3, 4, 5))
        #expect(reader.answered(by: node(1), accepted: first, value: [1]) == nil)
        #expect(reader.answered(by: node(2), accepted: first, value: [1]) == nil, "only a majority of the current")
        #expect(reader.answered(by: node(3), accepted: first, value: [1]) == nil)
        #expect(reader.answered(by: node(5), accepted: first, value: [1]) == .value([1]))
    }

    @Test func `a quorum is more than half of each set of owners`() {
        let all = Quorum(allOf: nodes(1, 2, 3))
        #expect(!all.isReached(by: nodes(1, 3)) && all.isReached(by: nodes(3, 1, 2)) && all.members == nodes(1, 2, 3))
        let joint = Quorum(current: nodes(1, 2, 3), next: nodes(1, 2, 4))
        #expect(joint.members == nodes(1, 2, 3, 4))
        #expect(joint.isReached(by: nodes(1, 2)), "the two remaining owners are enough: a slow joiner delays nobody")
        #expect(!joint.isReached(by: nodes(1, 3)))
        #expect(!joint.isReached(by: nodes(3, 4)))
        #expect(joint.isReached(by: nodes(1, 3, 4)))
        #expect(!Quorum(current: nodes(1, 2, 3, 4)).isReached(by: nodes(1, 2)), "half is not a majority")
        #expect(!Quorum(current: nodes(1, 2, 3)).isReached(by: nodes(1, 8, 9)))
    }
}
