import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import Testing

/// Events of links and rings reach all sessions, but only a portion in each step.
@Suite struct GatewayPortionTests {
    private static let count = 300
    private var cluster: ShardCluster
    private var clients: [ShardCluster.Client] = []

    /// All sessions are on the first of three nodes.
    init() throws {
        cluster = try ShardCluster(nodes: 3, shards: 1)
        let names = (0..<Self.count).map { "user\($0)" }
        for name in names { try cluster.register(name) }
        cluster.begin()
        cluster.link()
        for name in names { clients.append(try cluster.connect(name, node: 0)) }
    }

    /// Passes an event to a copy of the first node, then fires its timer ten times. Nobody answers. Returns how many
    /// actions of each step match, without the zeros.
    private func portions(
        of matches: (ShardAction) -> Bool, after event: (inout ShardMachine, inout Instant, inout [ShardAction]) -> Void
    ) -> [Int] {
        var (shard, now) = (cluster.machines[0][0], cluster.now)
        var actions: [ShardAction] = []
        event(&shard, &now, &actions)
        var counts = [actions.count(where: matches)]
        for _ in 0..<10 {
            (now, actions) = (now + .milliseconds(2), [])
            if shard.nextDeadline <= now { shard.timerFired(now: now, wallTime: cluster.wallTime, into: &actions) }
            counts.append(actions.count(where: matches))
        }
        return counts.filter { $0 > 0 }
    }

    private func isSubscription(_ action: ShardAction) -> Bool {
        guard case .send(cluster.ids[1], .request(let request)) = action, case .subscribe = request.kind else {
            return false
        }
        return true
    }

    private func isClose(_ action: ShardAction) -> Bool {
        if case .close = action { true } else { false }
    }

    /// A ring in which all slots have lost two owners, and only this node is left.
    private func ring(leftWith node: Int) throws -> RingTable {
        let first = try EpochRecord.first(clusterID: UniqueID(high: 3, low: 3), members: cluster.ring.members)
        return RingTable(try first.changed(.acceptLoss(cluster.ids.filter { $0 != cluster.ids[node] }, at: 1)))
    }

    @Test func `subscriptions follow links and rings in portions, and events do not add up`() throws {
        let (peer, ring) = (cluster.ids[1], try ring(leftWith: 1))
        let once = portions(of: isSubscription) { $0.nodeReachable(peer, now: $1, into: &$2) }
        #expect(once == [128, 128, 44])
        let often = portions(of: isSubscription) { shard, now, actions in
            for _ in 0..<8 { shard.peerSent(.subscribeAgain, from: peer, now: now, into: &actions) }
        }
        #expect(often == [128, 128, 128, 44])
        // The sessions still wait to subscribe at an owner that the new ring does not have.
        let moved = portions(of: isSubscription) { shard, now, actions in
            shard.nodeReachable(cluster.ids[2], now: now, into: &actions)
            shard.ringAdopted(ring, now: now, into: &actions)
        }
        #expect(moved == [128, 128, 44])
    }

    @Test func `a drain asks no client twice, although its socket is still closing`() {
        var shard: ShardMachine = cluster.machines[0][0]
        var actions: [ShardAction] = []
        var counts: [Int] = []
        for _ in 0..<3 { counts.append(shard.sendAway(200, now: cluster.now, into: &actions)) }
        let closed: Int = actions.count(where: isClose)
        #expect(counts == [200, 100, 0])
        #expect(closed == Self.count)
    }

    @Test func `a node that stops or is cut off closes its sessions in portions`() {
        let drained = portions(of: isClose) { $0.drain(reason: "", spreadMilliseconds: 9, now: $1, into: &$2) }
        #expect(drained == [64, 64, 64, 64, 44])
        let expelled = portions(of: isClose) { shard, now, actions in
            for peer in cluster.ids.dropFirst() { shard.nodeUnreachable(peer, now: now, into: &actions) }
            now = now + .seconds(5)
        }
        #expect(expelled == [64, 64, 64, 64, 44])
    }

    @Test mutating func `receipts and watched people are repeated in portions`() throws {
        for (index, client) in clients.enumerated() {
            let reader = clients[(index + 1) % Self.count]
            cluster.say(.watch([reader.user.text]), client)
            cluster.send(1, to: reader.user.text, from: client)
            cluster.say(.ack(StreamKey(device: ShardCluster.onlyDevice, stream: 1), upTo: 1), reader)
        }
        cluster.pass(.seconds(1))
        func isReceipt(_ action: ShardAction) -> Bool {
            if case .send(_, .request(let request)) = action, case .receipt = request.kind { true } else { false }
        }
        func isWatch(_ action: ShardAction) -> Bool {
            if case .send(_, .presence(.watch)) = action { true } else { false }
        }
        let (peers, ring) = (cluster.ids.dropFirst(), try ring(leftWith: 1))
        let receipts = portions(of: isReceipt) { shard, now, actions in
            for peer in peers { shard.nodeReachable(peer, now: now, into: &actions) }
        }
        #expect(receipts == [256, 44, 256, 44])
        let watches = portions(of: isWatch) { $0.ringAdopted(ring, now: $1, into: &$2) }
        #expect(watches == [256, 44])
    }
}
