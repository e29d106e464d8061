import Foundation
import Hummingbird
import HummingbirdCore
import Logging
import NIOCore
import NIOPosix
import RoostAPI
import RoostCore
import RoostServerCore
import RoostSettings
import RoostStorage
import RoostTransport
import ServiceLifecycle

/// The admin port: a listener with its own event loop, which also runs its tasks. It opens first and closes last. It
/// answers no matter what clients, disks, name servers and the rest of the node do.
package final class AdminPort: Sendable {
    /// The address of the port, `host:port`.
    package let address: String
    private let responder: AdminResponder
    private let service: ServiceGroup
    private let running: Task<Void, any Error>
    private let hosts: [String]

    /// The limit for an answer. It is long because giving a name out again reads the contacts of every account.
    private static let answerDeadline = TimeSpan.seconds(600)
    /// Operators and monitoring tools keep a few connections each.
    private static let connections = ConnectionBounds(all: 64, perAddress: 64, reserved: 0)
    /// How long operators' requests may delay the end of the process.
    private static let stopDeadline = Duration.milliseconds(200)
    /// The minimum length of an existing token. A shorter one is replaced.
    private static let tokenBytes = 32

    /// Opens the port and writes its address and token into the data directory.
    package static func open(
        _ settings: NodeSettings, in directory: DataDirectory, health: any HealthService, logger: Logger
    ) async throws -> AdminPort {
        let token = try token(in: directory, logger)
        guard let (host, port) = HostPort.split(settings.access.adminListen, portMin: 0) else {
            throw SettingsError.invalid("admin-listen", settings.access.adminListen, "host:port")
        }
        let (listeners, announce) = AsyncThrowingStream.makeStream(of: Int.self)
        let audit = AuditTrail(node: settings.name, logger: logger)
        let files = AdminFiles(directory: directory, logger: logger)
        let responder = AdminResponder(
            AdminGuard(token: token, hosts: settings.access.adminHosts + [host]), audit: audit,
            door: DashboardDoor(adminToken: token, files: files, audit: audit), readToken: ReadToken(files: files),
            encryption: OptionalTLS(proxies: settings.access.trustedProxies), health: health)
        let (service, running) = start(
            responder, .hostname(host, port: port), health: health, logger: logger, announce)
        do {
            for try await port in listeners {
                let operators = AdminPort(
                    address: HostPort.join(host, port), hosts: settings.access.adminHosts, responder: responder,
                    service: service, running: running)
                operators.publish(settings, in: directory, logger)
                return operators
            }
        } catch {
            throw SettingsError.cannotListen("admin-listen", settings.access.adminListen, "\(error)")
        }
        preconditionFailure("the admin port ended before it was open, but without an error")
    }

    private init(
        address: String, hosts: [String], responder: AdminResponder, service: ServiceGroup,
        running: Task<Void, any Error>
    ) {
        self.address = address
        self.hosts = hosts
        self.responder = responder
        self.service = service
        self.running = running
    }

    private static func start(
        _ responder: AdminResponder, _ address: BindAddress, health: any HealthService, logger: Logger,
        _ announce: AsyncThrowingStream<Int, any Error>.Continuation
    ) -> (ServiceGroup, Task<Void, any Error>) {
        var configuration = ClientPortConfiguration()
        configuration.answerDeadline = AdminPort.answerDeadline
        configuration.stallDeadline = AdminPort.answerDeadline
        configuration.bulkPrefixes = AdminCaller.bulkPrefixes
        configuration.connections = AdminPort.connections
        let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        let port = ClientPort(configuration: configuration, health: health)
        let application = Application(
            responder: responder, server: responder.encryption.server(of: port),
            configuration: .init(address: address, serverName: nil),
            onServerRunning: { listener in
                port.guardListener(listener, spare: ReservedDescriptors(), logger: logger)
                announce.yield(listener.localAddress?.port ?? 0)
            },
            eventLoopGroupProvider: .shared(group), logger: logger)
        var services = ServiceGroupConfiguration(services: [application], logger: logger)
        services.maximumGracefulShutdownDuration = stopDeadline
        let service = ServiceGroup(configuration: services)
        let running = Task(executorPreference: LoopExecutor(group.next())) {
            do {
                try await service.run()
            } catch {
                announce.finish(throwing: error)
                throw error
            }
        }
        return (service, running)
    }

    /// The record of the changes that operators ask for.
    var audit: AuditTrail { responder.audit }

    var readToken: ReadToken { responder.readToken }

    /// Starts to serve these resources, also with the certificate of the client port.
    package func serve(_ router: Router<ResourceContext>, tls: ClientPortTLS?) {
        use(tls)
        responder.serve(router.buildResponder())
    }

    private func use(_ tls: ClientPortTLS?) {
        responder.encryption.tls = tls
        guard let tls, let (host, port) = HostPort.split(address), host != "localhost",
            IPAddress(host)?.isLoopback != true,
            let name: String = hosts.first(where: tls.certificate.domains.contains) ?? hosts.first
        else { return }
        responder.door.advertise("https://\(HostPort.join(name, port))")
    }

    /// Answers open requests, then closes the port.
    package func close() async {
        await service.triggerGracefulShutdown()
        _ = await running.result
    }

    /// Reads the token from the data directory, or creates one. It replaces one that no request could carry.
    private static func token(in directory: DataDirectory, _ logger: Logger) throws -> String {
        let known = try directory.readText(NodePorts.tokenFileName)?.filter { !$0.isWhitespace } ?? ""
        if known.unicodeScalars.contains(where: { $0.properties.generalCategory == .control || $0 == "\u{FFFD}" }) {
            logger.warning("\(NodePorts.tokenFileName) is damaged, and gets a new token: copy it to other machines")
        } else if known.utf8.count >= tokenBytes {
            return known
        }
        let token: String = newSecret()
        try directory.writeText(NodePorts.tokenFileName, token + "\n")
        return token
    }

    /// 256 random bits in hexadecimal.
    static func newSecret() -> String {
        (0..<tokenBytes / 8).map { _ in hexadecimal(UInt64.random(in: 0...UInt64.max)) }.joined()
    }

    /// Writes the port's address into the data directory, where commands on this machine look for it.
    package func publish(_ settings: NodeSettings, in directory: DataDirectory, _ logger: Logger) {
        var ports = NodePorts(
            name: settings.name, admin: address, listen: settings.listen, clients: settings.clientAdvertise)
        ports.dataKeyFrom = settings.dataKeyFrom
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        do {
            let text = String(decoding: try encoder.encode(ports), as: UTF8.self)
            try directory.writeText(NodePorts.fileName, text + "\n")
        } catch {
            logger.warning(
                "could not save the admin port's address: commands on this machine need --node and --token-file",
                metadata: ["error": "\(error)"])
        }
    }
}
