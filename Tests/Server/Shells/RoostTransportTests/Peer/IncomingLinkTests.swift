import NIOCore
import NIOEmbedded
import RoostControl
import RoostCore
import RoostPeerCodec
import RoostTransport
import Synchronization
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
        let (small, large) = (ByteBuffer(repeating: 0, count: 64), [UInt8](repeating: 1, count: 2 << 20))
        func smallReads() throws -> UInt64 {
            try processorTime { for _ in 0..<2000 { try channel.writeInbound(small) } }.nanoseconds
        }
        try sayHello()
        try announceFrame(bytes: Limits.peerFrameBytesMax)
        let atStart = try smallReads()
        try channel.writeInbound(ByteBuffer(bytes: large))
        let later = try smallReads()
        var copy = ByteBuffer()
        let hundredCopies = processorTime {
            for _ in 0..<100 { copy.setBytes(large, at: 0) }
        }
        #expect(later < 2 * atStart + 3 * hundredCopies.nanoseconds && channel.isActive)
    }

    @Test func `a link reads two windows ahead of the node, and goes on when the node has caught up`() throws {
        func isReading() -> Bool {
            let setting = channel.options.last { $0.option is ChannelOptions.Types.AutoReadOption }
            return setting?.value as? Bool ?? true
        }
        let handled = channel.eventLoop.makePromise(of: Void.self)
        node.backlogEnd.withLock { $0 = handled.futureResult }
        try sayHello()
        try announceFrame(bytes: Limits.peerFrameBytesMax)
        var states: [Bool] = []
        for _ in 0..<2 {
            try channel.writeInbound(ByteBuffer(repeating: 0, count: IncomingLinkHandler.windowBytes))
            states.append(isReading())
        }
        handled.succeed()
        states.append(isReading())
        #expect(states == [true, false, true])
    }

    @Test func `behind the hello a frame may have its full length, and no more`() throws {
        try sayHello()
        try announceFrame(bytes: Limits.peerFrameBytesMax)
        #expect(node.complaints.isEmpty && channel.isActive)
    }
}
