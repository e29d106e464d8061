import Glibc
import NIOCore
import NIOEmbedded
import RoostControl
import RoostCore
import RoostPeerCodec
import RoostTransport
import Testing

/// The end of a link that anybody can reach.
@Suite struct IncomingLinkTests {
    private static let node = NodeID(high: 1, low: 2)
    private let node = TrustingNode()
    private let channel: EmbeddedChannel

    init() throws {
        channel = EmbeddedChannel(handler: IncomingLinkHandler(delegate: node))
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 7401)).wait()
    }

    private func announceFrame(bytes count: Int) throws {
        try channel.writeInbound(ByteBuffer(integer: UInt32(count), endianness: .little))
    }

    @Test func `a stranger cannot make the node collect more than a hello`() throws {
        try announceFrame(bytes: 1025)
        #expect(node.complaints.count == 1 && !channel.isActive)
    }

    private func sayHello() throws {
        var hello = ByteWriter()
        let incarnation = NodeIncarnation(boot: 3, process: 4, position: 5)
        PeerFrame.write(.hello(PeerHello(cluster: Self.node, node: Self.node, incarnation: incarnation)), to: &hello)
        try channel.writeInbound(ByteBuffer(bytes: hello.bytes))
    }

    @Test func `a long frame that arrives in small reads is not copied for each of them`() throws {
        func cpuSeconds() -> Int {
            var time = timespec()
            clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time)
            return time.tv_sec
        }
        try sayHello()
        try announceFrame(bytes: Limits.peerFrameBytesMax)
        let (read, end) = (ByteBuffer(repeating: 0, count: 64), cpuSeconds() + 4)
        for _ in 1..<Limits.peerFrameBytesMax / 64 where cpuSeconds() < end { try channel.writeInbound(read) }
        #expect(cpuSeconds() < end && channel.isActive)
    }

    @Test func `behind the hello a frame may have its full length, and no more`() throws {
        try sayHello()
        try announceFrame(bytes: Limits.peerFrameBytesMax)
        #expect(node.complaints.isEmpty && channel.isActive)
    }
}
