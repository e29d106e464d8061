import Metrics
import NIOCore
import NIOPosix
import RoostAdmin
import RoostCore
import RoostOverview
import RoostRing
import RoostSettings
import RoostStorage
import RoostTransport
import ServiceLifecycle

/// Measures this node for the overview. What can wait for a disk or a shard is measured ahead, in the background.
actor NodeMeter: Service {
    /// The sweep of the mailboxes rests this many times as long as it has worked.
    private static let restFactor: UInt64 = 500
    /// A disk that hangs blocks its caller.
    private static let diskThread: NIOThreadPool = {
        let pool = NIOThreadPool(numberOfThreads: 1)
        pool.start()
        return pool
    }()

    private let settings: NodeSettings
    private let control: ControlShell
    private let registry: PrometheusRegistry
    private let https: HTTPSService
    private let drain: ClientDrain
    private let services: [ServiceMonitor]
    private let bucket: MediaBucket?
    private let start: Instant = .now
    private var window = ActivityWindow(start: .now)
    private var logForecast = DiskForecast()
    private var mediaForecast = DiskForecast()
    private var mediaDisk: DiskFigures?
    private var certificates: [NodeFigures.Certificate] = []
    private var waiting = Waiting()

    init(
        _ settings: NodeSettings, control: ControlShell, registry: PrometheusRegistry, https: HTTPSService,
        drain: ClientDrain, services: [ServiceMonitor?], bucket: MediaBucket?
    ) {
        self.settings = settings
        self.control = control
        self.registry = registry
        self.https = https
        self.drain = drain
        self.bucket = bucket
        self.services = (services + [bucket?.monitor]).compactMap { $0 }
        Gauge(label: "roost_start_time_seconds").record(WallClock.seconds)
    }

    nonisolated func run() async throws {
        try await keep([
            measuring(control.logger) { try await self.measureMediaDisk() },
            measuring(control.logger) { await self.readCertificates() },
            measuring(control.logger) { try await self.sweepMailboxes() },
            measuring(control.logger) { await self.bucket?.recheck() },
        ])
    }

    func contribution() async -> NodeContribution {
        // The first certificate ends a critical problem, whose advice would order another.
        if certificates.contains(where: { $0.lifetimeDays == nil && $0.source == "acme" }) { await readCertificates() }
        var part = NodeContribution()
        part.figures.unreached = await control.unlinkedMembers()
        part.figures.regions = await control.regionFigures()
        let now: Instant = .now
        part.figures.uptimeMs = now.since(start).nanoseconds / 1_000_000
        part.figures.diskWaitMs = control.log.diskWait.nanoseconds / 1_000_000
        part.figures.pauseMaxMs = Double(LongestTicks.ofProcess.recent.nanoseconds / 1000) / 1000
        part.figures.logCheckedAtMs = control.log.lastCheck
        part.figures.settingMistakes = settings.mistakes.count
        if !RefusedKeyFiles.ofProcess.sentences.isEmpty { part.figures.refusesKeyFile = true }
        (part.figures.clockMs, part.figures.clockJump) = (WallClock.now, ClockFile.jump)
        let media: MediaHealth = control.mediaHealth
        (part.figures.mediaCheckedAtMs, part.figures.filesInRepair) = (media.checkedAt, media.filesInRepair)
        part.figures.readFailure = (control.log.checkFailure ?? media.checkFailure)?.description
        part.figures.hasBucket = media.filesMove
        part.figures.isDrained = !drain.report.isOpen
        if let (space, reserve) = control.log.space {
            let disk = DiskFigures(
                path: control.directory.path, freeBytes: space.freeBytes, totalBytes: space.totalBytes,
                reserveBytes: reserve)
            part.figures.logDisk = logForecast.completed(disk, now: now)
        }
        (part.figures.mediaDisk, part.figures.certificates, part.waiting) = (mediaDisk, certificates, waiting)
        part.activity = window.recent(totals: registry.activity, now: now)
        for monitor in services { part.services.merge(monitor.states) { first, _ in first } }
        return part
    }

    private func measureMediaDisk() async throws {
        let planned: String = settings.media.path(in: control.directory.path)
        let (path, space): (String, DiskSpace) = try await Self.diskThread.runIfActive {
            // The first upload creates the directory.
            let path: String = PlannedDirectory(planned).existing
            return (path, try SystemFiles().space(at: path))
        }
        let disk = DiskFigures(
            path: path, freeBytes: space.freeBytes, totalBytes: space.totalBytes,
            reserveBytes: space.totalBytes / 100 * settings.media.freePercentMin)
        mediaDisk = mediaForecast.completed(disk, now: .now)
    }

    private func readCertificates() async {
        func figures(_ port: String, _ source: String, expiry: Int, start: Int?) -> NodeFigures.Certificate {
            Gauge(label: "roost_certificate_expiry_timestamp_seconds", dimensions: [("port", port)]).record(expiry)
            return NodeFigures.Certificate(
                port: port, source: source, daysLeft: WallClock.days(until: expiry),
                lifetimeDays: start.map { Double(expiry - $0) / 86400 })
        }
        var found: [NodeFigures.Certificate] = []
        if let keeper = https.keeper, await keeper.answer.expiresAt == nil {
            found.append(NodeFigures.Certificate(port: "client", source: "acme", daysLeft: 0))
        } else if let key = https.tls?.certificate {
            found.append(
                figures("client", https.keeper == nil ? "files" : "acme", expiry: key.expiry, start: key.start))
        }
        // The certificates from the cluster key are new every day.
        if !settings.tls.peerCertificate.isEmpty, let expiry = control.keys.peers?.expiry {
            found.append(figures("peer", "files", expiry: expiry, start: nil))
        }
        certificates = found
    }

    private func sweepMailboxes() async throws {
        guard let slots = await control.record()?.slotCount.value else { return }
        let sweep: MailboxSweep = try await MailboxSweep.run(over: control.shards, slots: slots)
        waiting = sweep.found
        try await Task.sleep(nanoseconds: min(sweep.work * Self.restFactor, .seconds(120)).nanoseconds)
    }
}
