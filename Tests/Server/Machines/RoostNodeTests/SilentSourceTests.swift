import RoostCore
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// A shard copies only a few slots at once. Copies from a node that does not answer must not hold up the others.
@Suite struct SilentSourceTests {
    private let node = NodeID(high: 1, low: 1)
    private let silent = NodeID(high: 2, low: 1)
    private let healthy = NodeID(high: 3, low: 1)
    private let damaged = Slot(50)
    private var shard: ShardMachine
    private var now = Instant(nanoseconds: 1_000_000_000)

    /// Starts a shard that has 20 slots to repair from the silent node, and then a damaged one to restore.
    init() throws {
        let members = [node, silent, healthy].enumerated().map { number, id in
            Member(id: id, name: "n\(number)", zone: "z", address: "a:\(number + 1)", clientAddress: "c:\(number + 1)")
        }
        let ring = RingTable(try EpochRecord.first(clusterID: ClusterID(high: 7, low: 7), members: members))
        shard = ShardMachine(node: node, nodeName: "n0", shard: 0, random: SeededRandom(seed: 1))
        var actions: [ShardAction] = []
        shard.ringAdopted(ring, now: now, into: &actions)
        for slot in ring.slotCount.slots.prefix(20) {
            let differing = ReplicaRequest(
                slot: slot, version: ring.version(of: slot), kind: .compare(token: 1, digest: 12345))
            shard.peerSent(.request(differing), from: silent, now: now, into: &actions)
        }
        let part = DamagedBytes(segment: 3, from: 64, upTo: 128)
        shard.slotsDamaged([SlotDamage(slot: damaged, parts: [part])], now: now, into: &actions)
    }

    /// The slots that the shard asks for within this time.
    private mutating func pulled(within span: TimeSpan) -> Set<Slot> {
        let end = now + span
        var actions: [ShardAction] = []
        while now < end {
            now = now + .milliseconds(50)
            shard.timerFired(now: now, wallTime: 0, into: &actions)
        }
        var slots: Set<Slot> = []
        for case .send(_, .request(let request)) in actions {
            if case .pullChanges = request.kind { slots.insert(request.slot) }
        }
        return slots
    }

    /// Regression: seed 12930.
    @Test mutating func `repairs from a node end when its link breaks`() {
        var actions: [ShardAction] = []
        shard.nodeUnreachable(silent, now: now, into: &actions)
        #expect(pulled(within: .seconds(1)) == [damaged])
    }

    @Test mutating func `a copy that gets no answer lets the others go first`() {
        #expect(!pulled(within: .seconds(1)).contains(damaged))
        #expect(pulled(within: .seconds(5)).contains(damaged))
    }
}
