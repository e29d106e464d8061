import NIOCore
import NIOEmbedded
import RoostCore
import RoostMessages
import RoostPeerCodec
import RoostTransport
import Testing

/// Several shards send over one link.
@Suite struct SharedLinkTests {
    private let channel = EmbeddedChannel()

    init() throws {
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 7401)).wait()
    }

    @Test(arguments: [1, 2, 3, 8, 9, 64])
    func `a peer has at most four links, and many peers use all loops`(shards: Int) {
        let lanes = LinkLanes(shardCount: shards)
        var used: Set<Int> = []
        for number in 0..<32 {
            let peer = NodeID(high: 1, low: UInt64(number))
            let hosts = Set((0..<shards).map { lanes.host(of: $0, to: peer) })
            let served: [Int] = hosts.flatMap { lanes.lane(of: $0) }.sorted()
            #expect(hosts.count == (shards > 8 ? 4 : min(shards, 2)))
            #expect(served == Array(0..<shards))
            used.formUnion(hosts)
        }
        #expect(used.count == shards)
    }

    @Test func `messages share a write, and none leaves after the end of the connection`() throws {
        let outbox = LinkOutbox(channel, bytesMax: 100) {}
        var (scratch, expected) = (ByteWriter(), ByteWriter())
        for _ in 0..<3 {
            outbox.send(.subscribeAgain, scratch: &scratch)
            PeerFrame.write(.message(.subscribeAgain), to: &expected)
        }
        outbox.flush()
        #expect(try channel.readOutbound(as: ByteBuffer.self) == ByteBuffer(bytes: expected.bytes))
        outbox.close()
        outbox.send(.subscribeAgain, scratch: &scratch)
        outbox.flush()
        #expect(try channel.readOutbound(as: ByteBuffer.self) == nil)
    }

    @Test(arguments: [2, 100])
    func `another loop's messages wait for the connection's loop, up to the limit`(count: Int) throws {
        let outbox = LinkOutbox(channel, bytesMax: 100, isBranch: true) {}
        var scratch = ByteWriter()
        for _ in 0..<count {
            outbox.send(.subscribeAgain, scratch: &scratch)
            outbox.flush()
        }
        #expect(try channel.readOutbound(as: ByteBuffer.self) == nil)
        channel.embeddedEventLoop.run()
        #expect(try channel.readOutbound(as: ByteBuffer.self) == ByteBuffer(bytes: scratch.bytes))
        #expect(channel.isActive == (count == 2))
    }

    @Test func `a full outbox ends its connection, so that the loss is noticed`() throws {
        let node = TrustingNode()
        let outbox = LinkOutbox(channel, bytesMax: 100) { node.peerMisbehaved("", "full") }
        var scratch = ByteWriter()
        for _ in 0..<100 { outbox.send(.subscribeAgain, scratch: &scratch) }
        for _ in 0..<2 { outbox.flush() }
        #expect(try channel.readOutbound(as: ByteBuffer.self) == nil)
        #expect(node.complaints == ["full"] && !channel.isActive)
    }
}
