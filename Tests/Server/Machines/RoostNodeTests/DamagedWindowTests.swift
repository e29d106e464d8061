import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import RoostRing
import RoostServerCore
import Testing

/// Three messages of Ann have the numbers 2 to 4 in a group's window. Then all owners lose bodies.
@Suite("A group's damaged window")
struct DamagedWindowTests {
    private typealias World = IdleAccountTests.World

    /// The first `holders` nodes have the members' copies. Without a `lost` number, Ann's stream leaves no trace.
    private func play(nodes: Int, holders: Int, lost: StreamNumber?, isOwed: Bool = false) throws -> (World, [UInt8]) {
        var world = try World(nodes: nodes, evicts: false)
        let carol = try world.cluster.createUser("carol", devices: [5])
        let group = try world.cluster.createGroup(7, of: [world.ann, world.bob, carol])
        let slot: Slot = world.cluster.ring.slot(of: group)
        func isHit(_ record: ReplicaRecord) -> Bool {
            if case .message(let head) = record { head.number == lost ?? head.number } else { false }
        }
        // No time passes until the restarts, so the numbers stay in the window.
        world.send(3, to: group.text)
        for node in 0..<nodes { world.cluster.setCut(true, node) }
        for node in 0..<nodes {
            world.cluster.removeRecords(on: node) { stored, _ in
                guard let record = try? ReplicaRecord(kind: stored.kind, head: stored.head) else { return false }
                if case .fanOut(let head) = record { return node >= holders && head.number > 1 }
                return lost == nil && isHit(record)
            }
            if lost != nil { world.cluster.damage(slot, on: node, where: isHit) }
            try world.cluster.restart(node)
            // The start finds the damage again.
            if lost != nil { world.cluster.damage(slot, on: node, where: isHit) }
        }
        for node in 0..<nodes { world.cluster.setCut(false, node) }
        world.cluster.wait(milliseconds: 30_000)
        world.cluster.link()
        world.cluster.send(1, to: group.text, from: world.cluster.connect(carol, 5))
        world.cluster.wait(milliseconds: 30_000)
        var backlog = GroupBacklog()
        if isOwed, backlog.add([.init(to: Address(world.bob), since: 1, first: 1, numbers: 3...5)]) {
            world.cluster.change(group.part(.backlog), .replace([], with: backlog.encode()), node: 0)
        }
        let bob = world.cluster.connect(world.bob, 3)
        world.cluster.wait(milliseconds: 5000)
        // The first is the group's creation.
        let bodies = world.cluster.deliveries(bob).dropFirst().compactMap(\.content.bytes.last)
        return (world, bodies)
    }

    private func lossOfBob(in world: World) -> UInt64? {
        world.cluster.losses.flatMap(\.messages).first { $0.recipient == Address(world.bob) }?.count
    }

    @Test(arguments: [(1, 1), (3, 1), (3, 2), (3, 3)], [1, 2, 3, nil] as [StreamNumber?])
    func `a member keeps what one of its owners has`(size: (nodes: Int, holders: Int), lost: StreamNumber?) throws {
        let (world, bodies) = try play(nodes: size.nodes, holders: size.holders, lost: lost)
        #expect(bodies == [1, 2, 3, 1])
        #expect(lossOfBob(in: world) == nil)
    }

    @Test(arguments: [1, 3]) func `the group's own loss is recorded, and its author writes on`(nodes: Int) throws {
        var (world, _) = try play(nodes: nodes, holders: 0, lost: 2)
        let loss = try #require(world.cluster.losses.flatMap(\.messages).first { $0.recipient.isGroup })
        #expect(loss.sender == Address(world.ann) && loss.count == 1)
        world.send(1, to: loss.recipient.text)
        world.cluster.wait(milliseconds: 5000)
        #expect(world.waiting().suffix(2) == [1, 4])
    }

    @Test func `a gap stays open while the backlog owes its number`() throws {
        let (world, bodies) = try play(nodes: 3, holders: 0, lost: 2, isOwed: true)
        #expect(bodies == [1])
        #expect(lossOfBob(in: world) == nil)
    }

    @Test(arguments: [1, 3], [1, 2, 3, nil] as [StreamNumber?])
    func `a member passes what nobody has, and the loss is recorded`(nodes: Int, lost: StreamNumber?) throws {
        let (world, bodies) = try play(nodes: nodes, holders: 0, lost: lost)
        let whole: [UInt8] = lost.map { number in [1, 2, 3].filter { $0 != number.rawValue } } ?? []
        #expect(bodies == whole + [1])
        #expect(lossOfBob(in: world) == UInt64(3 - whole.count))
    }
}
