import Logging
import NIOCore
import NIOPosix
import RoostTransport

/// Keeps the UDP socket of the gossip protocol open.
///
/// NIO closes a datagram channel after almost any failed send: a missing route, an interface that is down, a firewall.
/// Other nodes would take a node without a socket for dead while it serves, so the socket is bound again until the node
/// stops.
final class GossipSocket: @unchecked Sendable {
    // `@unchecked`: the variables and `codec` are only accessed on `loop`.

    private static let reopenPause = TimeAmount.milliseconds(250)

    private let loop: any EventLoop
    private let address: (host: String, port: Int)
    private let control: ControlShell
    private let codec: GossipCodec
    private let logger: Logger
    private var channel: (any Channel)?
    private var isStopped = false
    private var repeated = RepeatedMessageFilter()

    init(at address: (host: String, port: Int), control: ControlShell) {
        self.address = address
        self.control = control
        loop = control.loop
        logger = control.logger
        codec = GossipCodec(keys: control.keys, counters: control.counters, logger: logger)
    }

    /// Binds the socket and starts to gossip.
    func open() -> EventLoopFuture<Void> {
        bind().map { [self] gossip in control.start(gossip) }
    }

    /// Closes the socket for good.
    func close() -> EventLoopFuture<Void> {
        loop.flatSubmit { [self] in
            isStopped = true
            guard let channel, channel.isActive else { return loop.makeSucceededVoidFuture() }
            return channel.close()
        }
    }

    private func bind() -> EventLoopFuture<GossipPort> {
        DatagramBootstrap(group: loop)
            .channelOption(.socketOption(.so_reuseaddr), value: 1)
            .channelInitializer { [self] channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(GossipPort(control: control, codec: codec))
                }
            }
            .bind(host: address.host, port: address.port)
            .hop(to: loop)
            .flatMapThrowing { [self] channel in
                self.channel = channel
                channel.closeFuture.hop(to: loop).whenComplete { _ in self.closed() }
                return try channel.pipeline.syncOperations.handler(type: GossipPort.self)
            }
    }

    private func closed() {
        guard !isStopped else { return }
        let text = "a failed send closed the gossip socket: opening it again"
        if repeated.shouldLog(text, now: .now) { logger.warning("\(text)") }
        reopen()
    }

    private func reopen() {
        loop.scheduleTask(in: GossipSocket.reopenPause) { [self] in
            guard !isStopped else { return }
            bind().whenComplete { result in
                switch result {
                case .success(let gossip):
                    self.control.resume(gossip)
                case .failure(let error):
                    if self.repeated.shouldLog("\(error)", now: .now) {
                        self.logger.warning("cannot open the gossip socket", metadata: ["error": "\(error)"])
                    }
                    self.reopen()
                }
            }
        }
    }
}
