import NIOCore
import RoostCore
import RoostMedia

/// Answers the media requests of other nodes, on any thread.
public protocol MediaPortDelegate: AnyObject, Sendable {
    /// Secures the connections; `nil` for a node without a cluster key.
    var tls: PeerTLS? { get }
    /// The event loop for the connections of other nodes.
    var mediaLoop: any EventLoop { get }
    /// Whether a node that has introduced itself belongs to this cluster and means this node.
    func accepts(_ hello: MediaHello) -> Bool
    /// Carries out a node's request. `reply` is called once, on any thread.
    func perform(
        _ request: MediaRequest, of peer: NodeID, body: ByteBuffer,
        reply: @escaping @Sendable (MediaAnswer, ByteBuffer) -> Void)
    /// A peer broke the protocol: for the log and a counter.
    func mediaPeerMisbehaved(_ address: String, _ text: String)
    /// Answers a call from another region. Such calls share the event loop for media.
    func answerRegion(_ question: [UInt8]) async -> [UInt8]
}

extension MediaPortDelegate {
    /// No answer by default.
    public func answerRegion(_ question: [UInt8]) async -> [UInt8] { [] }
}
