import Glibc
import Hummingbird
import HummingbirdCore
import Logging
import Metrics
import NIOCore
import NIOPosix
import RoostControl
import RoostCore
import RoostFrameCodec
import RoostLog
import RoostMembership
import RoostNode
import RoostPushSender
import RoostRing
import RoostServerCore
import RoostStorage
import RoostTransport
import ServiceLifecycle
import UnixSignals

/// A node of the cluster: reads the data directory, starts the shards and the control side, serves until it is told to
/// stop, and shuts down in order.
public struct NodeServer: Sendable {
    /// The longest time from the signal to the end of the process.
    private static let stopDeadline = Duration.seconds(8)
    /// The clients of a stopping node reconnect to other nodes, spread over this time.
    static let reconnectSpreadMilliseconds: UInt32 = 2000

    private var settings: NodeSettings
    private let pushServices: PushSender.Configuration
    private let logger: Logger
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
        logger = Logger(label: "roost") { [lines] _ in LineLogHandler(lines, level: level) }
    }

    /// Runs the node until SIGTERM or SIGINT.
    public func run() async throws {
        defer {
            for writer in [lines, output] { writer.flush(seconds: NodeServer.lastWordsSeconds) }
        }
        let registry = PrometheusRegistry()
        MetricsSystem.bootstrap(registry)
        LoggingSystem.bootstrap { [lines] _ in LineLogHandler(lines, level: .warning) }
        var server = self
        if settings.namedSeeds.isEmpty { server.settings = try await settings.reachable() }
        do {
            try await server.start(registry: registry)
        } catch let error as StorageError {
            if let refusal = NodeRefusal(error, in: settings.dataDirectory) { throw refusal }
            throw error
        }
    }

    private mutating func start(registry: PrometheusRegistry) async throws {
        try await settings.refuseUnprotectedPeerPort()
        // These only read, so a refusal leaves even the lock as it is.
        _ = try RingFile.read(in: settings.dataDirectory, offer: settings.offer)
        let dataKey = try DataKey.read(settings)
        let directory = try DataDirectory.inspect(settings.dataDirectory)
        let health = NodeHealth()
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
            try await run(directory, dataKey: dataKey, health: health, operators: operators, registry: registry)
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

    private func run(
        _ directory: DataDirectory, dataKey: DataKey?, health: NodeHealth, operators: AdminPort,
        registry: PrometheusRegistry
    ) async throws {
        var hook = LoopPauses.Hook()
        hook.onTick = Timer(label: "roost_loop_pause_seconds").record(span:)
        let group = MultiThreadedEventLoopGroup(numberOfThreads: settings.loops, metricsDelegate: hook)
        let loops = Array(group.makeIterator())
        let controlLoop = MultiThreadedEventLoopGroup(numberOfThreads: 1, metricsDelegate: LoopPauses.Hook()).next()
        health.watch((loops + [controlLoop]).map { LoopLiveness(of: $0) })
        let local = MemberDescription(
            id: directory.nodeID, name: settings.name, zone: settings.zone, address: settings.advertise,
            clientAddress: settings.clientAdvertise, boot: directory.boot)
        let record = try RingFile.read(in: directory.path, offer: settings.offer)
        let vote = try VoteFile.read(in: directory.path)
        if let record, !record.members.contains(where: { $0.id == local.id }) {
            throw NodeRefusal.removed(
                node: local.name, directory: settings.dataDirectory, cluster: record.clusterID, epoch: record.number)
        }
        if let reason = try directory.read(RefusalFile.name) {
            throw NodeRefusal.refusedBefore(reason: String(decoding: reason, as: UTF8.self))
        }
        let keys = try TransportKeys.open(settings.tls, node: local.id, logger: logger)
        let process = SystemRandomNumberGenerator.seed()
        try await refuseToBeAClone(
            local, process: process, record: record, directory: directory, tls: keys.peers, loop: controlLoop)

        let clock = ClockFile(
            directory: directory, wait: .seconds(UInt64(settings.clockJumpWaitSeconds)), logger: logger)
        let machines = ReplayedShards(count: loops.count) { makeMachine(shard: $0, of: loops.count, on: local) }
        let logRouter = LogCompletionRouter()
        let losses = try LossLedger(directory: directory, node: local.name, logger: logger)
        let repairs = LogRepairs(slotCount: record?.slotCount ?? .most, losses: losses, logger: logger)
        var options = LogOptions(shardCount: loops.count, freeBytesMin: settings.freeBytesMin)
        options.syncInterval = settings.syncInterval
        options.wallTime = { Clock.wallTime }
        options.keyring = dataKey?.keyring
        options.onCorruption = { logRouter.damaged(repairs.damaged($0), delivered: repairs.delivered) }
        options.onSync = Timer(label: "roost_log_sync_seconds").record(span:)
        options.onProgress = { health.replayed(records: $0) }
        let log = try machines.openLog(in: directory, options: options, router: logRouter, logger: logger)
        if RingFile.isLost(record, beside: log) { logger.error("\(RingFile.lossText)") }
        let address = Array(local.address.utf8)
        if try directory.read(AddressFile.name) != address { try directory.write(AddressFile.name, address) }
        let identityGuard = SharedIdentityGuard(
            node: local.id, boot: local.boot, process: process, memory: memory(in: directory), log: log,
            offer: settings.offer)
        repairs.connect(log)
        let damage: [SlotDamage] = repairs.damaged(log.report.corruptions)
        machines.note(damage)
        repairs.delivered(damage)
        clock.begin()
        try await serve(
            group: group, controlLoop: controlLoop, machines: machines, logRouter: logRouter, log: log,
            repairs: repairs, keys: keys, dataKey: dataKey,
            identityGuard: identityGuard, directory: directory, local: local, record: record, vote: vote,
            health: health, losses: losses, clock: clock,
            operators: operators, registry: registry)
    }

    private func makeMachine(shard: Int, of count: Int, on local: MemberDescription) -> ShardMachine {
        var machine = ShardMachine(
            node: local.id, nodeName: local.name, shard: shard, shardCount: count,
            random: SeededRandom(seed: SystemRandomNumberGenerator.seed()))
        machine.limitSends(
            device: settings.rates.device, account: settings.rates.account,
            unknownRecipients: settings.rates.requests.lookups)
        machine.setChangeWindows(settings.conversations.changeWindows)
        machine.setDeviceIdleDays(settings.deviceIdleDays)
        machine.setExpiryTimes(ExpiryClock.read().times)
        machine.watchWaiting(everybody: pushServices.webhook != nil)
        machine.setCache(settings.cachePolicy)
        return machine
    }

    private func serve(
        group: MultiThreadedEventLoopGroup, controlLoop: any EventLoop, machines: ReplayedShards,
        logRouter: LogCompletionRouter, log: LogService, repairs: LogRepairs, keys: TransportKeys, dataKey: DataKey?,
        identityGuard: SharedIdentityGuard, directory: DataDirectory, local: MemberDescription,
        record: EpochRecord?, vote: EpochVote?, health: NodeHealth, losses: LossLedger, clock: ClockFile,
        operators: AdminPort, registry: PrometheusRegistry
    ) async throws {
        let loops = Array(group.makeIterator())
        let counters = NodeCounters()
        let shards = machines.moveToShells(on: loops, log: log, counters: counters)
        let peers = shards.map { ShardPeers(shard: $0, identityGuard: identityGuard, tls: keys.peers, logger: logger) }
        let machine = ControlMachine(
            local: local, record: record, vote: vote, seeds: settings.seeds, offer: settings.offer,
            random: SeededRandom(seed: SystemRandomNumberGenerator.seed()))
        let media = try MediaGateway.open(
            settings.media, in: directory, node: local.id, tls: keys.peers, counters: counters, losses: losses,
            logger: logger)
        let control = ControlShell(
            machine: machine, loop: controlLoop, directory: directory, health: health, log: log, shards: shards,
            peers: peers, media: media, identityGuard: identityGuard, keys: keys, counters: counters, logger: logger)
        let lossExchange = LossExchange(ledger: losses, control: control)
        let registers = ShardRegisters(shards: shards, control: control)
        let push = PushShell(pushServices, delay: settings.push.delay, registers: registers, logger: logger)
        let rewinder = Rewinder(control: control, since: log.report.lostSince, logger: logger)
        for (shard, peers) in zip(shards, peers) {
            try await shard.loop.submit { [control] in
                shard.join(shards, repairs: repairs, rewinder: rewinder, push: push) { [weak control] slot, version in
                    control?.slotMerged(slot: slot, version: version)
                }
                peers.join(shards, control: control)
            }.get()
        }
        logRouter.connect(shards)
        log.begin()
        if record != nil { CatchUpWatch.start(shards: shards, health: health, logger: logger) }
        try dataKey?.watch(for: log, logger: logger)

        let joins = JoinDesk(settings: settings, control: control, registers: registers, logger: logger)
        let peerListener = try await bindPeers(group: group, peers: peers, media: media, joins: joins)
        let gossip = try await openGossip(controlLoop, control: control)
        media.registers = registers
        let routes = try NodeRoutes(
            settings, registers: registers, media: media, push: push, health: health, counters: counters,
            metrics: NodeMetrics(control: control, registry: registry), operators: operators, losses: lossExchange,
            logger: logger)
        let https = try HTTPSService(
            settings, keys: keys, registers: registers, directory: directory, health: health, admin: routes.admin,
            logger: logger)
        joins.add(to: routes.admin)
        let meter = NodeMeter(
            settings, control: control, registry: registry, https: https, drain: routes.drain,
            services: [push.serviceMonitor, media.bucket?.monitor].compactMap { $0 })
        let watching = OverviewResources(
            meter: meter, registers: registers, audit: operators.audit, losses: lossExchange, logger: logger
        ).start(admin: routes.admin, bucket: media.bucket)
        operators.connect(routes.admin, registers: registers, questions: control.questions, tls: https.tls)
        operators.serve(routes.admin)
        let byLoop = Dictionary(uniqueKeysWithValues: shards.map { (ObjectIdentifier($0.loop), $0) })
        let fileLimit = OpenFileLimit.raise()
        var clients = ClientPortConfiguration()
        clients.tls = https.tls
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
        let drain = DrainService(
            control: control, shards: shards, spreadMilliseconds: NodeServer.reconnectSpreadMilliseconds, logger: logger
        )
        var configuration = ServiceGroupConfiguration(
            services: [
                .init(service: https),
                .init(service: application),
                .init(service: drain, successTerminationBehavior: .gracefullyShutdownGroup),
            ],
            gracefulShutdownSignals: [.sigterm, .sigint], logger: quietLogger)
        configuration.maximumGracefulShutdownDuration = NodeServer.stopDeadline
        try await ServiceGroup(configuration: configuration).run()

        routes.stop()
        await lossExchange.spread()
        operators.disconnect()
        for task in watching { task.cancel() }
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
        log.close()
        let isSaved: Bool = await losses.save()
        clock.close()
        directory.close()
        logger.notice("stopped; everything is on disk\(isSaved ? "" : " except for the record of losses")")
        if let refusal { throw refusal }
    }

    /// Reads what this node remembers about other nodes' restarts. It can serve without that: the others remember it
    /// too.
    private func memory(in directory: DataDirectory) -> KnownIncarnations {
        do {
            let bytes =
                try directory.read(KnownIncarnationsFile.name) ?? directory.read(KnownIncarnationsFile.formerName)
            return try bytes.map { try KnownIncarnations(decoding: $0) } ?? KnownIncarnations()
        } catch {
            logger.warning(
                "cannot read the history of other nodes' restarts: continuing without it",
                metadata: ["error": "\(error)"])
            return KnownIncarnations()
        }
    }

    /// Looks for another running process with this node's identity before this one talks to anybody: once gossip
    /// believes the newer of two, that is hard to undo.
    private func refuseToBeAClone(
        _ local: MemberDescription, process: UInt64, record: EpochRecord?, directory: DataDirectory,
        tls: PeerTLS?, loop: any EventLoop
    ) async throws {
        let last = try directory.read(AddressFile.name).map { String(decoding: $0, as: UTF8.self) }
        let check = IdentityCheck(
            node: local.id, own: IdentityClaim(address: local.address, boot: local.boot, process: process),
            ringAddress: record?.members.first { $0.id == local.id }?.address)
        let hello = PeerHello(
            cluster: record?.clusterID ?? ClusterID(high: 0, low: 0), node: local.id,
            incarnation: NodeIncarnation(boot: local.boot, process: process, position: 0), offer: settings.offer)
        for address in check.suspects(and: last) {
            let answer = try await IdentityProbe.ask(address, hello: hello, tls: tls, on: loop).get()
            guard check.isTaken(answer) else { continue }
            throw NodeRefusal.cloned(node: local.name, directory: settings.dataDirectory, address: address)
        }
    }

    // MARK: Listeners

    private func bindPeers(
        group: MultiThreadedEventLoopGroup, peers: [ShardPeers], media: MediaGateway, joins: JoinDesk
    ) async throws -> any Channel {
        guard let (host, port) = HostPort.split(settings.peerListen) else {
            throw SettingsError.invalid("peer-listen", settings.peerListen, "host:port")
        }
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
            .bind(host: host, port: port).get()
    }

    private func openGossip(_ loop: any EventLoop, control: ControlShell) async throws -> GossipSocket {
        guard let (host, port) = HostPort.split(settings.peerListen) else {
            throw SettingsError.invalid("peer-listen", settings.peerListen, "host:port")
        }
        let gossip = GossipSocket(loop: loop, host: host, port: port, control: control, logger: logger)
        try await gossip.open().get()
        return gossip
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

extension SystemRandomNumberGenerator {
    /// 64 bits of system entropy.
    static func seed() -> UInt64 {
        var generator = SystemRandomNumberGenerator()
        return generator.next()
    }
}
