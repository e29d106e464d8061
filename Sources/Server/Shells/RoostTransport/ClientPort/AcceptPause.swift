import Logging
import NIOCore
import RoostCore
import Synchronization

/// Keeps a server channel that is out of file descriptors from spinning.
///
/// After a failed `accept`, NIO's channel stays registered for reading, and the waiting connection makes it readable
/// again at once. NIO's own `AcceptBackoffHandler` only holds back reads that the channel asks for, so the loop, and
/// every client on it, would spin. This handler takes the channel out of the selector for a while, or gives up spare
/// files.
public final class AcceptPause: ChannelInboundHandler, Sendable {
    /// An accepted connection.
    public typealias InboundIn = any Channel
    /// An accepted connection, passed on.
    public typealias InboundOut = any Channel

    private let logger: Logger
    private let pause: TimeAmount = .roost(Limits.acceptPause)
    private let spare: ReservedDescriptors?

    /// Creates the handler of one listener.
    /// - Parameters:
    ///   - spare: files to close to make room for a connection; `nil` for a listener that waits until other files are
    ///     closed.
    ///   - logger: logs that the node cannot accept connections.
    public init(spare: ReservedDescriptors? = nil, logger: Logger) {
        self.spare = spare
        self.logger = logger
    }

    /// Called when an `accept` has failed.
    public func errorCaught(context: ChannelHandlerContext, error: any Error) {
        guard error is IOError else { return context.fireErrorCaught(error) }
        if let spare, spare.release() {
            context.eventLoop.scheduleTask(in: pause) { spare.take() }
            return
        }
        setAccepting(false, context.channel)
        logger.warning("cannot accept new clients for now", metadata: ["error": "\(error)"])
        let channel = context.channel
        context.eventLoop.assumeIsolated().scheduleTask(in: pause) { self.setAccepting(true, channel) }
    }

    private func setAccepting(_ isAccepting: Bool, _ channel: any Channel) {
        do {
            try channel.syncOptions?.setOption(.autoRead, value: isAccepting)
        } catch {
            logger.debug("the listener is closed", metadata: ["error": "\(error)"])
        }
    }
}

/// Adds an ``AcceptPause``, a ``ConnectionFloodGuard`` and ``OpenConnections`` before the handlers of a listener as
/// soon as hummingbird exposes it: when it opens, or with its first connection.
final class ListenerGuard: Sendable {
    private let isPlaced = Atomic<Bool>(false)
    private let onEvent: @Sendable (ClientPortEvent) -> Void
    private let blockDuration: TimeSpan

    init(blockDuration: TimeSpan, onEvent: @escaping @Sendable (ClientPortEvent) -> Void) {
        self.blockDuration = blockDuration
        self.onEvent = onEvent
    }

    /// Safe to call on any loop.
    func place(on listener: (any Channel)?, spare: ReservedDescriptors? = nil, logger: Logger) {
        guard let listener, !isPlaced.exchange(true, ordering: .relaxed) else { return }
        let pause = AcceptPause(spare: spare, logger: logger)
        listener.pipeline.addHandler(pause, position: .first).flatMapThrowing { [blockDuration, onEvent] in
            let floods = ConnectionFloodGuard(blockDuration: blockDuration, logger: logger, onEvent: onEvent)
            try listener.pipeline.syncOperations.addHandler(floods, position: .first)
            try OpenConnections.place(in: listener.pipeline.syncOperations)
        }.whenFailure { error in
            logger.debug("the listener closed with its first connection", metadata: ["error": "\(error)"])
        }
    }
}
