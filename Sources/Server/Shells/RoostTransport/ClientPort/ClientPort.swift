import HummingbirdCore
import Logging
import NIOCore
import NIOHTTP1
import RoostCore
import RoostServerCore

/// One listening port for HTTP resources and for WebSockets at `/v1/connect`.
///
/// hummingbird accepts connections and answers HTTP requests. A connection that upgrades leaves hummingbird: its task
/// ends, and it lives on as one handler on its event loop, which calls that loop's ``ClientPortDelegate``. If it has
/// asked for a resource before, the task sleeps until the close: hummingbird cannot give a connection back.
///
/// ```swift
/// let port = ClientPort(group: group, health: health) { loop in shards[loop].clients }
/// let application = Application(
///     router: router, server: port.server(), configuration: …, eventLoopGroupProvider: .shared(group))
/// ```
public struct ClientPort: Sendable {
    private let configuration: ClientPortConfiguration
    private let health: any HealthService
    private let gate: ConnectionGate?
    /// Empty for a port without WebSockets.
    private let loops: [ObjectIdentifier: ClientPortLoop]
    private let listenerGuard: ListenerGuard

    /// Creates a port for HTTP only.
    ///
    /// - Parameters:
    ///   - configuration: Deadlines and limits.
    ///   - health: Answers health checks.
    public init(configuration: ClientPortConfiguration, health: any HealthService) {
        self.configuration = configuration
        self.health = health
        gate = configuration.connections.map { ConnectionGate($0) { _ in } }
        loops = [:]
        listenerGuard = ListenerGuard(blockDuration: configuration.addressBlockDuration) { _ in }
    }

    /// Creates a port whose connections live on `group`.
    ///
    /// - Parameters:
    ///   - group: The event loops; give the server the same group.
    ///   - configuration: Deadlines and limits.
    ///   - health: Answers health checks.
    ///   - onEvent: Learns what the port does against busy clients, on any thread.
    ///   - delegate: Called once for each loop of the group, from the caller's thread.
    public init(
        group: any EventLoopGroup, configuration: ClientPortConfiguration = ClientPortConfiguration(),
        health: any HealthService, onEvent: @escaping @Sendable (ClientPortEvent) -> Void = { _ in },
        delegate: (any EventLoop) -> any ClientPortDelegate
    ) {
        self.configuration = configuration
        self.health = health
        gate = configuration.connections.map { bounds in ConnectionGate(bounds) { onEvent(.crowdedOut($0)) } }
        listenerGuard = ListenerGuard(blockDuration: configuration.addressBlockDuration, onEvent: onEvent)
        var loops: [ObjectIdentifier: ClientPortLoop] = [:]
        let credits: TokenCredits = TokenCredits()
        for loop in group.makeIterator() {
            let delegate = delegate(loop)
            let pauses = LoopPauses(
                interval: configuration.pollInterval ?? TimeSpan(nanoseconds: 0),
                onlyWhenBusy: configuration.pausesOnlyWhenBusy, on: loop, delegate: delegate)
            let scheduler = configuration.work.map {
                WorkScheduler(guaranteed: $0, credits: credits, on: loop, pauses: pauses, onEvent: onEvent)
            }
            loops[ObjectIdentifier(loop)] = ClientPortLoop(
                eventLoop: loop, delegate: delegate, scheduler: scheduler, pauses: pauses,
                lingerDeadline: configuration.lingerDeadline)
        }
        self.loops = loops
    }

    /// The server for hummingbird's `Application`.
    public func server() -> HTTPServerBuilder {
        HTTPServerBuilder { responder in
            ClientPortChannel(port: self, responder: responder)
        }
    }

    /// The connection limits for a process that may open `fileDescriptors` files. An eighth of them, at least 64, is
    /// reserved for the log, peers, listeners and operators.
    ///
    /// - Parameters:
    ///   - fileDescriptors: How many files the process may open.
    ///   - perAddress: Connections per address; 0 for half of all.
    /// - Returns: The limits for the client port.
    public static func bounds(fileDescriptors: Int, perAddress: Int = 0) -> ConnectionBounds {
        let all = max(1, fileDescriptors - max(64, fileDescriptors / 8))
        return ConnectionBounds(
            all: all, perAddress: perAddress > 0 ? perAddress : max(1, all / 2), reserved: min(64, all / 8))
    }

    /// Keeps the listener alive when the process runs out of file descriptors. Call it as soon as the listener is open.
    ///
    /// - Parameters:
    ///   - listener: The channel that hummingbird's `onServerRunning` receives.
    ///   - spare: Files to close when no descriptor is left; `nil` for a listener that waits.
    ///   - logger: Logs that the node cannot accept connections.
    public func guardListener(_ listener: any Channel, spare: ReservedDescriptors? = nil, logger: Logger) {
        listenerGuard.place(on: listener, spare: spare, logger: logger)
    }

    /// Adds the handlers of a new connection to its pipeline. Call it on the channel's loop.
    package func configure(_ channel: any Channel, logger: Logger) throws -> ClientPortConnection {
        listenerGuard.place(on: channel.parent, logger: logger)
        let loop = loops[ObjectIdentifier(channel.eventLoop)]
        precondition(
            loop != nil || loops.isEmpty, "a connection runs on an event loop outside of the port's group")
        let peer = IPAddress(of: channel.remoteAddress)
        let isProxy = configuration.proxies.contains(peer)
        let outcome = channel.eventLoop.makePromise(of: ClientPortOutcome.self)
        do {
            // The first reads use small buffers: an idle connection holds one for its whole life.
            try channel.syncOptions?.setOption(
                .recvAllocator,
                value: AdaptiveRecvByteBufferAllocator(
                    minimum: 256, initial: 512, maximum: Limits.clientReceiveBytesMax))
            var limits = NIOHTTPDecoderLimitConfiguration()
            limits.maxHeaderFieldSize = configuration.headBytesMax
            limits.maxHeaderListSize = configuration.headBytesMax
            let meter = InboundMeter(configuration: configuration)
            let edge = HTTPEdgeHandler(
                configuration: configuration, loop: loop, health: health, peer: peer,
                place: gate?.open(channel, from: isProxy ? nil : peer), meter: meter, outcome: outcome)
            let pipeline = channel.pipeline.syncOperations
            if isProxy { try pipeline.addHandler(ProxyHeaderHandler(edge: edge)) }
            if let tls = configuration.tls { try pipeline.addHandlers(tls.handlers()) }
            try pipeline.addHandler(meter)
            try pipeline.addHandler(HTTPResponseEncoder())
            try pipeline.addHandler(
                ByteToMessageHandler(
                    HTTPRequestDecoder(leftOverBytesStrategy: .forwardBytes, limitConfiguration: limits)))
            try pipeline.addHandler(edge)
        } catch {
            outcome.succeed(.taken)
            throw error
        }
        return ClientPortConnection(channel: channel, outcome: outcome.futureResult)
    }
}
