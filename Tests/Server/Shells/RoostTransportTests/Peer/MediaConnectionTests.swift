import NIOCore
import NIOEmbedded
import NIOPosix
import RoostCore
import RoostFiles
import RoostMedia
import RoostTransport
import Testing

/// Connections for files between nodes.
@Suite struct MediaConnectionTests {
    private static let peer = NodeID(high: 1, low: 2)

    @Test func `media leave the event loop for messages, and an answer can describe a large file`() async throws {
        let record = StoredFile(
            length: 100 * FileID.partBytes, digests: [UInt8](repeating: 7, count: 100 * SHA256.digestBytes), holds: [])
        let node = TrustingNode(file: record)
        // The listener has a loop of its own, as in a node.
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let listener = try await ServerBootstrap(group: group)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(PeerPortSwitch(messages: node, media: node))
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        let loop = group.next()
        let reader = Reader()
        let port = listener.localAddress?.port ?? 0
        try await loop.submit { reader.connect(to: "127.0.0.1:\(port)", on: loop) }.get()
        var answers = reader.answers.makeAsyncIterator()
        #expect(await answers.next() == .file(record))
        #expect(node.requestsOnOtherLoops == 0)
        try await loop.submit { reader.close() }.get()
        try await listener.close().get()
        try await group.shutdownGracefully()
    }

    @Test func `a stranger cannot make the node collect a body`() throws {
        let node = TrustingNode()
        let channel = EmbeddedChannel(handler: PeerPortSwitch(messages: node, media: node))
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 7401)).wait()
        var bytes = ByteBuffer(bytes: MediaHello.magic)
        bytes.writeInteger(UInt32(60), endianness: .little)
        bytes.writeInteger(UInt32(1), endianness: .little)
        try channel.writeInbound(bytes)
        #expect(node.complaints.count == 1 && !channel.isActive)
    }

    @Test func `a stranger that announces a media connection and is silent is disconnected`() throws {
        let node = TrustingNode()
        let channel = EmbeddedChannel(handler: PeerPortSwitch(messages: node, media: node))
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 7401)).wait()
        try channel.writeInbound(ByteBuffer(bytes: MediaHello.magic))
        #expect(channel.isActive)
        channel.embeddedEventLoop.advanceTime(by: .seconds(5))
        #expect(!channel.isActive)
    }

    @Test func `a peer that does not take its answers cannot ask for more`() throws {
        let node = TrustingNode()
        let channel = EmbeddedChannel(handler: PeerPortSwitch(messages: node, media: node))
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 7401)).wait()
        try channel.writeInbound(ByteBuffer(bytes: MediaHello.magic))
        func isReading() -> Bool? {
            channel.options.last { $0.option is ChannelOptions.Types.AutoReadOption }?.value as? Bool
        }
        for isWritable in [false, true] {
            channel.isWritable = isWritable
            channel.pipeline.fireChannelWritabilityChanged()
            #expect(isReading() == isWritable)
        }
    }

    /// Asks for a file as soon as it is connected.
    private final class Reader: MediaLinkDelegate, @unchecked Sendable {
        // `@unchecked`: the link is only used on its event loop.
        let tls: PeerTLS? = nil
        let answers: AsyncStream<MediaAnswer>
        private let announce: AsyncStream<MediaAnswer>.Continuation
        private var link: MediaLink?

        init() {
            (answers, announce) = AsyncStream.makeStream()
        }

        func connect(to address: String, on loop: any EventLoop) {
            link = MediaLink(to: MediaConnectionTests.peer, at: address, on: loop, delegate: self)
        }

        func close() { link?.close() }

        func mediaHello(to peer: NodeID) -> MediaHello { MediaHello(cluster: peer, from: peer, to: peer) }

        func mediaLinkUp(to peer: NodeID) {
            var hasher = FileHasher()
            hasher.update([1])
            _ = link?.send(1, .find(hasher.id()), ByteBuffer())
        }

        func answered(_ number: UInt64, by peer: NodeID, _ answer: MediaAnswer, _ body: ByteBuffer) {
            announce.yield(answer)
        }

        func lost(_ numbers: [UInt64], to peer: NodeID) { announce.finish() }
    }
}
