import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRing
import RoostServerCore
import Testing

/// Ann and Bob have two devices each. Her first one writes three messages, and all owners lose the last two.
@Suite("A lost end, seen from a second device")
struct SecondDeviceLossTests {
    private struct World {
        var cluster: ShardCluster
        let ann: UserName
        let bob: UserName

        /// Bob's first device has `stored` the messages up to that number.
        init(nodes: Int, stored: StreamNumber) throws {
            var cluster = try ShardCluster(nodes: nodes)
            ann = try cluster.createUser("ann", devices: [1, 2])
            bob = try cluster.createUser("bob", devices: [3, 4])
            let (writer, reader) = (cluster.connect(ann, 1), cluster.connect(bob, 3))
            for number in [1, 2, 3] as [StreamNumber] { cluster.send(number, to: "bob", from: writer) }
            let messages = cluster.deliveries(reader)
            if stored > 0 { cluster.say(.ack(try #require(messages.first).key, upTo: stored), reader) }
            cluster.wait(milliseconds: 2000)
            for client in [writer, reader] { cluster.leave(client) }
            for node in 0..<nodes { cluster.setCut(true, node) }
            for node in 0..<nodes {
                for user in [ann, bob] {
                    cluster.damage(cluster.ring.slot(of: Address(user)), on: node) {
                        if case .message(let head) = $0 { head.number > 1 } else { false }
                    }
                }
            }
            for node in 0..<nodes { cluster.setCut(false, node) }
            cluster.wait(milliseconds: 30_000)
            cluster.link()
            cluster.setCache(CachePolicy(accountsMax: 0, idleTime: .milliseconds(100)))
            cluster.wait(milliseconds: 8000)
            self.cluster = cluster
        }

        /// Stores a device's backlog, which must end.
        mutating func drain(_ user: UserName, _ device: DeviceID) -> [ServerFrame.Message] {
            let client = cluster.connect(user, device)
            cluster.wait(milliseconds: 2000, at: 1_800_000_000_000)
            let frames = cluster.receivedWithTimes(client)
            #expect(frames.contains(.drained))
            let messages: [ServerFrame.Message] = frames.prefix { $0 != .drained }.compactMap {
                if case .message(let message) = $0 { message } else { nil }
            }
            if let last = messages.last { cluster.say(.ack(last.key, upTo: last.number), client) }
            cluster.leave(client)
            return messages
        }
    }

    @Test(arguments: [1, 3], [1, 2, 3] as [StreamNumber])
    func `it hears once of what the first one has`(nodes: Int, stored: StreamNumber) throws {
        var world = try World(nodes: nodes, stored: stored)
        let notices = world.drain(world.bob, 4).dropFirst()
        #expect(notices.map(\.number) == (stored > 1 ? [stored] : []))
        #expect(notices.allSatisfy { $0.content == .expired && $0.lostFrom == 2 && $0.sentAt > 0 })
        let later = world.drain(world.bob, 4) + world.drain(world.bob, 3)
        #expect(later.isEmpty)
    }

    @Test(arguments: [1, 3], [0, 3] as [StreamNumber])
    func `the author's hears of lost copies with the next one`(nodes: Int, stored: StreamNumber) throws {
        var world = try World(nodes: nodes, stored: stored)
        let messages = world.drain(world.ann, 2)
        #expect(messages.map(\.number) == [1])
        let writer = world.cluster.connect(world.ann, 1)
        world.cluster.send(4, to: "bob", from: writer)
        world.cluster.wait(milliseconds: 2000)
        let later = world.drain(world.ann, 2)
        #expect(later.map(\.number) == [4] && later.first?.lostFrom == 2)
    }
}
