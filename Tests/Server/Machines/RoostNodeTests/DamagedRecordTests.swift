import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore
import Testing

/// Records become unreadable, while memory and the indexes still name them. Ann has sent three messages to Bob.
@Suite("Damaged records")
struct DamagedRecordTests {
    private typealias World = IdleAccountTests.World
    private let key = StreamKey(device: 1, stream: 1)

    /// An idle Bob's bundle refers to the messages.
    private func world(nodes: Int, isIdle: Bool = false) throws -> World {
        var world = try World(nodes: nodes, inside: 0, evicts: isIdle)
        world.send(3)
        if isIdle { try world.rest() }
        return world
    }

    private func damage(_ number: StreamNumber, on node: Int, in world: inout World, hasLostHeads: Bool = false) {
        world.cluster.damage(world.slot, on: node, hasLostHeads: hasLostHeads) {
            if case .message(let head) = $0 { head.number == number } else { false }
        }
    }

    private func deleteSegmentAndRestart(_ world: inout World) throws {
        world.cluster.wait(milliseconds: 1000)
        #expect(world.counts.slotsQuarantined == 0)
        world.cluster.clean(0)
        try world.cluster.restart(0)
    }

    private func expectLoss(of number: StreamNumber, in world: inout World) {
        world.cluster.wait(milliseconds: 1000)
        let lost = DataLoss.Messages(sender: Address(world.ann), recipient: Address(world.bob), count: 1)
        #expect(world.cluster.losses.first?.messages == [lost])
        #expect(
            world.cluster.losses.allSatisfy { $0.segments == [2] && $0.unknownSlots.isEmpty && $0.accounts.isEmpty })
        let ann = world.cluster.connect(world.ann, 1)
        #expect(
            world.cluster.receipts(ann).last?.expired.runs.map { [$0.from, $0.upTo] } == [[number, number]])
        world.cluster.leave(ann)
        world.send(1)
        #expect(world.waiting() == [1, 2, 3, 4].filter { $0 != number.rawValue })
    }

    @Test(arguments: [false, true]) func `a message is fetched again although its head is known`(isIdle: Bool) throws {
        var world = try world(nodes: 3, isIdle: isIdle)
        damage(2, on: 0, in: &world)
        try deleteSegmentAndRestart(&world)
        #expect(world.stored(key, for: world.bob) == [1, 2, 3])
        #expect(world.cluster.losses.isEmpty)
    }

    @Test func `a delivered message is fetched again, because a new device may need it`() throws {
        var world = try world(nodes: 3)
        world.cluster.say(.ack(key, upTo: 3), world.cluster.connect(world.bob, 3))
        damage(2, on: 0, in: &world)
        let hash = ShardCluster.token(world.bob, 4).secretHash
        world.cluster.change(world.bob, .putDevice(.init(id: 4, secretHash: hash, addedAt: 1)))
        world.cluster.wait(milliseconds: 1000)
        #expect(world.stored(key, for: world.bob) == [1, 2, 3])
    }

    @Test func `a new device passes a delivered message that all owners have lost`() throws {
        var world = try world(nodes: 2)
        world.cluster.say(.ack(key, upTo: 3), world.cluster.connect(world.bob, 3))
        for node in 0..<2 { damage(2, on: node, in: &world) }
        for node in [0, 1, 0, 1] {
            world.cluster.act(at: node) { $0.timerFired(now: $1 + .milliseconds(60), wallTime: 0, into: &$2) }
        }
        let hash = ShardCluster.token(world.bob, 4).secretHash
        world.cluster.change(world.bob, .putDevice(.init(id: 4, secretHash: hash, addedAt: 1)))
        let second = world.cluster.connect(world.bob, 4)
        world.send(1)
        world.cluster.wait(milliseconds: 2000)
        #expect(world.cluster.messages(second).last == 4)
        #expect(world.cluster.losses.isEmpty)
    }

    @Test func `a message is fetched again if its damage is reported before its append is answered`() throws {
        var world = try world(nodes: 3)
        let ann = world.cluster.connect(world.ann, 1)
        world.cluster.setLogs(.late)
        world.cluster.send(4, to: "bob", from: ann)
        damage(4, on: 0, in: &world)
        world.cluster.wait(milliseconds: 200)
        world.cluster.setLogs(.working)
        try deleteSegmentAndRestart(&world)
        #expect(world.stored(key, for: world.bob) == [1, 2, 3, 4])
    }

    @Test func `the damaged bundle of a cancelled eviction hides nothing from the next start`() throws {
        var world = try World(nodes: 3, inside: 0)
        world.send(3)
        world.cluster.setLogs(.late)
        func isBobs(_ record: ReplicaRecord) -> Bool {
            if case .bundle(let head) = record { head.whole.text == "bob" && !head.references.isEmpty } else { false }
        }
        for _ in 0..<200 where world.cluster.logged[0]?.contains(where: isBobs) != true {
            world.cluster.setLogs(.late)
            world.cluster.wait(milliseconds: 50)
        }
        let bob = world.cluster.connect(world.bob, 3)
        world.cluster.setLogs(.working)
        world.cluster.damage(world.slot, on: 0, where: isBobs)
        world.cluster.wait(milliseconds: 1000)
        #expect(world.counts.slotsQuarantined == 0 && world.cluster.closeCode(bob) == nil)
        world.cluster.setCut(true, 1)
        world.cluster.setCut(true, 2)
        try world.cluster.restart(0)
        #expect(world.stored(key, for: world.bob) == [1, 2, 3])
    }

    @Test func `one whole copy repairs a message while the third owner is away`() throws {
        var world = try world(nodes: 3)
        world.cluster.setLinks(of: 1, areUp: false)
        damage(2, on: 0, in: &world)
        try deleteSegmentAndRestart(&world)
        #expect(world.stored(key, for: world.bob) == [1, 2, 3])
    }

    @Test(arguments: [1, 3]) func `an account in memory outlives its damaged record`(nodes: Int) throws {
        var world = try world(nodes: nodes)
        let digest = world.cluster.machines[0][0].digest(of: world.slot)
        world.cluster.damage(world.slot, on: 0) { if case .register = $0 { true } else { false } }
        try deleteSegmentAndRestart(&world)
        #expect(world.cluster.machines[0][0].digest(of: world.slot) == digest)
        #expect(world.cluster.losses.isEmpty)
    }

    @Test(arguments: [2, 3]) func `damaged owners repair each other`(nodes: Int) throws {
        var world = try world(nodes: nodes)
        damage(1, on: 0, in: &world)
        damage(2, on: 1, in: &world)
        try deleteSegmentAndRestart(&world)
        #expect(world.cluster.machines[1][0].counts.slotsQuarantined == 0)
        #expect(world.stored(key, for: world.bob) == [1, 2, 3])
        #expect(world.cluster.losses.isEmpty)
    }

    @Test(arguments: [false, true])
    func `unknown damage is a loss only if a second owner has such damage`(isOnBoth: Bool) throws {
        var world = try world(nodes: 3)
        damage(1, on: 0, in: &world, hasLostHeads: true)
        damage(2, on: 1, in: &world, hasLostHeads: isOnBoth)
        world.cluster.wait(milliseconds: 7000)
        #expect((world.cluster.rewinds > 0) == isOnBoth)
        if isOnBoth { try world.cluster.rewind() }
        try deleteSegmentAndRestart(&world)
        #expect(world.stored(key, for: world.bob) == [1, 2, 3])
        #expect(Set(world.cluster.losses.flatMap(\.unknownSlots)) == (isOnBoth ? [world.slot] : []))
    }

    @Test(arguments: [2, 3] as [StreamNumber], [false, true])
    func `a single owner names a lost message, tells its sender, and delivers the others`(
        number: StreamNumber, isIdle: Bool
    ) throws {
        var world = try world(nodes: 1, isIdle: isIdle)
        damage(number, on: 0, in: &world)
        expectLoss(of: number, in: &world)
    }

    @Test func `a message that is damaged on all owners is given up in the same way`() throws {
        var world = try world(nodes: 2)
        for node in 0..<2 { damage(3, on: node, in: &world) }
        expectLoss(of: 3, in: &world)
    }

    private func storeFourth(at node: Int, in world: inout World) {
        let (ids, body) = (world.cluster.ids, MessageContent(body: [4]).bytes)
        let batch = ReplicaRequest.Replicate(
            token: 0, recipient: Address(world.bob), sender: Address(world.ann), key: key,
            messages: [
                .init(
                    number: 4, bodyHash: SHA256.hash64(body), sentAt: world.cluster.wallTime, isRetry: true, body: body)
            ])
        let version = world.cluster.ring.version(of: world.slot)
        let request = ReplicaRequest(slot: world.slot, version: version, kind: .replicate(batch))
        world.cluster.act(at: node) { $0.peerSent(.request(request), from: ids[node], now: $1, into: &$2) }
    }

    @Test func `a loss is recorded if the first copy was damaged before the second was stored`() throws {
        var world = try world(nodes: 3)
        for node in 0..<2 {
            storeFourth(at: node, in: &world)
            damage(4, on: node, in: &world)
            world.cluster.wait(milliseconds: 2000)
        }
        #expect(world.cluster.losses.first?.messages.count == 1)
    }

    @Test func `no other owners confirm the retry of a message that a repair gives up`() throws {
        var world = try world(nodes: 3)
        storeFourth(at: 0, in: &world)
        damage(4, on: 0, in: &world)
        damage(1, on: 1, in: &world)
        for _ in 0..<200 where world.cluster.losses.isEmpty { world.cluster.wait(milliseconds: 10) }
        try #require(!world.cluster.losses.isEmpty)
        world.cluster.logged = [:]
        for node in 1...2 { storeFourth(at: node, in: &world) }
        #expect(world.cluster.logged.values.joined().isEmpty)
    }

    @Test func `the owner that ends its repair first records the loss`() throws {
        var world = try world(nodes: 2)
        for node in 0..<2 { damage(3, on: node, in: &world) }
        // Only node 0's timer runs, so node 1 asks for nothing.
        world.cluster.act(at: 0) { $0.timerFired(now: $1 + .milliseconds(100), wallTime: 0, into: &$2) }
        #expect(world.cluster.machines.map { $0[0].counts.slotsQuarantined } == [0, 1])
        #expect(world.cluster.losses.count == 1)
    }

    @Test func `a blind owner waits for the one that can name their common loss`() throws {
        var world = try world(nodes: 2)
        damage(3, on: 0, in: &world, hasLostHeads: true)
        damage(3, on: 1, in: &world)
        world.cluster.act(at: 0) { $0.timerFired(now: $1 + .milliseconds(100), wallTime: 0, into: &$2) }
        #expect(world.cluster.machines.map { $0[0].counts.slotsQuarantined } == [1, 1])
        world.cluster.wait(milliseconds: 8000)
        #expect(world.cluster.machines.map { $0[0].counts.slotsQuarantined } == [0, 0])
        #expect(world.cluster.losses.first?.messages.count == 1)
    }

    @Test func `an owner with a full disk does not hold up a blind one, which then records the loss`() throws {
        var world = try world(nodes: 2)
        damage(3, on: 0, in: &world, hasLostHeads: true)
        damage(2, on: 1, in: &world)
        world.cluster.machines[1][0].setDiskFull(true)
        world.cluster.wait(milliseconds: 6000)
        try #require(world.cluster.rewinds > 0)
        try world.cluster.rewind()
        world.cluster.wait(milliseconds: 1000)
        #expect(world.cluster.machines.map { $0[0].counts.slotsQuarantined } == [0, 1])
        #expect(world.cluster.losses.flatMap(\.unknownSlots) == [world.slot])
    }

    @Test func `a loss is recorded before the end of its repair is on disk`() throws {
        var world = try world(nodes: 2)
        for node in 0..<2 { damage(3, on: node, in: &world) }
        world.cluster.setLogs(.hanging)
        world.cluster.act(at: 0) { $0.timerFired(now: $1 + .milliseconds(100), wallTime: 0, into: &$2) }
        #expect(world.cluster.losses.count == 1)
    }

    @Test func `the author of a lost group message is told under the group's number`() throws {
        var world = try World(nodes: 1, evicts: false)
        let group = try world.cluster.createGroup(7, of: [world.ann, world.bob])
        world.send(2, to: group.text)
        world.cluster.wait(milliseconds: 3000)
        let slots = [world.ann, world.bob].map { world.cluster.ring.slot(of: Address($0)) }
        world.cluster.damage(slots, on: 0) { if case .fanOut(let head) = $0 { head.number == 2 } else { false } }
        world.cluster.wait(milliseconds: 1000)
        let ann = world.cluster.connect(world.ann, 1)
        let receipts = world.cluster.receipts(ann)
        #expect(receipts.map(\.reader) == [Address(world.bob)] && receipts.map(\.key.device) == [7])
        #expect(receipts.first?.expired.runs.map { [$0.from, $0.upTo] } == [[2, 2]])
    }

    @Test func `no new bundle hides a damaged one before the repair is over`() throws {
        var world = try world(nodes: 3, isIdle: true)
        world.cluster.setLinks(of: 1, areUp: false)
        world.cluster.damage(world.slot, on: 0) { if case .bundle = $0 { true } else { false } }
        world.cluster.logged[0] = []
        world.cluster.wait(milliseconds: 8000)
        let isIdle = world.cluster.machines[0][0].isIdle(Address(world.bob), in: world.slot)
        #expect(world.counts.slotsQuarantined == 1 && !isIdle)
        #expect(world.cluster.logged[0]?.contains { if case .bundle = $0 { true } else { false } } == false)
    }

    @Test(arguments: [0, 3])
    func `a single owner names the account of a damaged bundle, and rewinds if messages waited`(count: Int) throws {
        var world = try World(nodes: 1, inside: 0)
        if count > 0 { world.send(count) }
        try world.rest()
        world.cluster.damage(world.slot, on: 0) { if case .bundle = $0 { true } else { false } }
        #expect((world.cluster.rewinds > 0) == (count > 0))
        if count > 0 { try world.cluster.rewind() }
        world.cluster.wait(milliseconds: 1000)
        #expect(world.cluster.losses.map(\.accounts) == [[Address(world.bob)]])
        #expect(world.cluster.losses.allSatisfy { $0.unknownSlots.isEmpty } && world.counts.slotsQuarantined == 0)
    }
}
