import Logging
import NIOCore
import NIOPosix
import RoostACME
import RoostAPI
import RoostAdmin
import RoostSettings
import RoostStorage
import RoostTransport
import ServiceLifecycle

/// Runs what HTTPS needs beside the client port: the orders of certificates, and the port for plain HTTP.
struct HTTPSService: Service {
    /// For the client port; `nil` for plain HTTP.
    private(set) var tls: ClientPortTLS?
    private(set) var keeper: CertificateKeeper?
    private var plainPort: PlainPort?
    private var executor: LoopExecutor?

    /// Loads the stored certificate.
    init(
        _ settings: NodeSettings, keys: TransportKeys, registers: any RegisterService, directory: DataDirectory,
        health: any HealthService, logger: Logger
    ) throws {
        let acme = settings.acme
        if !acme.domains.isEmpty || !acme.httpListen.isEmpty {
            // The plain port has no shares of work, so it stays off the loops of the shards.
            let group = MultiThreadedEventLoopGroup(numberOfThreads: 1)
            let challenges = SharedChallenges(registers: registers)
            if !acme.httpListen.isEmpty {
                plainPort = PlainPort(settings, challenges: challenges, health: health, group: group, logger: logger)
                executor = LoopExecutor(group.next())
            }
            if !acme.domains.isEmpty {
                let order = ACMEOrder(directory: acme.directory, domains: acme.domains, contact: acme.contact)
                keeper = try CertificateKeeper(
                    source: CertificateSource(order: order, challenges: challenges, group: group), registers: registers,
                    keys: keys, cache: CertificateCache(directory: directory, logger: logger), node: settings.name,
                    logger: logger)
            }
        }
        tls = keeper?.tls ?? keys.clients
    }

    var resources: CertificateResources { CertificateResources(tls: tls, keeper: keeper, plainPort: plainPort) }

    func run() async throws {
        // A stop waits for neither: an authority or a silent connection must not delay it.
        let serving = Task<Void, any Error>.detached(executorPreference: executor) { try await plainPort?.run() }
        let keeping = Task<Void, any Error>.detached { try await keeper?.run() }
        try await keep([serving, keeping])
    }
}
