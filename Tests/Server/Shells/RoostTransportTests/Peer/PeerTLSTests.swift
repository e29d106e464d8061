import NIOCore
import NIOPosix
import RoostControl
import RoostCore
import RoostFiles
import RoostMedia
import RoostMessages
import RoostTransport
import Synchronization
import Testing

/// Links for messages and for media between two nodes, on real sockets.
@Suite struct PeerTLSTests {
    private let key: MasterKey
    private let otherKey: MasterKey
    private let one = NodeID(high: 1, low: 1)
    private let two = NodeID(high: 2, low: 2)
    private let three = NodeID(high: 3, low: 3)

    init() {
        var random = SeededRandom(seed: 7)
        key = .random(using: &random)
        otherKey = .random(using: &random)
    }

    private func credentials(
        _ node: NodeID, _ keys: [MasterKey]? = nil, clockAheadDays: Int = 0
    ) throws -> PeerTLS.Credentials {
        let keyring = try Keyring(keys ?? [key])
        let own = ClusterAuthority(keyring.active).issue(to: node, now: WallClock.seconds + clockAheadDays * 86400)
        return try PeerTLS.Credentials(own, trusting: keyring)
    }

    /// Lets node one dial node two, each with these credentials.
    private func link(
        _ dialling: PeerTLS.Credentials?, _ accepting: PeerTLS.Credentials,
        _ body: (_ dialler: Witness, _ listener: Witness) async throws -> Void
    ) async throws {
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        let (dialler, listener) = (Witness(one, dialling, on: loop), Witness(two, accepting, on: loop))
        let port = try await ServerBootstrap(group: loop)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(PeerPortSwitch(messages: listener, media: listener))
                }
            }
            .bind(host: "127.0.0.1", port: 0).get()
        loop.execute { dialler.dial(two, at: "127.0.0.1:\(port.localAddress?.port ?? 0)") }
        defer {
            loop.execute { dialler.close() }
            port.close(promise: nil)
        }
        try await body(dialler, listener)
    }

    @Test func `nodes connect with different active keys, and with clocks that are weeks apart`() async throws {
        try await link(
            credentials(one, [key, otherKey], clockAheadDays: -20),
            credentials(two, [otherKey, key], clockAheadDays: 20)
        ) { dialler, _ in
            await dialler.sees("link up", "answer")
        }
    }

    @Test func `a wrong certificate is refused with the reason, before its hello counts`() async throws {
        let cases: [(PeerTLS.Credentials?, String)] = try [
            (credentials(one, [otherKey, key]), "has a self-signed or foreign certificate"),
            (credentials(one, clockAheadDays: -31), "has a certificate that has expired"),
            (credentials(three), "claims to be node \(one)"), (nil, "does not speak TLS 1.3"),
        ]
        for (wrong, reason) in cases {
            try await link(wrong, credentials(two)) { _, listener in
                await listener.sees("peer \(reason)", "media peer \(reason)")
                #expect(!listener.saw("hello"))
            }
        }
    }

    @Test func `a node sends nothing to a listener with a wrong certificate`() async throws {
        let cases = try [
            (credentials(three), "is not node \(two)"), (credentials(two, [otherKey, key]), "has a self-signed"),
        ]
        for (wrong, reason) in cases {
            try await link(credentials(one), wrong) { dialler, listener in
                await dialler.sees("peer \(reason)", "link down")
                #expect(!listener.saw("hello") && !dialler.saw("media up"))
            }
        }
    }

    @Test func `the removal of a key ends the connections that it has opened`() async throws {
        try await link(credentials(one, [key, otherKey]), credentials(two)) { dialler, listener in
            await dialler.sees("link up", "answer")
            listener.tls?.use(try credentials(two, [otherKey]))
            await listener.sees("peer has a self-signed", "media peer has a self-signed")
        }
    }
}

/// Either end of both kinds of link. It accepts every hello, and notes what happens.
private final class Witness: PeerPortDelegate, MediaPortDelegate, MediaLinkDelegate, @unchecked Sendable {
    // `@unchecked`: the links are only used on their event loop.
    let tls: PeerTLS?
    let mediaLoop: any EventLoop
    let durablePosition: UInt64 = 0
    private let node: NodeID
    private let events = Mutex<Set<String>>([])
    private var links: (messages: PeerLink, media: MediaLink)?

    init(_ node: NodeID, _ credentials: PeerTLS.Credentials?, on loop: any EventLoop) {
        self.node = node
        tls = credentials.map { PeerTLS($0, reviewInterval: .milliseconds(100)) }
        mediaLoop = loop
    }

    func dial(_ peer: NodeID, at address: String) {
        links = (
            PeerLink(to: peer, at: address, on: mediaLoop, delegate: self),
            MediaLink(to: peer, at: address, on: mediaLoop, delegate: self)
        )
    }

    func close() {
        links?.messages.close()
        links?.media.close()
        // Links do not keep their delegate alive, and a connection may be on its way.
        mediaLoop.scheduleTask(in: .minutes(1)) { self.links = nil }
    }

    func saw(_ start: String) -> Bool { events.withLock { $0.contains { $0.hasPrefix(start) } } }

    func sees(_ starts: String...) async {
        _ = await eventually { starts.allSatisfy(saw) }
        let missing = starts.filter { !saw($0) }
        let all = events.withLock { $0 }
        #expect(missing == [], "\(all)")
    }

    private func note(_ event: String) { events.withLock { _ = $0.insert(event) } }

    func hello(to peer: NodeID) -> PeerHello {
        PeerHello(cluster: node, node: node, incarnation: NodeIncarnation(boot: 1, process: 1, position: 0))
    }

    func validate(_ hello: PeerHello) -> HelloResult {
        note("hello")
        return .accepted
    }

    func accepts(_ hello: MediaHello) -> Bool {
        note("hello for media")
        return true
    }

    func mediaLinkUp(to peer: NodeID) {
        note("media up")
        var hasher = FileHasher()
        hasher.update([1])
        _ = links?.media.send(1, .find(hasher.id()), ByteBuffer())
    }

    func perform(
        _ request: MediaRequest, of peer: NodeID, body: ByteBuffer,
        reply: @escaping @Sendable (MediaAnswer, ByteBuffer) -> Void
    ) {
        reply(.refused(.gone), ByteBuffer())
    }

    func mediaHello(to peer: NodeID) -> MediaHello { MediaHello(cluster: peer, from: node, to: peer) }
    func answered(_ number: UInt64, by peer: NodeID, _ answer: MediaAnswer, _ body: ByteBuffer) { note("answer") }
    func linkUp(to peer: PeerHello) { note("link up") }
    func linkDown(to peer: NodeID) { note("link down") }
    func peerMisbehaved(_ address: String, _ text: String) { note("peer \(text)") }
    func mediaPeerMisbehaved(_ address: String, _ text: String) { note("media peer \(text)") }
    func lost(_ numbers: [UInt64], to peer: NodeID) {}
    func received(position: UInt64, of peer: PeerHello) {}
    func received(_ message: PeerMessage, from peer: NodeID) {}
    func received(_ message: ControlMessage, from peer: NodeID) {}
    func peerReadCycleEnded() {}
}
