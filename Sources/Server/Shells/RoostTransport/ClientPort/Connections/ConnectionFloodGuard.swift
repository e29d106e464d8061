import Logging
import NIOCore
import RoostCore
import RoostServerCore

/// Blocks addresses that keep opening connections and closing them before their turn.
///
/// Waiting does not slow such a client down, and accepting a connection costs as much as a message. So the kernel drops
/// its connection requests for some seconds. Open connections from the address go on.
///
/// The handler belongs to the listener's pipeline. Connections report to it with ``Abandoned``.
final class ConnectionFloodGuard: ChannelInboundHandler {
    typealias InboundIn = any Channel

    /// A client closed a new connection that still waited for its share of work.
    struct Abandoned: Sendable {
        let address: IPAddress
    }

    private let blockDuration: TimeSpan
    private let logger: Logger
    private let onEvent: @Sendable (ClientPortEvent) -> Void
    private var abandoned = RateTable(Limits.abandonedConnectionRate, rowCountLog2: Limits.workRowsLog2)
    private var blocked: Set<IPAddress> = []
    private var hasWarned = false

    init(blockDuration: TimeSpan, logger: Logger, onEvent: @escaping @Sendable (ClientPortEvent) -> Void) {
        self.blockDuration = blockDuration
        self.logger = logger
        self.onEvent = onEvent
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        guard let address = (event as? Abandoned)?.address.limitKey else {
            return context.fireUserInboundEventTriggered(event)
        }
        guard abandoned.take(LimitKey.address(address).tableKey, now: .now) != nil,
            blocked.count < SocketFilter.addressesMax, blocked.insert(address).inserted
        else { return }
        let listener = context.channel
        updateFilter(of: listener)
        onEvent(.addressBlocked)
        context.eventLoop.assumeIsolated().scheduleTask(in: .roost(blockDuration)) { [self] in
            blocked.remove(address)
            updateFilter(of: listener)
        }
    }

    private func updateFilter(of listener: any Channel) {
        guard listener.isActive, let socket = listener as? any SocketOptionProvider else { return }
        SocketFilter(refusing: blocked).attach(to: socket).assumeIsolated().whenFailure { [self] error in
            // An old filter would block its addresses for ever.
            SocketFilter.detach(from: socket)
            guard !hasWarned else { return }
            hasWarned = true
            logger.warning(
                "the kernel refused a filter against a flood of connections: limit them in a firewall or proxy",
                metadata: ["error": "\(error)"])
        }
    }
}
