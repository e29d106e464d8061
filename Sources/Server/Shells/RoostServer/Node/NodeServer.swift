import Glibc
import Hummingbird
import HummingbirdCore
import Logging
import Metrics
import NIOCore
import NIOPosix
import RoostAPI
import RoostAdmin
import RoostControl
import RoostCore
import RoostFrameCodec
import RoostLog
import RoostMembership
import RoostNode
import RoostPushSender
import RoostRing
import RoostServerCore
import RoostSettings
import RoostStorage
import RoostTransport
import ServiceLifecycle
import UnixSignals

/// A node of the cluster: reads the data directory, starts the shards and the control side, serves until it is told to
/// stop, and shuts down in order.
public struct NodeServer: Sendable {
    /// The longest time from the signal to the end of the process.
    private static let stopDeadline = Duration.seconds(8)

    private var settings: NodeSettings
    private let pushServices: PushSender.Configuration
    private let logger: Logger
    private let health = NodeHealth()
    private let registry = PrometheusRegistry()
    /// Writes log lines.
    private let lines = LineWriter(STDERR_FILENO)
    /// Writes the banner.
    private let output = LineWriter(STDOUT_FILENO)
    /// How long the process waits at its end for readers of its last output.
    private static let lastWordsSeconds = 1.0

    /// Creates a node with these settings; no port or directory is opened yet.
    public init(settings: NodeSettings) throws {
        self.settings = settings
        pushServices = try settings.push.open()
        guard let level = Logger.Level(rawValue: settings.logLevel) else {
            throw SettingsError.invalid(
                "log-level", settings.logLevel, Logger.Level.allCases.map(\.rawValue).joined(separator: ", "))
        }
        logger = Logger(label: "roost") { [lines] _ in LineLogHandler(logLevel: level, lines: lines) }
    }

    /// Runs the node until SIGTERM or SIGINT.
    public func run() async throws {
        defer {
            for writer in [lines, output] { writer.flush(seconds: NodeServer.lastWordsSeconds) }
        }
        MetricsSystem.bootstrap(registry)
        LoggingSystem.bootstrap { [lines] _ in LineLogHandler(logLevel: .warning, lines: lines) }
        var server = self
        if settings.namedSeeds.isEmpty { server.settings = try await settings.reachable() }
        do {
            try await server.start()
        } catch let error as StorageError {
            if let refusal = NodeRefusal(error, in: settings.dataDirectory) { throw refusal }
            throw error
        }
    }

    private mutating func start() async throws {
        try await settings.refuseUnprotectedPeerPort()
        // These only read, so a refusal leaves even the lock as it is.
        let record: EpochRecord? = try RingFile.read(in: settings.dataDirectory, offer: settings.offer)
        let dataKey = try DataKey.read(settings)
        let directory = try DataDirectory.inspect(settings.dataDirectory)
        // Operators' commands find a member by its name in the ring.
        if let name = record?.members.first(where: { $0.id == directory.nodeID })?.name, name != settings.name {
            logger.warning(
                "a member cannot be renamed, so it keeps its name: correct the setting",
                metadata: ["name": "\(name)", "setting": "\(settings.name)"])
            settings.name = name
        }
        let reading = "starting: the node is reading its data directory"
        health.set(.start, reading)
        SupervisorNotifier.start(health: health, logger: logger)
        // The port opens first: the next steps can take long, and operators need to see the state meanwhile.
        let operators = try await AdminPort.open(settings, in: directory, health: health, logger: quietLogger)
        do {
            if !settings.namedSeeds.isEmpty {
                settings = try await settings.reachable { [logger] names in
                    let list = names.joined(separator: ", ")
                    health.set(.start, "starting: the node waits for name servers to find \(list)")
                    logger.info("looking up the seeds", metadata: ["names": "\(list)"])
                }
                operators.publish(settings, in: directory, logger)
                health.set(.start, reading)
            }
            try await run(directory, dataKey: dataKey, operators: operators)
        } catch {
            await operators.close()
            throw error
        }
        await operators.close()
    }

    /// The logger for frameworks: only warnings and errors of theirs are of interest.
    private var quietLogger: Logger {
        var logger = logger
        logger.logLevel = max(logger.logLevel, .warning)
        return logger
    }

    private func run(_ directory: DataDirectory, dataKey: DataKey?, operators: AdminPort) async throws {
        var hook = LoopPauses.Hook()
        hook.onTick = Timer(label: "roost_loop_pause_seconds").record(span:)
        let group = MultiThreadedEventLoopGroup(numberOfThreads: settings.loops, metricsDelegate: hook)
        let loops = Array(group.makeIterator())
        let controlLoop = MultiThreadedEventLoopGroup(numberOfThreads: 1, metricsDelegate: LoopPauses.Hook()).next()
        health.watch((loops + [controlLoop]).map { LoopLiveness(of: $0) })
        let identity = try await NodeIdentity(settings, in: directory, loop: controlLoop, logger: logger)
        let data = try NodeData(settings, in: directory, key: dataKey, of: identity, health: health, logger: logger) {
            makeMachine(shard: $0, of: loops.count, on: identity.local)
        }
        try await serve(as: identity, with: data, group: group, controlLoop: controlLoop, operators: operators)
    }

    private func makeMachine(shard: Int, of count: Int, on local: MemberDescription) -> ShardMachine {
        var machine = ShardMachine(
            node: local.id, nodeName: local.name, shard: shard, shardCount: count,
            random: SeededRandom(seed: .random(in: 0...UInt64.max)))
        machine.limitSends(
            device: settings.rates.device, account: settings.rates.account,
            unknownRecipients: settings.rates.requests[.lookup])
        machine.setChangeWindows(settings.conversations.changeWindows)
        machine.setDeviceIdleDays(settings.deviceIdleDays)
        machine.setExpiryTimes(ExpiryClock.read().times)
        machine.watchWaiting(everybody: pushServices.webhook != nil)
        machine.setCache(settings.cachePolicy)
        return machine
    }

    private func serve(
        as identity: NodeIdentity, with data: NodeData, group: MultiThreadedEventLoopGroup, controlLoop: any EventLoop,
        operators: AdminPort
    ) async throws {
        let (local, record, keys) = (identity.local, identity.record, identity.keys)
        let (directory, log, identityGuard) = (data.directory, data.log, data.identityGuard)
        let loops = Array(group.makeIterator())
        let counters = NodeCounters()
        let shards = data.machines.moveToShells(on: loops, log: log, counters: counters)
        let peers = shards.map { ShardPeers(shard: $0, identityGuard: identityGuard, tls: keys.peers, logger: logger) }
        let machine = ControlMachine(
            local: local, record: record, vote: identity.vote, seeds: settings.seeds, offer: settings.offer,
            random: SeededRandom(seed: .random(in: 0...UInt64.max)))
        let media = try MediaGateway.open(
            settings.media, in: directory, node: local.id, tls: keys.peers, counters: counters, losses: data.losses,
            logger: logger)
        let control = ControlShell(
            machine: machine, loop: controlLoop, directory: directory, health: health, log: log, shards: shards,
            peers: peers, media: media, identityGuard: identityGuard, keys: keys, counters: counters, logger: logger)
        let lossExchange = LossExchange(ledger: data.losses, control: control)
        let registers = ShardRegisters(shards: shards, control: control)
        let push = PushShell(pushServices, delay: settings.push.delay, registers: registers, logger: logger)
        let rewinder = Rewinder(control: control, since: log.report.lostSince, logger: logger)
        for (shard, peers) in zip(shards, peers) {
            try await shard.loop.submit { [control, repairs = data.repairs] in
                shard.join(shards, repairs: repairs, rewinder: rewinder, push: push) { [weak control] slot, version in
                    control?.slotMerged(slot: slot, version: version)
                }
                peers.join(shards, control: control)
            }.get()
        }
        data.router.connect(shards)
        log.begin()
        if record != nil { CatchUpWatch.start(shards: shards, health: health, logger: logger) }
        try data.key?.watch(for: log, logger: logger)

        let joins = JoinDesk(settings, control: control, logger: logger)
        guard let peerAddress = HostPort.split(settings.peerListen) else {
            throw SettingsError.invalid("peer-listen", settings.peerListen, "host:port")
        }
        let peerListener = try await bindPeers(at: peerAddress, group: group, peers: peers, media: media, joins: joins)
        let gossip = GossipSocket(at: peerAddress, control: control)
        try await gossip.open().get()
        media.registers = registers
        control.watchMemory(limitBytes: settings.memoryLimitBytes)
        let https = try HTTPSService(
            settings, keys: keys, registers: registers, directory: directory, health: health, logger: logger)
        let routes = try NodeRoutes(
            settings, control: control, media: media, push: push, https: https, registry: registry,
            operators: operators, losses: lossExchange)
        operators.serve(routes.admin, tls: https.tls)
        let byLoop = Dictionary(uniqueKeysWithValues: shards.map { (ObjectIdentifier($0.loop), $0) })
        let fileLimit = OpenFileLimit.raise()
        var clients = ClientPortConfiguration()
        clients.tls = https.tls
        clients.origins = AllowedOrigins(settings.access.origins)
        clients.proxies = settings.access.trustedProxies
        clients.connections = ClientPort.bounds(
            fileDescriptors: fileLimit, perAddress: settings.access.connectionsPerAddress)
        clients.work = settings.rates.sendsPerSecond > 0 ? Limits.clientWorkRate : nil
        if settings.pollIntervalMilliseconds > 0 {
            clients.pollInterval = .milliseconds(UInt64(settings.pollIntervalMilliseconds))
            clients.pausesOnlyWhenBusy = settings.pausesOnlyWhenBusy
        }
        let port = ClientPort(
            group: group, configuration: clients, health: health,
            onEvent: { counters.count($0) }
        ) { loop in
            guard let shard = byLoop[ObjectIdentifier(loop)] else {
                preconditionFailure("an event loop of the group has no shard")
            }
            return shard
        }
        guard let (host, number) = HostPort.split(settings.listen) else {
            throw SettingsError.invalid("listen", settings.listen, "host:port")
        }
        let application = Application(
            router: routes.clients, server: port.server(),
            configuration: .init(
                address: .hostname(host, port: number), serverName: nil, backlog: NodeServer.clientBacklog),
            onServerRunning: { listener in
                port.guardListener(listener, logger: logger)
                health.set(.start, nil)
                output.write(
                    NodeBanner(settings: settings, local: local, record: record, admin: operators.address).text)
                warnOfSettings(fileLimit: fileLimit)
            },
            eventLoopGroupProvider: .shared(group), logger: quietLogger)
        let drain = DrainService(control: control)
        var configuration = ServiceGroupConfiguration(
            services: routes.services.map { .init(service: $0) } + [
                .init(service: https),
                .init(service: application),
                .init(service: drain, successTerminationBehavior: .gracefullyShutdownGroup),
            ],
            gracefulShutdownSignals: [.sigterm, .sigint], logger: quietLogger)
        configuration.maximumGracefulShutdownDuration = NodeServer.stopDeadline
        try await ServiceGroup(configuration: configuration).run()

        try await push.stop()
        try await peerListener.close().get()
        try await gossip.close().get()
        // Shards use each other's links, so all of them send their last messages first.
        for shard in shards { try await shard.caughtUp().get() }
        for shard in shards { try await shard.loop.submit { shard.closeLinks() }.get() }
        try await media.close()
        let refusal = try await controlLoop.submit {
            control.stop()
            return control.refusal
        }.get()
        try await control.files.close()
        let isSaved: Bool = await data.close()
        logger.notice("stopped; everything is on disk\(isSaved ? "" : " except for the record of losses")")
        if let refusal { throw refusal }
    }

    // MARK: Listeners

    private func bindPeers(
        at address: (host: String, port: Int), group: MultiThreadedEventLoopGroup, peers: [ShardPeers],
        media: MediaGateway, joins: JoinDesk
    ) async throws -> any Channel {
        let byLoop = Dictionary(uniqueKeysWithValues: zip(group.makeIterator().map(ObjectIdentifier.init), peers))
        return try await ServerBootstrap(group: group)
            .serverChannelOption(.socketOption(.so_reuseaddr), value: 1)
            .serverChannelOption(.backlog, value: 256)
            .serverChannelInitializer { [logger] in $0.pipeline.addHandler(AcceptPause(logger: logger)) }
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    guard let peers = byLoop[ObjectIdentifier(channel.eventLoop)] else {
                        preconditionFailure("an event loop of the group has no shard")
                    }
                    try channel.pipeline.syncOperations.addHandler(
                        PeerPortSwitch(messages: peers, media: media, joins: joins.accept))
                }
            }
            .bind(host: address.host, port: address.port).get()
    }

    // MARK: Warnings

    /// The length of the accept queue, which fills after a partition or a restart.
    private static let clientBacklog = 4096

    private func warnOfSettings(fileLimit: Int) {
        if fileLimit < OpenFileLimit.wanted {
            // Each client uses one file descriptor.
            let clients = ClientPort.bounds(fileDescriptors: fileLimit).all
            logger.warning(
                """
                this process can open only \(fileLimit) files, which is enough for \(clients) clients; raise the limit \
                with ulimit -n, or LimitNOFILE in systemd
                """,
                metadata: ["wanted": "\(OpenFileLimit.wanted)"])
        }
        if settings.passwordCost < NodeSettings.defaults.passwordCost {
            logger.warning(
                "password-cost is low: a stolen data directory would reveal passwords quickly",
                metadata: ["password-cost": "\(settings.passwordCost)"])
        }
    }
}
