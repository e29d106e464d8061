import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import RoostServerCore
import Testing

/// Bob's name is released while the clock is an hour ahead.
@Suite struct ReleasedNameTests {
    private let mark: ReleaseMark = ReleaseMark(time: 1_700_003_600_500)

    private func release(_ world: inout IdleAccountTests.World, _ new: ReleaseMark, after old: [UInt8] = []) {
        let key: Address = Address(world.bob).part(.released)
        _ = world.cluster.ask(.change(key, .replace(old, with: new.encode())))
    }

    /// Restarts node 0 with the mark behind all messages, where the cleaner may put it.
    private func replayMarkLast(_ world: inout IdleAccountTests.World) throws {
        let key: Address = Address(world.bob).part(.released)
        let marks: [ReplicaRecord] = world.cluster.logged[0, default: []].filter { $0.user == key }
        let heads: [[UInt8]] = marks.map { $0.logRecord(slot: world.slot).head }
        world.cluster.removeRecords(on: 0) { record, _ in heads.contains(record.head) }
        try world.cluster.restart(0)
        release(&world, mark)
        try world.cluster.restart(0)
    }

    @Test(arguments: [false, true]) func `a late mark drops only the former holder's messages`(restarts: Bool) throws {
        var world = try IdleAccountTests.World(evicts: false)
        let cat: UserName = try world.cluster.createUser("cat", devices: [5])
        let former: ShardCluster.Client = world.cluster.connect(cat, 5)
        world.cluster.send(1, to: "bob", from: former)
        release(&world, mark)
        if restarts { try world.cluster.restart(0) }
        world.send(2)
        try replayMarkLast(&world)
        #expect(world.waiting() == [1, 2])
    }

    @Test func `a receipt for the new holder outlasts a restart`() throws {
        var world = try IdleAccountTests.World(evicts: false)
        release(&world, mark)
        let author: ShardCluster.Client = world.cluster.connect(world.bob, 3)
        world.cluster.send(1, to: "ann", from: author)
        world.cluster.leave(author)
        let reader: ShardCluster.Client = world.cluster.connect(world.ann, 1)
        let messages: [ServerFrame.Message] = world.cluster.deliveries(reader)
        world.cluster.say(.ack(try #require(messages.first).key, upTo: 1), reader)
        world.cluster.wait(milliseconds: 3000)
        try replayMarkLast(&world)
        let back: ShardCluster.Client = world.cluster.connect(world.bob, 3)
        #expect(world.cluster.receipts(back).map(\.deliveredUpTo) == [1])
    }

    @Test func `the messages of an idle holder outlast the cleaning of its bundle`() throws {
        var world = try IdleAccountTests.World()
        release(&world, mark)
        try world.rest()
        world.send(2)
        try world.rest()
        world.send(1)
        world.cluster.clean(0)
        try world.cluster.restart(0)
        #expect(world.waiting() == [1, 2, 3])
    }

    @Test func `a group's message has a later time only for the new holder`() throws {
        var world = try IdleAccountTests.World(evicts: false)
        let (ann, bob): (UserName, UserName) = (world.ann, world.bob)
        release(&world, mark)
        _ = try world.cluster.createGroup(77, of: [ann, bob])
        for case .fanOut(let head) in world.cluster.logged[0, default: []] {
            let members: [Address] = head.recipients.map(\.member)
            #expect(members == [Address(head.sentAt > mark.time ? bob : ann)])
        }
        try replayMarkLast(&world)
        #expect(world.waiting().count == 1)
    }

    @Test func `an owner that has missed the mark takes no message from the others`() throws {
        var world = try IdleAccountTests.World(nodes: 3, evicts: false)
        world.cluster.setCut(true, 2)
        release(&world, mark)
        world.cluster.setCut(false, 2)
        world.send(1)
        world.cluster.wallTime = mark.time + .seconds(5)
        world.send(1)
        _ = world.cluster.ask(.change(Address(world.bob).part(.released), .keep))
        #expect(world.cluster.pending == [2, 2, 1])
        world.cluster.link()
        world.cluster.wait(milliseconds: 20_000)
        #expect(world.cluster.pending == [2, 2, 2])
        try world.cluster.restart(2)
        world.cluster.link()
        world.cluster.wait(milliseconds: 20_000)
        #expect(world.cluster.pending == [2, 2, 2])
        #expect(world.waiting() == [1, 2])
    }

    @Test func `an owner that has forgotten a message does not make the others skip it`() throws {
        var world = try IdleAccountTests.World(nodes: 3, evicts: false)
        world.cluster.setCut(true, 2)
        release(&world, mark)
        world.cluster.setCut(false, 2)
        let client: ShardCluster.Client = world.cluster.connect(world.ann, 1, at: 2)
        world.cluster.setCut(true, 1)
        world.cluster.send(1, to: "bob", from: client)
        world.cluster.setCut(false, 1)
        _ = world.cluster.ask(.change(Address(world.bob).part(.released), .keep))
        #expect(world.cluster.pending == [1, 0, 0])
        world.cluster.setSlow(0, true)
        world.cluster.send(2, to: "bob", from: client)
        world.cluster.setSlow(0, false)
        world.cluster.link()
        world.cluster.wait(milliseconds: 20_000)
        #expect(world.waiting() == [1, 2])
    }

    @Test func `the next release drops them, also if the clock is still behind`() throws {
        var world = try IdleAccountTests.World(evicts: false)
        release(&world, mark)
        world.send(2)
        let next: ReleaseMark = mark.next(at: world.cluster.wallTime)
        release(&world, next, after: mark.encode())
        #expect(world.waiting().isEmpty)
    }
}
