import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// The nodes have no cache. Bodies go into bundles, or stay outside if `inside` is 0.
@Suite("Idle accounts")
struct IdleAccountTests {
    struct World {
        var cluster: ShardCluster
        let ann: UserName
        let bob: UserName
        private var sent: StreamNumber = 0

        init(nodes: Int = 1, inside: Int = 1000, evicts: Bool = true, slots: SlotCount = .standard) throws {
            var cluster = try ShardCluster(nodes: nodes, slots: slots)
            var policy = CachePolicy(accountsMax: 0, idleTime: .milliseconds(100))
            policy.insideBytesMax = inside
            if evicts { cluster.setCache(policy) }
            ann = try cluster.createUser("ann", devices: [1])
            bob = try cluster.createUser("bob", devices: [3])
            self.cluster = cluster
        }

        var slot: Slot { cluster.ring.slot(of: Address(bob)) }
        var counts: ShardMachine.Counts { cluster.machines[0][0].counts }

        mutating func send(_ count: Int, to recipient: String = "bob") {
            let client = cluster.connect(ann, 1)
            for _ in 0..<count {
                sent = sent.next
                cluster.send(sent, to: recipient, from: client)
            }
            cluster.leave(client)
        }

        mutating func rest() throws {
            cluster.wait(milliseconds: 8000)
            let isIdle: Bool = cluster.machines[0][0].isIdle(Address(bob), in: slot)
            try #require(isIdle)
        }

        /// The last byte of each message that waits for Bob.
        mutating func waiting() -> [UInt8] {
            let client = cluster.connect(bob, 3)
            defer { cluster.leave(client) }
            return cluster.deliveries(client).compactMap(\.content.bytes.last)
        }

        /// What node 0 has for a user on its own disk.
        mutating func stored(_ key: StreamKey, for name: UserName) -> [UInt8] {
            let slot: Slot = cluster.ring.slot(of: Address(name))
            let fetch = ReplicaRequest.Kind.fetch(
                .init(token: 0, user: Address(name), device: nil, key: key, from: 1, count: 9))
            let request = ReplicaRequest(slot: slot, version: cluster.ring.version(of: slot), kind: fetch)
            let peer: NodeID = cluster.ids[1]
            cluster.messages = []
            cluster.act(at: 0) { $0.peerSent(.request(request), from: peer, now: $1, into: &$2) }
            for case .reply(let reply) in cluster.messages {
                if case .fetched(let answer) = reply.kind { return answer.messages.compactMap(\.body.last) }
            }
            return []
        }
    }

    private let key = StreamKey(device: 1, stream: 1)

    @Test(arguments: [0, 1000]) func `leaving the memory changes neither digest nor counts`(inside: Int) throws {
        var world = try World(inside: inside)
        world.send(3)
        let (digest, before) = (world.cluster.machines[0][0].digest(of: world.slot), world.counts)
        try world.rest()
        let (idleDigest, after) = (world.cluster.machines[0][0].digest(of: world.slot), world.counts)
        #expect(idleDigest == digest)
        #expect([after.accounts, after.idleAccounts, after.pendingMessages] == [2, 2, 3])
        #expect(after.pendingBytes == before.pendingBytes)
        #expect(world.waiting() == [1, 2, 3])
    }

    @Test(arguments: [0, 1000], [false, true])
    func `later messages follow the bundle's, after the cleaner and a restart`(inside: Int, cleans: Bool) throws {
        var world = try World(inside: inside)
        world.send(2)
        try world.rest()
        if cleans { world.cluster.clean(0) }
        world.send(1)
        if cleans { world.cluster.clean(0) }
        try world.cluster.restart(0)
        #expect(world.waiting() == [1, 2, 3])
    }

    @Test(arguments: [0, 1000]) func `acked messages do not return from an old bundle`(inside: Int) throws {
        var world = try World(inside: inside)
        world.send(3)
        try world.rest()
        let client = world.cluster.connect(world.bob, 3)
        world.cluster.say(.ack(key, upTo: 2), client)
        world.cluster.wait(milliseconds: 3000)
        try world.cluster.restart(0)
        #expect(world.waiting() == [3])
        try world.rest()
        try world.cluster.restart(0)
        #expect(world.waiting() == [3])
    }

    @Test func `neither a start nor the cleaner loads an idle account`() throws {
        var world = try World()
        world.send(1)
        try world.rest()
        try world.cluster.restart(0)
        world.cluster.clean(0)
        let counts = world.counts
        #expect([counts.idleAccounts, counts.loads] == [2, 0])
        #expect(world.waiting() == [1])
    }

    @Test func `a message that arrives while the bundle is written stays`() throws {
        var world = try World()
        world.send(1)
        world.cluster.setLogs(.hanging)
        world.cluster.wait(milliseconds: 1000)
        world.send(1)
        world.cluster.setLogs(.working)
        world.cluster.clean(0)
        try world.cluster.restart(0)
        #expect(world.waiting() == [1, 2])
    }

    @Test func `a segment stays if a bundle that may refer to it cannot be read`() throws {
        var world = try World(inside: 0)
        world.send(1)
        try world.rest()
        world.cluster.areReadsFailing = true
        world.cluster.clean(0)
        let cleanings: Int = world.cluster.cleanings
        #expect(cleanings == 0)
        world.cluster.areReadsFailing = false
        #expect(world.waiting() == [1])
    }

    @Test(arguments: [0, 1000], [false, true])
    func `a damaged bundle is repaired from the other owners`(inside: Int, isLoaded: Bool) throws {
        var world = try World(nodes: 3, inside: inside)
        world.send(2)
        try world.rest()
        if isLoaded { _ = world.cluster.connect(world.bob, 3) }
        world.cluster.damage(world.slot, on: 0) { if case .bundle = $0 { true } else { false } }
        world.cluster.wait(milliseconds: 6000)
        #expect(world.stored(key, for: world.bob) == [1, 2])
        world.cluster.clean(0)
        try world.cluster.restart(0)
        #expect(world.stored(key, for: world.bob) == [1, 2])
    }

    @Test func `a copied group message has one body, which the cleaner keeps for all members`() throws {
        var world = try World(nodes: 3, inside: 0)
        let eve = try world.cluster.createUser("eve", devices: [5])
        let group = try world.cluster.createGroup(256, of: [world.ann, world.bob, eve])
        world.send(1, to: group.text)
        try world.rest()
        world.cluster.setCache(CachePolicy())
        try world.cluster.wipe(0)
        world.cluster.link()
        world.cluster.wait(milliseconds: 3000)
        var bodies: Int = 0
        for case .fanOut(let head) in world.cluster.logged[0] ?? [] where head.number == 2 { bodies += 1 }
        #expect(bodies == 1)
        for _ in 0..<2 {
            world.cluster.clean(0)
            for member in [world.bob, eve] { #expect(world.stored(.ofGroup(group, since: 1), for: member).last == 1) }
            try world.cluster.restart(0)
        }
    }
}
