import RoostCore
import RoostFrames
import RoostNode
import Testing

/// One node's clock is two hours ahead.
@Suite struct WrongClockTests {
    private static let twoHours: UInt64 = 2 * 60 * 60 * 1000
    private var cluster: ShardCluster
    private let alice: UserName
    private let bob: UserName

    init() throws {
        cluster = try ShardCluster(nodes: 3)
        alice = try cluster.createUser("alice", devices: [1])
        bob = try cluster.createUser("bob", devices: [2])
        cluster.leads = [Self.twoHours, 0, 0]
        // The nodes exchange their clocks.
        cluster.wait(milliseconds: 2000)
    }

    private static func send(_ number: StreamNumber, _ header: MessageHeader) -> ClientFrame {
        .send(.init(to: "bob", stream: 1, number: number, content: MessageContent(header, body: [1])))
    }

    private mutating func kinds(_ client: ShardCluster.Client) -> [MessageHeader.Kind] {
        cluster.received(client).compactMap { frame in
            if case .message(let message) = frame { return message.content.header.kind }
            return nil
        }
    }

    @Test(arguments: 0..<3) mutating func `a message lives as long as its sender wants, on any node`(reader: Int) {
        let sender = cluster.connect(alice, 1, at: 1)
        cluster.say(Self.send(1, MessageHeader(lifetimeSeconds: 60)), sender)
        cluster.wait(milliseconds: 5000)
        let client = cluster.connect(bob, 2, at: reader)
        #expect(kinds(client) == [.plain])
        cluster.leave(client)
        cluster.wait(milliseconds: 60_000)
        #expect(kinds(cluster.connect(bob, 2, at: reader)) == [.expired])
    }

    @Test(arguments: 0..<3) mutating func `a recent message can be edited through every node`(gateway: Int)
        throws
    {
        let sender = cluster.connect(alice, 1, at: 1)
        cluster.say(Self.send(1, .plain), sender)
        let times = cluster.receivedWithTimes(sender).compactMap { frame in
            if case .sent(_, _, _, let time) = frame { return time }
            return nil as WallTime?
        }
        #expect(times == [cluster.wallTime])
        cluster.leave(sender)
        let editor = cluster.connect(alice, 1, at: gateway)
        let about = MessageReference(
            key: StreamKey(device: 1, stream: 1), number: 1, sentAt: try #require(times.first))
        cluster.say(Self.send(2, MessageHeader(kind: .edit, about: about)), editor)
        #expect(cluster.errors(editor).isEmpty)
    }

    @Test mutating func `without the other clocks, a node lets nothing expire`() {
        // It would expire after the last answers have become invalid.
        cluster.say(Self.send(1, MessageHeader(lifetimeSeconds: 115)), cluster.connect(alice, 1, at: 1))
        for index in 1...2 { cluster.setCut(true, index) }
        cluster.wait(milliseconds: 130_000)
        #expect(cluster.pendingBytes(0) > MessageContent.expired.bytes.count)
    }
}
