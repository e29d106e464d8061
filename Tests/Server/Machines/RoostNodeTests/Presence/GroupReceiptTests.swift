import RoostCore
import RoostFrames
import RoostMessages
import RoostNode
import RoostRegisters
import Testing

/// Clients that show a group see the progress of its members.
@Suite("Group receipts")
struct GroupReceiptTests {
    private var cluster: ShardCluster
    private let group = Address(group: 7)
    private let names: [UserName]

    init() throws {
        var cluster = try ShardCluster(nodes: 3)
        var names: [UserName] = []
        for (index, name) in ["alice", "bob", "carol", "dave"].enumerated() {
            names.append(try cluster.createUser(name, devices: [DeviceID(UInt64(index + 1))]))
        }
        let list = Group.create(
            by: Address(names[0]), name: "hens", with: names[1...2].map { Address($0) }, id: 1, at: 1)
        _ = cluster.ask(.change(group, .group(.create(try list.get()))))
        cluster.wait(milliseconds: 3000)
        self.cluster = cluster
        self.names = names
    }

    private mutating func watcher(_ index: Int, at node: Int = 0) -> ShardCluster.Client {
        let client = cluster.connect(names[index], DeviceID(UInt64(index + 1)), at: node)
        cluster.say(.watch([group.text]), client)
        cluster.wait(milliseconds: 500)
        return client
    }

    /// Sends messages 2 to 5 of the group. The first is the event of its creation.
    private mutating func writeFour(_ client: ShardCluster.Client) {
        for number in StreamNumber(1)...4 { cluster.send(number, to: group.text, from: client) }
        cluster.wait(milliseconds: 3000)
    }

    private static func text(_ steps: [GroupProgress.Step]) -> String {
        steps.map { "\($0.members)≥\($0.upTo)" }.joined(separator: " ")
    }

    /// The progress that a client was shown since the last call.
    private mutating func shown(_ client: ShardCluster.Client) -> [String] {
        let group = group
        return cluster.received(client).compactMap { frame in
            switch frame {
            case .groupReceipt(group, let progress):
                let (delivered, read) = (Self.text(progress.delivered), Self.text(progress.read))
                return "of \(progress.members): \(delivered); read \(read)"
            case .presence(group, .unknown): return "?"
            case .groupReceipt, .presence: return "\(frame)"
            default: return nil
            }
        }
    }

    private mutating func acknowledge(
        _ index: Int, _ client: ShardCluster.Client, upTo number: StreamNumber, isReading: Bool = false
    ) {
        let key = StreamKey.ofGroup(group, since: 1)
        cluster.say(.ack(key, upTo: number), client)
        if isReading { cluster.say(.read(from: group.text, key, upTo: number), client) }
    }

    private mutating func edit(_ edit: Group.Edit, id: UInt64) {
        _ = cluster.ask(.change(group, .group(.edit(edit, by: Address(names[0]), id: id, at: 2))))
        cluster.wait(milliseconds: 3000)
    }

    @Test mutating func `progress is shown at once, and then at most once a second when it changes`() {
        let alice = watcher(0)
        #expect(shown(alice) == ["of 3: ; read "])
        let readers = [cluster.connect(names[1], 2, at: 1), cluster.connect(names[2], 3, at: 2)]
        acknowledge(0, alice, upTo: 1, isReading: true)
        cluster.wait(milliseconds: 1500)
        #expect(shown(alice) == ["of 3: 1≥1; read 1≥1"])
        writeFour(alice)
        for number in StreamNumber(1)...5 {
            for reader in readers { acknowledge(1, reader, upTo: number) }
            cluster.wait(milliseconds: 300)
        }
        cluster.wait(milliseconds: 1500)
        let reported = shown(alice)
        #expect(reported.last == "of 3: 2≥5 3≥1; read 1≥1")
        #expect((2...3).contains(reported.count), "\(reported)")
        acknowledge(1, readers[0], upTo: 5, isReading: true)
        cluster.wait(milliseconds: 1500)
        #expect(shown(alice) == ["of 3: 2≥5 3≥1; read 1≥5 2≥1"])
        cluster.say(.watch([]), alice)
        acknowledge(2, readers[1], upTo: 5)
        acknowledge(0, alice, upTo: 5)
        cluster.wait(milliseconds: 1500)
        #expect(shown(alice).isEmpty)
    }

    @Test mutating func `only members see the progress: neither strangers nor removed members`() {
        let (bob, dave) = (watcher(1, at: 1), watcher(3, at: 2))
        #expect(shown(bob) == ["of 3: ; read "])
        #expect(shown(dave) == ["?"])
        edit(.remove([Address(names[1])]), id: 2)
        #expect(shown(bob).last == "?")
        edit(.add([Address(names[3])]), id: 3)
        // She has not missed the messages from before she joined.
        #expect(shown(dave).last == "of 3: 1≥2; read 1≥2")
    }

    @Test mutating func `a later member does not count for what only the author has got`() {
        let alice = watcher(0)
        edit(.remove(names[1...2].map { Address($0) }), id: 2)
        writeFour(alice)
        acknowledge(0, alice, upTo: 6, isReading: true)
        edit(.add([Address(names[3])]), id: 3)
        #expect(shown(alice).last == "of 2: 1≥6; read 1≥6")
        acknowledge(0, alice, upTo: 7)
        let dave = cluster.connect(names[3], 4, at: 1)
        cluster.say(.ack(.ofGroup(group, since: 3), upTo: 7), dave)
        cluster.wait(milliseconds: 1500)
        #expect(shown(alice).last == "of 2: 2≥7 1≥6; read 1≥6")
    }

    @Test(arguments: 0..<3) mutating func `the counts leave out a removed member only after its event`(node: Int) {
        let alice = watcher(0, at: node)
        writeFour(alice)
        _ = shown(alice)
        edit(.remove([Address(names[2])]), id: 2)
        var order: [String] = []
        for frame in cluster.received(alice) {
            if case .message = frame { order.append("event") }
            if case .groupReceipt(_, let progress) = frame, progress.members == 2 { order.append("counts") }
        }
        #expect(order.first == "event" && order.contains("counts"))
    }

    @Test mutating func `nothing is shown for a group that does not exist`() {
        edit(.dissolve, id: 2)
        #expect(shown(watcher(0)) == ["?"])
        let client = cluster.connect(names[0], 1)
        cluster.say(.watch(["~00000000000000ff"]), client)
        cluster.wait(milliseconds: 1000)
        let unknown = cluster.received(client).contains { frame in
            if case .presence(let address, .unknown) = frame { address.group == 0xFF } else { false }
        }
        #expect(unknown)
    }

    @Test mutating func `hidden reads are not shown, and people who hide them see no reads`() {
        var edit = ProfileEdit()
        edit.readReceipts = false
        cluster.change(names[1], AccountChange.edit(edit))
        let (alice, bob) = (watcher(0), watcher(1, at: 1))
        writeFour(alice)
        acknowledge(0, alice, upTo: 4, isReading: true)
        acknowledge(1, bob, upTo: 4, isReading: true)
        cluster.wait(milliseconds: 1500)
        #expect(shown(alice).last == "of 3: 2≥4; read 1≥4")
        #expect(shown(bob).last == "of 3: 2≥4; read ")
    }

    @Test(arguments: 0..<3) mutating func `if the reporting owner is gone, another one takes over`(cut: Int) {
        let alice = watcher(0, at: (cut + 1) % 3)
        writeFour(alice)
        _ = shown(alice)
        cluster.setCut(true, cut)
        cluster.wait(milliseconds: 1000)
        let bob = cluster.connect(names[1], 2, at: (cut + 2) % 3)
        acknowledge(1, bob, upTo: 3)
        cluster.wait(milliseconds: 3000)
        #expect(shown(alice).last == "of 3: 1≥3; read ")
    }
}
