import RoostConsensus
import RoostCore
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import Testing

@Suite("Reads, rounds and searches without a gateway")
struct RegisterOperationsTests {
    private var bench: PartBench
    private var registers = RegisterOperations(shard: 0, random: SeededRandom(seed: 1))
    private let alice: Address
    private let first: RegisterCaller = .session(1, .token)
    private let second: RegisterCaller = .session(2, .token)

    init() throws {
        bench = try PartBench(isLinked: true)
        alice = bench.alice
        registers.adoptRegions(of: bench.ring)
    }

    private mutating func next() -> RegisterOutcome? {
        registers.next(&bench.view, now: bench.now, into: &bench.actions)
    }

    private mutating func outcomes() -> [RegisterOutcome] {
        var all: [RegisterOutcome] = []
        while let outcome = next() { all.append(outcome) }
        return all
    }

    private mutating func read(for caller: RegisterCaller) {
        registers.read(alice, for: caller, &bench.view, now: bench.now, into: &bench.actions)
    }

    private mutating func tick(after pause: TimeSpan) {
        bench.now = bench.now + pause
        registers.tick(&bench.view, now: bench.now, into: &bench.actions) { _ in false }
    }

    /// Answers the open requests as acceptors with this value would. Those of the other region have `farValue`.
    private mutating func answer(with value: [UInt8], farValue: [UInt8] = [], owners: Int = .max) {
        for (owner, kind) in bench.takeRequests().prefix(owners) {
            let held: [UInt8] = owner == bench.farNode ? farValue : value
            let ballot: Ballot =
                held.isEmpty ? .zero : Ballot(round: 1, proposer: owner == bench.farNode ? owner : bench.nodes[0])
            let reply: GatewayReply? =
                switch kind {
                case .readRegister(let token, _):
                    .init(token: token, kind: .registerRead(promised: ballot, accepted: ballot, value: held))
                case .prepareRegister(let token, _, let asked):
                    .init(token: token, kind: .registerPromised(asked, accepted: ballot, value: held))
                case .acceptRegister(let token, _, let asked, _): .init(token: token, kind: .registerAccepted(asked))
                default: nil
                }
            if let reply { registers.replied(reply, by: owner, &bench.view, now: bench.now, into: &bench.actions) }
        }
    }

    /// Starts a read that the own region refuses, and returns the outcomes of the search.
    private mutating func search(farValue: [UInt8]) -> [RegisterOutcome] {
        read(for: first)
        bench.actions = []
        registers.refused(
            100, about: alice, by: bench.nodes[1], isPatient: false, &bench.view, now: bench.now, into: &bench.actions)
        answer(with: [], farValue: farValue)
        return outcomes()
    }

    @Test mutating func `a read returns the value of a majority, once`() {
        read(for: first)
        answer(with: [7], owners: 1)
        tick(after: .seconds(1))
        #expect(outcomes() == [])
        answer(with: [7], owners: 2)
        #expect(outcomes() == [.answer(first, .value([7]))])
        #expect(!registers.isBusy)
    }

    @Test mutating func `a silent read is repeated, and fails at its deadline`() {
        read(for: first)
        bench.actions = []
        tick(after: .seconds(1))
        #expect(outcomes() == [])
        #expect(bench.takeAsked() == bench.nodes)
        tick(after: .seconds(4))
        #expect(outcomes() == [.answer(first, .unavailable)])
    }

    @Test mutating func `the next round begins only after the answer of the last was taken`() {
        for caller in [first, second] {
            registers.propose(.keep, key: alice, for: caller, &bench.view, now: bench.now, into: &bench.actions)
        }
        for _ in 0..<2 { answer(with: [7]) }
        #expect(next() == .answer(first, .value([7])))
        #expect(bench.takeAsked() == [])
        #expect(next() == nil)
        #expect(bench.takeAsked() == bench.nodes)
    }

    @Test mutating func `what the user causes with one outcome comes before the next outcome`() {
        read(for: first)
        read(for: second)
        tick(after: .seconds(5))
        #expect(next() == .answer(first, .unavailable))
        let unknown: ClusterID = UniqueID(high: 9, low: 9)
        registers.read(alice, in: unknown, for: .session(3, .token), &bench.view, now: bench.now, into: &bench.actions)
        #expect(outcomes() == [.answer(.session(3, .token), .unavailable), .answer(second, .unavailable)])
    }

    @Test mutating func `a refused read begins again at the home`() {
        #expect(search(farValue: [9]) == [])
        answer(with: [], farValue: [9])
        #expect(outcomes() == [.answer(first, .value([9]))])
        read(for: second)
        #expect(bench.takeAsked() == [bench.farNode])
    }

    @Test mutating func `a read of an address that no region has returns an empty value`() {
        #expect(search(farValue: []) == [.answer(first, .value([]))])
    }

    @Test mutating func `the shell gets its answers as actions`() {
        registers.request(.read(alice), token: 5, &bench.view, now: bench.now, into: &bench.actions)
        answer(with: [7])
        #expect(outcomes() == [])
        #expect(bench.actions == [.registerAnswer(token: 5, .value([7]))])
    }
}
