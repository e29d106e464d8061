import RoostConsensus
import RoostCore
import RoostFrames
import RoostMailbox
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore
import Testing

/// The owners lose the ends of their logs. Bob's device has a group's messages from that end.
@Suite("Rewinding")
struct RewindTests {
    private var world: IdleAccountTests.World
    private let group: Address
    private let seen: [ServerFrame.Message]
    private let kept: [Int]

    private init(nodes: Int, isIdle: Bool = false) throws {
        var world = try IdleAccountTests.World(nodes: nodes, evicts: isIdle, slots: .least)
        group = try world.cluster.createGroup(7, of: [world.ann, world.bob])
        if isIdle { try world.rest() }
        kept = (0..<nodes).map { world.cluster.logged[$0]?.count ?? 0 }
        let bob = world.cluster.connect(world.bob, 3)
        world.send(2, to: group.text)
        world.cluster.wait(milliseconds: 3000)
        seen = world.cluster.deliveries(bob)
        world.cluster.leave(bob)
        self.world = world
    }

    init() throws { try self.init(nodes: 1) }

    private mutating func loseEnds() throws {
        for node in kept.indices { try world.cluster.loseEnd(of: node, keeping: kept[node]) }
    }

    private mutating func list() throws -> Group {
        guard case .value(let value) = world.cluster.ask(.read(group)) else { throw CancellationError() }
        return try Group(decoding: value)
    }

    private mutating func expectNewNumbers() {
        world.cluster.wait(milliseconds: 8000)
        #expect(world.counts.slotsQuarantined == 0)
        let (ann, bob) = (world.cluster.connect(world.ann, 1), world.cluster.connect(world.bob, 3))
        world.cluster.send(1, to: group.text, from: ann)
        world.cluster.wait(milliseconds: 3000)
        let new = world.cluster.deliveries(bob).filter { $0.key != seen.first?.key }
        #expect(seen.count == 3 && new.map(\.content.header.kind) == [.groupEvent, .plain])
        #expect(new.allSatisfy { message in seen.allSatisfy { $0.number < message.number } })
    }

    @Test(arguments: [1, 3], [false, true]) func `a group uses no number again`(nodes: Int, isIdle: Bool) throws {
        var test = try RewindTests(nodes: nodes, isIdle: isIdle)
        try test.loseEnds()
        test.world.cluster.wait(milliseconds: 7000)
        try #require(test.world.cluster.rewinds > 0)
        try test.world.cluster.rewind()
        let requests = test.world.cluster.rewinds
        test.expectNewNumbers()
        #expect(test.world.cluster.rewinds == requests)
        #expect(Set(test.world.cluster.losses.flatMap(\.unknownSlots)).count == test.world.cluster.ring.slotCount.value)
    }

    @Test mutating func `no slot answers before the ring tells of the lost time`() throws {
        try loseEnds()
        world.cluster.wait(milliseconds: 200)
        #expect(world.cluster.rewinds == 1)
        world.cluster.wait(milliseconds: 1000)
        #expect(world.cluster.rewinds == 2, "a full disk may have refused the first")
        #expect(world.counts.slotsQuarantined == world.cluster.ring.slotCount.value)
    }

    @Test mutating func `a restart before the damaged segment is gone begins no second rewind`() throws {
        try loseEnds()
        try world.cluster.rewind()
        world.cluster.wait(milliseconds: 500)
        let requests = world.cluster.rewinds
        try world.cluster.loseEnd(of: 0, keeping: .max)
        expectNewNumbers()
        #expect(world.cluster.rewinds == requests)
    }

    /// The list, the sequence and the event take nine syncs or fewer.
    @Test(arguments: 0..<9) func `a crash after any write of a group's rewind leaves one event`(syncs: Int) throws {
        var test = try RewindTests(nodes: 1)
        test.world.cluster.setLogs(.hanging)
        try test.world.cluster.rewind()
        test.world.cluster.wait(milliseconds: 200)
        for _ in 0..<syncs { test.world.cluster.syncOnce() }
        test.world.cluster.dropHangingAppends()
        try test.world.cluster.restart(0)
        test.world.cluster.wait(milliseconds: 3000)
        let bob = test.world.cluster.connect(test.world.bob, 3)
        let new = test.world.cluster.deliveries(bob).filter { $0.key != test.seen.first?.key }
        #expect(new.map(\.content.header.kind) == [.groupEvent])
    }

    @Test(arguments: [1, 3]) func `an idle group tells its members unasked`(nodes: Int) throws {
        var test = try RewindTests(nodes: nodes, isIdle: true)
        test.world.cluster.wait(milliseconds: 8000)
        try #require(
            test.world.cluster.machines[0][0].isIdle(test.group, in: test.world.cluster.ring.slot(of: test.group)))
        try test.world.cluster.rewind()
        test.world.cluster.wait(milliseconds: 5000)
        let bob = test.world.cluster.connect(test.world.bob, 3)
        #expect(test.world.cluster.deliveries(bob).count { $0.key != test.seen.first?.key } == 1)
    }

    @Test func `a gap in a member's former stream is closed, and then the new one follows`() throws {
        var world = try IdleAccountTests.World(nodes: 3, evicts: false, slots: .least)
        let group = try world.cluster.createGroup(7, of: [world.ann, world.bob])
        let (slot, ids) = (world.slot, world.cluster.ids)
        // Number 2 is on no owner.
        let key = StreamKey.ofGroup(group, since: 1)
        let body = MessageContent(body: [3]).bytes
        let batch = ReplicaRequest.Replicate(
            token: 0, recipient: Address(world.bob), sender: group, key: key,
            messages: [.init(number: 3, bodyHash: SHA256.hash64(body), sentAt: 1, isRetry: true, body: body)])
        let request = ReplicaRequest(slot: slot, version: world.cluster.ring.version(of: slot), kind: .replicate(batch))
        for node in ids.indices {
            world.cluster.act(at: node) { $0.peerSent(.request(request), from: ids[node], now: $1, into: &$2) }
        }
        try world.cluster.rewind()
        world.cluster.wait(milliseconds: 3000)
        let bob = world.cluster.connect(world.bob, 3)
        world.cluster.wait(milliseconds: 5000)
        let got = world.cluster.deliveries(bob)
        #expect(got.map { $0.key == key ? $0.number : 0 } == [1, 3, 0])
    }

    @Test mutating func `a group from after the rewind begins as usual`() throws {
        try world.cluster.rewind()
        let new = Address(group: 8)
        let made = Group.create(
            by: Address(world.ann), name: "new", with: [Address(world.bob)], id: 1,
            at: world.cluster.wallTime + .days(1))
        _ = world.cluster.ask(.change(new, .group(.create(try made.get()))))
        world.cluster.wait(milliseconds: 3000)
        try world.cluster.restart(0)
        world.cluster.send(1, to: new.text, from: world.cluster.connect(world.ann, 1))
        world.cluster.wait(milliseconds: 3000)
        let bob = world.cluster.connect(world.bob, 3)
        #expect(world.cluster.deliveries(bob).filter { $0.from == new }.map(\.number) == [1, 2])
    }

    @Test mutating func `a group from after a restore is not taken for an outdated one`() throws {
        let restoration = Restoration(
            origin: ClusterID(high: 1, low: 1), generation: 1, backupAt: 1_600_000_000_000,
            restoredAt: 1_600_000_000_123, isUnderWay: false)
        try world.cluster.changeRing(.restore(from: nil, to: restoration), telling: [0])
        world.send(1, to: group.text)
        world.cluster.wait(milliseconds: 3000)
        #expect(try list().version == 1)
    }

    @Test mutating func `a connected client is asked to come again, and its welcome has the lost time`() throws {
        let before = world.cluster.connect(world.bob, 3)
        try world.cluster.rewind()
        #expect(world.cluster.frames[before.token]?.contains { if case .bye = $0 { true } else { false } } == true)
        let after = world.cluster.connect(world.bob, 3)
        let first: ServerFrame = try #require(world.cluster.frames[after.token]?.first)
        guard case .welcome(let welcome) = first else { throw CancellationError() }
        #expect(welcome.restoredAt > world.cluster.wallTime && welcome.backupAt < world.cluster.wallTime - .days(30))
    }

    @Test mutating func `a change of the list waits until its group has begun again`() throws {
        let leave = RegisterRequest.change(group, .group(.edit(.leave, by: Address(world.bob), id: 5, at: 1)))
        try world.cluster.rewind()
        #expect(world.cluster.ask(leave) == .refused(reason: Group.Refusal.busy.rawValue))
        world.cluster.wait(milliseconds: 500)
        _ = world.cluster.ask(leave)
        #expect(try list().count == 1)
    }

    @Test mutating func `a refused change moves its group to the front`() throws {
        let members = [Address(world.ann), Address(world.bob)]
        for id in 100..<200 as Range<UInt64> {
            let made = Group.create(by: members[0], name: "hens", with: [members[1]], id: 1, at: 1)
            _ = world.cluster.ask(.change(Address(group: GroupID(id)), .group(.create(try made.get()))))
        }
        world.cluster.wait(milliseconds: 3000)
        try world.cluster.rewind()
        _ = world.cluster.ask(.change(group, .group(.edit(.leave, by: members[1], id: 5, at: 1))))
        world.cluster.wait(milliseconds: 200)
        #expect(try list().version > 1)
    }

    @Test func `a message is sequenced when a repair brings back the list that it needs`() throws {
        var world = try IdleAccountTests.World(nodes: 2, evicts: false, slots: .least)
        let group = try world.cluster.createGroup(7, of: [world.ann, world.bob])
        try world.cluster.wipe(0)
        let (slot, key, body) = (world.cluster.ring.slot(of: group), StreamKey(device: 1, stream: 1), [UInt8]([0, 1]))
        let batch = ReplicaRequest.Replicate(
            token: 0, recipient: group, sender: Address(world.ann), key: key,
            messages: [.init(number: 1, bodyHash: SHA256.hash64(body), sentAt: 1, isRetry: true, body: body)],
            listVersion: 1)
        let request = ReplicaRequest(slot: slot, version: world.cluster.ring.version(of: slot), kind: .replicate(batch))
        let id = world.cluster.ids[0]
        world.cluster.act(at: 0) { $0.peerSent(.request(request), from: id, now: $1, into: &$2) }
        world.cluster.link()
        world.cluster.wait(milliseconds: 10_000)
        #expect(world.cluster.messages(world.cluster.connect(world.bob, 3, at: 1)) == [1, 2])
    }

    @Test mutating func `a second rewind still names the version before the first`() throws {
        var list = try list()
        for version in [1000, 2000] as [GroupVersion] { list.resume(at: version, time: 1) }
        let event = try #require(list.events.first)
        #expect(String(decoding: event.body(in: list), as: UTF8.self).firstMatch(of: /"savedVersion":1\b/) != nil)
    }

    @Test mutating func `a signed invitation ends with the rewind`() throws {
        let invitation = GroupSignature(.init(repeating: 1, count: 64), device: 1, version: 2, isInvitation: true)
        let carol = Address(try world.cluster.createUser("carol", devices: [5]))
        func accept(into list: Group) throws(Group.Refusal) {
            var list = list
            try list.make(.add([carol]), by: Address("ann") ?? carol, id: 9, at: 1, signature: invitation)
        }
        try accept(into: list())
        try world.cluster.rewind()
        world.cluster.wait(milliseconds: 3000)
        let rewound = try list()
        #expect(throws: Group.Refusal.notAnAdmin) { try accept(into: rewound) }
    }

    @Test func `a device whose last visit may be lost is not removed as idle`() throws {
        let devices = [1, 2].map { Account.Device(id: $0, secretHash: .init(repeating: 1, count: 32), addedAt: 2) }
        var account = Account(name: world.bob, password: .none, devices: devices)
        account.visit(by: 1, wallTime: 0 + .days(30), idleDays: 30)
        func devicesLeft(rewindAt: WallTime) throws -> Int {
            let visit = AccountChange.visit(1, wallTime: 0 + .days(40), idleDays: 30, afterRewindAt: rewindAt)
            guard case .write(let value) = visit.apply(to: account.encode()) else { throw CancellationError() }
            return try Account(decoding: value).devices.count
        }
        #expect(try [0, 0 + .days(39)].map(devicesLeft) == [1, 2])
    }
}
