import NIOCore
import RoostFrameCodec

/// Receives the events of a client port's WebSocket connections.
///
/// One object serves one event loop. Every call is made on that loop, in order, and must not block. Between `opened`
/// and `closed`, a connection's calls follow the order of its bytes; after `closed` there are none.
public protocol ClientPortDelegate: AnyObject, Sendable {
    /// A client has upgraded. `bearerToken` comes from its `Authorization` header and is not checked yet.
    func opened(_ connection: ClientConnection, encoding: ClientEncoding, bearerToken: String?)

    /// A whole message has arrived, at most `Limits.clientFrameBytesMax` long; a text is UTF-8. Keeping the buffer
    /// costs an allocation.
    func received(_ connection: ClientConnection, _ message: ByteBuffer)

    /// All messages of one socket read have been passed on, even if it was only a pong. Act on all of them now.
    func readCycleEnded(_ connection: ClientConnection)

    /// The client has stopped reading, or reads again. In between, the port itself stops reading from the client.
    func writabilityChanged(_ connection: ClientConnection, isWritable: Bool)

    /// The connection has ended. Called exactly once for each opened connection. After the session code's own
    /// ``ClientConnection/close(code:reason:)`` the call comes later, when the socket is gone.
    func closed(_ connection: ClientConnection, reason: ClientCloseReason)

    /// The loop has become mostly idle, so nothing should wait to save CPU time, or it is busy again. It counts as busy
    /// before the first call. The call may come between two ticks, so it must not write or schedule anything.
    func loopBecame(idle isIdle: Bool)

    /// The loop has run all due tasks and polls next. The call must not write or schedule anything.
    func loopWillPoll()
}

extension ClientPortDelegate {
    /// Ignores the loop's load.
    public func loopBecame(idle isIdle: Bool) {}

    /// Ignores the loop's polls.
    public func loopWillPoll() {}
}

/// Why a client's connection ended.
public enum ClientCloseReason: Equatable, Sendable {
    /// The client sent a close frame, with this code if any.
    case byClient(code: UInt16?)
    /// The client broke the protocol and was told so.
    case violation(WebSocketViolation)
    /// The session code closed it with this code.
    case byNode(code: UInt16)
    /// The socket ended without a close frame.
    case lost
    /// The server shut down while the connection was open.
    case shutdown
}
