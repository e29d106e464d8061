import Hummingbird
import Logging
import NIOCore
import NIOPosix
import RoostAPI
import RoostCore
import RoostFrameCodec
import RoostTransport
import ServiceLifecycle
import Synchronization

extension ClientPortConfiguration {
    /// No deadline passes during a test, however slow the machine is. A test of a deadline shortens only that one.
    static var patient: ClientPortConfiguration {
        var configuration = ClientPortConfiguration()
        configuration.handshakeDeadline = .seconds(600)
        configuration.idleDeadline = .seconds(600)
        configuration.answerDeadline = .seconds(600)
        configuration.stallDeadline = .seconds(600)
        configuration.lingerDeadline = .seconds(600)
        return configuration
    }
}

/// A client port with its resources, on an ephemeral port of the loopback interface.
final class TestServer: Sendable {
    let group: any EventLoopGroup
    let listener: any Channel
    let log: EchoLog
    let registers: MemoryRegisters
    let mailboxes: FixedMailboxes
    let media: MemoryMedia
    let passwords: QuickPasswords
    let health: SetHealth
    private let service: ServiceGroup
    private let running: Task<Void, any Error>
    private let clients = Mutex<[RawClient]>([])

    /// Runs `body` with a new server, then stops it gracefully. It can have a thread of its own, and the accounts and
    /// files of a `sibling`.
    static func run(
        _ configuration: ClientPortConfiguration = .patient, rates: RequestRates = .standard,
        groupMembersMax: Int = Limits.groupMembersMax, departures: [any AccountDeparture] = [],
        allowedOrigins: AllowedOrigins = AllowedOrigins(), servesWeb: Bool = true, host: String = "127.0.0.1",
        on thread: ServerThread? = nil, sibling: TestServer? = nil,
        _ body: (TestServer) async throws -> Void
    ) async throws {
        let server = try await TestServer(
            configuration, rates: rates, groupMembersMax: groupMembersMax, departures: departures,
            allowedOrigins: allowedOrigins, servesWeb: servesWeb, host: host, on: thread, sibling: sibling)
        do {
            try await body(server)
        } catch {
            try await server.stop()
            throw error
        }
        try await server.stop()
    }

    init(
        _ configuration: ClientPortConfiguration, rates: RequestRates = .standard,
        groupMembersMax: Int = Limits.groupMembersMax, departures: [any AccountDeparture] = [],
        allowedOrigins: AllowedOrigins = AllowedOrigins(), servesWeb: Bool = true, host: String = "127.0.0.1",
        on thread: ServerThread? = nil, sibling: TestServer? = nil
    ) async throws {
        // Each loop has its own shares of work, so tests of them use one loop.
        let loops = MultiThreadedEventLoopGroup.singleton
        let shared: any EventLoopGroup = configuration.work == nil ? loops : loops.next()
        group = thread?.loop ?? shared
        let media = sibling?.media ?? MemoryMedia()
        self.media = media
        let log = EchoLog()
        let registers = sibling?.registers ?? MemoryRegisters()
        let mailboxes = FixedMailboxes()
        let passwords = QuickPasswords()
        let health = SetHealth()
        (self.log, self.registers, self.passwords, self.health) = (log, registers, passwords, health)
        self.mailboxes = mailboxes
        let clients = ClientPort(
            group: group, configuration: configuration, health: health,
            onEvent: { event in log.note { $0.events.append(event) } }, delegate: { _ in EchoDelegate(log: log) })
        let (listeners, announce) = AsyncStream.makeStream(of: (any Channel).self)
        var logger = Logger(label: "test")
        logger.logLevel = .critical
        let reports = ReportResources(registers: registers, limits: RequestLimits(rates)) { _ in }
        let features: [any ClientFeature] = [HealthResources(health), reports]
        let application = Application(
            router: ResourceRouter.make(
                admission: Admission(
                    registers: registers, passwords: passwords, limits: RequestLimits(rates),
                    groupMembersMax: groupMembersMax),
                mailboxes: mailboxes, media: media, push: SilentPush(),
                departures: departures + [GroupDeparture(registers: registers, passwords: passwords)],
                allowedOrigins: allowedOrigins,
                others: features + (servesWeb ? WebFileResource.all : [])),
            server: clients.server(), configuration: .init(address: .hostname(host, port: 0)),
            onServerRunning: { channel in
                announce.yield(channel)
                announce.finish()
            }, eventLoopGroupProvider: .shared(group), logger: logger)
        let service = ServiceGroup(configuration: .init(services: [application], logger: logger))
        self.service = service
        running = Task(executorPreference: thread) { try await service.run() }
        var announced = listeners.makeAsyncIterator()
        guard let listener = await announced.next() else { throw RawClientError.notListening }
        self.listener = listener
    }

    /// Begins to shut down like a node on SIGTERM.
    func beginShutdown() async {
        await service.triggerGracefulShutdown()
    }

    /// Closes all clients, and waits until the server has shut down.
    private func stop() async throws {
        for client in clients.withLock({ $0 }) { client.close() }
        await beginShutdown()
        try await running.value
    }

    func connect(host: String = "127.0.0.1") async throws -> RawClient {
        let client = try await RawClient.connect(host: host, port: listener.localAddress?.port ?? 0, group: group)
        clients.withLock { $0.append(client) }
        return client
    }

    /// Connects a client and upgrades it to a WebSocket.
    func webSocket(_ subprotocol: String = "roost.v1.json", headers: String = "") async throws -> RawClient {
        let client = try await connect()
        client.send(RawClient.upgrade(subprotocol, headers: headers))
        guard await client.waits(for: { $0.isUpgraded }) else { throw RawClientError.notUpgraded(client.text) }
        return client
    }
}

/// The events that a server's echo delegates have received.
final class EchoLog: Sendable {
    struct Seen: Sendable {
        var opened: [(id: UInt64, token: String?)] = []
        var clients: [IPAddress] = []
        var closed: [(id: UInt64, reason: ClientCloseReason)] = []
        var bytes = 0
        /// The connection of each message.
        var senders: [UInt64] = []
        var events: [ClientPortEvent] = []
        var writability: [Bool] = []
    }

    private let state = Mutex(Seen())
    private let labels = Atomic<UInt64>(0)

    var seen: Seen { state.withLock { $0 } }

    /// A unique number for a connection.
    func newLabel() -> UInt64 { labels.add(1, ordering: .relaxed).newValue }

    func note(_ body: (inout sending Seen) -> Void) {
        state.withLock { body(&$0) }
    }
}

/// Echoes every message, except for a few commands.
final class EchoDelegate: ClientPortDelegate {
    private let log: EchoLog

    init(log: EchoLog) {
        self.log = log
    }

    func opened(_ connection: ClientConnection, encoding: ClientEncoding, bearerToken: String?) {
        connection.label = log.newLabel()
        let id = connection.label
        let client = connection.clientAddress
        log.note {
            $0.opened.append((id, bearerToken))
            $0.clients.append(client)
        }
    }

    func received(_ connection: ClientConnection, _ message: ByteBuffer) {
        let (bytes, sender) = (message.readableBytes, connection.label)
        log.note {
            $0.bytes += bytes
            $0.senders.append(sender)
        }
        switch String(buffer: message) {
        case "close": connection.close(code: 4001, reason: String(repeating: "é", count: 100))
        case "flood":
            let part = [UInt8](repeating: UInt8(ascii: "x"), count: 50_000)
            while connection.isWritable {
                connection.send(part)
                connection.flush()
            }
        case "log in":
            UserName("user-\(connection.label)").map { connection.loggedIn(as: $0) }
            connection.send(message)
        case "work and log in":
            connection.causedWork(60_000)
            UserName("user-\(connection.label)").map { connection.loggedIn(as: $0) }
        case let text where text.hasPrefix("to a group"):
            connection.causedWork(Limits.groupSendWork)
            connection.send(message)
        case "due receipt":
            connection.expectReceipts()
            connection.receivedReceipt()
        case "receipt": connection.receivedReceipt()
        case "work": overwork(connection, message)
        case "work and end":
            overwork(connection, message)
            connection.label = 0
        default: connection.send(message)
        }
    }

    /// Causes more work than the port allows in ten seconds.
    private func overwork(_ connection: ClientConnection, _ message: ByteBuffer) {
        connection.causedWork(1_000_000)
        connection.send(message)
    }

    func readCycleEnded(_ connection: ClientConnection) {
        if connection.label == 0 { connection.close(code: 4001, reason: "") }
    }

    func writabilityChanged(_ connection: ClientConnection, isWritable: Bool) {
        log.note { $0.writability.append(isWritable) }
    }

    func closed(_ connection: ClientConnection, reason: ClientCloseReason) {
        let id = connection.label
        log.note { $0.closed.append((id, reason)) }
    }
}
