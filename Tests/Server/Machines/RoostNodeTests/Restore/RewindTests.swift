import RoostCore
import RoostFrames
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// A single node loses the end of its log. Bob's device has a group's messages from that end.
@Suite("Rewinding")
struct RewindTests {
    private var world: IdleAccountTests.World
    private let group: Address
    private let seen: [ServerFrame.Message]

    private init(isIdle: Bool) throws {
        var world = try IdleAccountTests.World(evicts: isIdle)
        group = try world.cluster.createGroup(7, of: [world.ann, world.bob])
        if isIdle {
            try world.rest()
            try #require(world.cluster.machines[0][0].isIdle(group, in: world.cluster.ring.slot(of: group)))
        }
        let kept = world.cluster.logged[0]?.count ?? 0
        let bob = world.cluster.connect(world.bob, 3)
        world.send(2, to: group.text)
        world.cluster.wait(milliseconds: 3000)
        seen = world.cluster.deliveries(bob)
        try world.cluster.loseEnd(of: 0, keeping: kept)
        self.world = world
    }

    init() throws { try self.init(isIdle: false) }

    private mutating func expectNewNumbers() {
        world.cluster.wait(milliseconds: 3000)
        #expect(world.counts.slotsQuarantined == 0)
        let (ann, bob) = (world.cluster.connect(world.ann, 1), world.cluster.connect(world.bob, 3))
        world.cluster.send(1, to: group.text, from: ann)
        world.cluster.wait(milliseconds: 3000)
        let new = world.cluster.deliveries(bob).filter { $0.content.header.kind != .groupEvent }
        #expect(seen.count == 3 && new.count == 1)
        #expect(new.allSatisfy { message in seen.allSatisfy { $0.number < message.number } })
    }

    @Test(arguments: [false, true]) func `a group uses no number again`(isIdle: Bool) throws {
        var test = try RewindTests(isIdle: isIdle)
        try test.world.cluster.rewind()
        test.expectNewNumbers()
        #expect(Set(test.world.cluster.losses.flatMap(\.unknownSlots)).count == test.world.cluster.ring.slotCount.value)
    }

    @Test mutating func `no slot answers before the ring tells of the lost time`() {
        world.cluster.wait(milliseconds: 200)
        #expect(world.cluster.rewinds == 1)
        world.cluster.wait(milliseconds: 1000)
        #expect(world.cluster.rewinds == 2, "a full disk may have refused the first")
        #expect(world.counts.slotsQuarantined == world.cluster.ring.slotCount.value)
    }

    @Test mutating func `a group waits until the log takes its new numbers`() throws {
        // The repair first logs again what the segment has.
        world.cluster.wait(milliseconds: 1500)
        world.cluster.setLogs(.refusing)
        try world.cluster.rewind()
        world.cluster.wait(milliseconds: 500)
        #expect(world.counts.slotsQuarantined == 1)
        world.cluster.setLogs(.working)
        expectNewNumbers()
    }

    @Test mutating func `a restart before the damaged segment is gone begins no second rewind`() throws {
        try world.cluster.rewind()
        world.cluster.wait(milliseconds: 500)
        try world.cluster.loseEnd(of: 0, keeping: .max)
        #expect(world.cluster.rewinds == 1)
        expectNewNumbers()
    }

    @Test func `a clock that is behind still passes the known times`() throws {
        let member = Member(id: UniqueID(high: 7, low: 1), name: "n", zone: "z", address: "a:1", clientAddress: "c:1")
        let id = ClusterID(high: 3, low: 3)
        let first = try EpochRecord.first(clusterID: id, members: [member]).rewound(since: 9000, now: 1)
        let second = try EpochRecord.first(clusterID: id, members: [member], restoration: first).rewound(
            since: 1, now: 1)
        #expect([first, second].map(\.restoredAt) == [10_000, 11_000])
    }
}
