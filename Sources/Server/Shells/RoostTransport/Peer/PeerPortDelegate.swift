import NIOCore
import RoostControl
import RoostCore
import RoostMessages
import RoostPeerCodec

/// Receives the events of one event loop's links. Every call is made on that loop.
public protocol PeerPortDelegate: AnyObject, Sendable {
    /// Secures the connections; `nil` for a node without a cluster key.
    var tls: PeerTLS? { get }
    /// Takes the links of other regions; `nil` while the ring lists none.
    var regions: (any RegionPortDelegate)? { get }
    /// This node's hello for a peer; called for each new link.
    func hello(to peer: NodeID) -> PeerHello
    /// Decides about a node that has introduced itself, at either end of a link.
    func validate(_ hello: PeerHello) -> HelloResult
    /// The log position up to which this node's data is on stable storage. Linked peers receive it.
    var durablePosition: UInt64 { get }
    /// A peer that is linked to this node has reported its durable log position.
    func received(position: UInt64, of peer: PeerHello)
    /// A message about users' data has arrived.
    func received(_ message: PeerMessage, from peer: NodeID)
    /// A message about the ring has arrived.
    func received(_ message: ControlMessage, from peer: NodeID)
    /// A question or an answer has arrived.
    func received(_ question: QuestionFrame, from peer: NodeID)
    /// A message from another region has arrived.
    func received(_ relayed: RelayedMessage)
    /// All messages of one socket read have been passed on.
    func peerReadCycleEnded()
    /// Succeeds, on this loop, when the node has handled all messages so far; `nil` if it always does so at once.
    func messagesHandled() -> EventLoopFuture<Void>?
    /// The link to a node is up.
    func linkUp(to peer: PeerHello)
    /// The link to a node is down, or the first connection attempt failed. The link retries by itself.
    func linkDown(to peer: NodeID)
    /// The link has broken, or one more attempt to connect has failed.
    func linkFailed(to peer: NodeID, _ failure: LinkFailure)
    /// A peer broke the protocol, or the link reached the wrong node: for the log and a counter.
    func peerMisbehaved(_ address: String, _ text: String)
}

extension PeerPortDelegate {
    /// There are none.
    public var regions: (any RegionPortDelegate)? { nil }

    /// Nobody expects one.
    public func received(_ relayed: RelayedMessage) {}

    /// No message waits.
    public func messagesHandled() -> EventLoopFuture<Void>? { nil }

    /// Nobody answers.
    public func received(_ question: QuestionFrame, from peer: NodeID) {}

    /// Nobody needs the reason.
    public func linkFailed(to peer: NodeID, _ failure: LinkFailure) {}
}
