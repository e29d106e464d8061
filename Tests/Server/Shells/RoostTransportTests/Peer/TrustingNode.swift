import NIOCore
import NIOPosix
import RoostControl
import RoostCore
import RoostFrameCodec
import RoostMedia
import RoostMessages
import RoostTransport
import Synchronization

/// The receiving end of peer connections that accepts everybody, and has one file.
final class TrustingNode: PeerPortDelegate, MediaPortDelegate {
    let tls: PeerTLS? = nil
    private let texts = Mutex<[String]>([])
    private let file: StoredFile
    let mediaLoop: any EventLoop = MultiThreadedEventLoopGroup.singleton.next()
    private let otherLoops = Mutex(0)
    /// If set, the node is behind with its messages until this succeeds.
    let backlogEnd = Mutex<EventLoopFuture<Void>?>(nil)

    init(file: StoredFile = StoredFile(length: 0, digests: [], holds: [])) {
        self.file = file
    }

    /// What peers did wrong.
    var complaints: [String] { texts.withLock { $0 } }

    /// How many media requests came from another event loop than that for media.
    var requestsOnOtherLoops: Int { otherLoops.withLock { $0 } }

    // MARK: Messages

    let durablePosition: UInt64 = 0

    func hello(to peer: NodeID) -> PeerHello {
        PeerHello(cluster: peer, node: peer, incarnation: NodeIncarnation(boot: 1, process: 1, position: 0))
    }

    func validate(_ hello: PeerHello) -> HelloResult { .accepted }
    func received(position: UInt64, of peer: PeerHello) {}
    func received(_ message: PeerMessage, from peer: NodeID) {}
    func received(_ message: ControlMessage, from peer: NodeID) {}
    func peerReadCycleEnded() {}
    func messagesHandled() -> EventLoopFuture<Void>? { backlogEnd.withLock { $0 } }
    func linkUp(to peer: PeerHello) {}
    func linkDown(to peer: NodeID) {}
    func peerMisbehaved(_ address: String, _ text: String) { texts.withLock { $0.append(text) } }

    // MARK: Media

    func accepts(_ hello: MediaHello) -> Bool { true }

    func perform(
        _ request: MediaRequest, of peer: NodeID, body: ByteBuffer,
        reply: @escaping @Sendable (MediaAnswer, ByteBuffer) -> Void
    ) {
        if !mediaLoop.inEventLoop { otherLoops.withLock { $0 += 1 } }
        reply(.file(file), ByteBuffer())
    }

    func mediaPeerMisbehaved(_ address: String, _ text: String) { texts.withLock { $0.append(text) } }
}
