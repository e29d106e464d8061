import RoostCore
import RoostFrames
import RoostNode
import RoostRing
import Testing

/// The first of three nodes that own everything together.
@Suite struct ClusterReachabilityTests {
    private let nodes = (1...3).map { NodeID(high: 1, low: $0) }
    private var shard: ShardMachine
    private var now = Instant(nanoseconds: 1_000_000_000)

    init() throws {
        let members = nodes.map {
            Member(id: $0, name: "n\($0.low)", zone: "z", address: "a:\($0.low)", clientAddress: "c:\($0.low)")
        }
        let record = try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: members)
        shard = ShardMachine(node: nodes[0], nodeName: "n1", shard: 0, random: SeededRandom(seed: 1))
        var actions: [ShardAction] = []
        shard.ringAdopted(RingTable(record), now: now, into: &actions)
    }

    private mutating func link(to node: Int, isUp: Bool) {
        var actions: [ShardAction] = []
        if isUp {
            shard.nodeReachable(nodes[node], now: now, into: &actions)
        } else {
            shard.nodeUnreachable(nodes[node], now: now, into: &actions)
        }
    }

    /// Lets time pass. Returns the codes with which clients were closed.
    private mutating func pass(_ span: TimeSpan) -> [CloseCode] {
        var codes: [CloseCode] = []
        let end = now + span
        while now < end {
            now = min(end, max(now + .milliseconds(1), shard.nextDeadline))
            var actions: [ShardAction] = []
            shard.timerFired(now: now, wallTime: 1, into: &actions)
            for case .close(_, let code) in actions { codes.append(code) }
        }
        return codes
    }

    @Test mutating func `a node is ready when it reaches one of the two others`() {
        #expect(!shard.reachesMajority, "nothing is known yet")
        link(to: 1, isUp: false)
        #expect(!shard.reachesMajority)
        link(to: 2, isUp: true)
        #expect(shard.reachesMajority)
    }

    @Test mutating func `a node that nobody can answer sends its clients away`() {
        shard.nodesHeard([], now: now)
        link(to: 1, isUp: true)
        link(to: 2, isUp: true)
        #expect(!shard.reachesMajority, "nobody has dialled it yet")
        shard.nodesHeard([nodes[2]], now: now)
        #expect(pass(.seconds(6)) == [] && shard.reachesMajority, "one of two is enough")
        shard.nodesHeard([], now: now)
        _ = shard.clientOpened(bearerToken: nil, now: now)
        #expect(pass(.milliseconds(5100)) == [.unavailable] && !shard.reachesMajority)
        link(to: 1, isUp: false)
        link(to: 1, isUp: true)
        #expect(!shard.reachesMajority, "its own links change nothing")
        shard.nodesHeard([nodes[1]], now: now)
        #expect(shard.reachesMajority)
    }

    @Test mutating func `a node that has lost both others for five seconds sends its clients away`() {
        link(to: 1, isUp: true)
        link(to: 2, isUp: true)
        link(to: 1, isUp: false)
        _ = pass(.seconds(6))
        _ = shard.clientOpened(bearerToken: nil, now: now)
        #expect(pass(.seconds(1)) == [], "one of two is enough")
        link(to: 2, isUp: false)
        #expect(pass(.milliseconds(4900)) == [] && shard.reachesMajority, "the link may return in a moment")
        #expect(pass(.milliseconds(200)) == [.unavailable])
        #expect(!shard.reachesMajority)
        _ = shard.clientOpened(bearerToken: nil, now: now)
        #expect(pass(.seconds(1)) == [.unavailable], "new clients are sent away as well")
        link(to: 2, isUp: true)
        #expect(shard.reachesMajority)
        _ = shard.clientOpened(bearerToken: nil, now: now)
        #expect(pass(.seconds(6)) == [])
    }
}
