import RoostCore
import RoostServerCore

/// The deadlines and limits of a client port. Tests shorten the defaults.
public struct ClientPortConfiguration: Sendable {
    /// The time from accept to a complete request head, and from there to the end of the request's body.
    public var handshakeDeadline = Limits.handshakeDeadline
    /// The time between a response and the next request on the same connection.
    public var idleDeadline = Limits.httpIdleDeadline
    /// The time from a complete request to the end of its response.
    public var answerDeadline = Limits.httpAnswerDeadline
    /// A transfer of a file ends when it moves fewer than `MediaTransfer.bytesMin` bytes in this time.
    public var stallDeadline = TimeSpan.seconds(60)
    /// How long the port keeps reading a refused connection, or a WebSocket that it has closed.
    public var lingerDeadline = Limits.lingerDeadline
    /// How many bytes it reads from a refused connection.
    public var lingerBytesMax = Limits.lingerBytesMax
    /// The longest request head, in bytes.
    public var headBytesMax = Limits.httpHeadBytesMax
    /// The longest request body, in bytes.
    public var bodyBytesMax = Limits.httpBodyBytesMax
    /// Paths that begin with one of these carry bodies of any length, like those of media.
    public var bulkPrefixes: [String] = []

    /// Encrypts all connections; `nil` for plain HTTP.
    public var tls: ClientPortTLS?
    /// The proxies whose statements about client addresses are trusted.
    public var proxies = TrustedProxies()
    /// The pages that may read the refusals and health checks, which the port writes itself.
    public var origins: AllowedOrigins = AllowedOrigins()
    /// The connection limits; `nil` for none.
    public var connections: ConnectionBounds?
    /// The work that every client may always cause, for each event loop, see `WorkShares`; `nil` for no limits.
    public var work: Rate?
    /// How long a loop with many active clients lets frames gather, see ``LoopPauses``; `nil` for not at all.
    public var pollInterval: TimeSpan?
    /// Whether only a busy loop does so.
    public var pausesOnlyWhenBusy = false
    /// How long an address is blocked after a flood of connections.
    package var addressBlockDuration: TimeSpan = Limits.addressBlockDuration

    /// Creates the default configuration.
    public init() {}
}
