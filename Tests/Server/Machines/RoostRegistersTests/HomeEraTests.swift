import RoostConsensus
import RoostCore
import RoostRegisters
import Testing

struct HomeEraTests {
    private func mark(_ version: UInt64) -> HomeMark {
        HomeMark(version: version, region: ClusterID(high: 1, low: 1), stage: .gone)
    }

    private func state(_ round: UInt64, _ value: UInt8) -> RegisterState {
        let ballot = Ballot(round: round, proposer: UniqueID(high: 1, low: 1))
        return RegisterState(promised: ballot, accepted: ballot, value: [value])
    }

    private func move(_ registers: [Address: RegisterState], in era: HomeEra) throws -> [Address: RegisterState] {
        Dictionary(uniqueKeysWithValues: era.arriving(registers, of: try #require(Address("bob"))).map { ($0, $1) })
    }

    @Test func theFirstEraCopiesAsEarlierReleasesDo() throws {
        let bob = try #require(Address("bob"))
        #expect(try move([bob: state(5, 1)], in: HomeEra(of: mark(3))) == [bob: state(5 + 1 << 32, 1)])
    }

    @Test func aGroupGetsNoRegistersOfAUser() throws {
        let group = try #require(Address("~5f0c2a91d3e4b687"))
        let keys = HomeEra(after: [mark(1)]).arriving([group: state(5, 1)], of: group).map { $0.key }
        #expect(keys == [group])
    }

    @Test func aRepeatedCopyKeepsWhatWasWrittenSinceTheFirst() throws {
        let bob = try #require(Address("bob"))
        let era = HomeEra(after: [mark(1)])
        let first = try move([bob: state(5, 1)], in: era)
        let second = try move([bob: state(6, 2), bob.part(.people): state(1, 3)], in: era)
        let merged = first.merging(second) { $0.merged(with: $1) }
        #expect([bob, bob.part(.people)].map { merged[$0]?.value } == [[2], [3]])
    }

    @Test func aNewEraLeavesOnlyTheReleaseOfAHolderWhoHasOftenMoved() throws {
        let bob = try #require(Address("bob"))
        let keys = [bob, bob.part(.people), bob.part(.keys), bob.chainPage(63), bob.part(.released)]
        var former = Dictionary(uniqueKeysWithValues: keys.map { ($0, state(1000, 1)) })
        var era = HomeEra(of: mark(1))
        for _ in 0..<5 {
            former = try move(try move(former, in: era), in: era)
            era = HomeEra(after: [mark(1), mark(era.firstVersion + 2)])
        }
        let started = former.merging(try move([bob: state(1, 2)], in: era)) { $0.merged(with: $1) }
        #expect(keys.map { started[$0]?.value } == [[2], [], [], [], [1]])
    }
}
