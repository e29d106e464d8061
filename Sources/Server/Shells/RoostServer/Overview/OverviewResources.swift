import Hummingbird
import Logging
import RoostCore
import RoostOverview
import RoostTransport

/// The admin resources of the overview, and the work that keeps it current.
struct OverviewResources: Sendable {
    private struct BackupBody: Decodable {
        let target: String?
        let bytes: UInt64?
        let accounts: UInt64?
    }

    private let meter: NodeMeter
    private let notes: ClusterNotes
    private let surveyor: ClusterSurveyor
    private let logger: Logger

    init(meter: NodeMeter, registers: ShardRegisters, audit: AuditTrail, losses: LossExchange, logger: Logger) {
        (self.meter, self.logger) = (meter, logger)
        notes = ClusterNotes(registers: registers, audit: audit)
        surveyor = ClusterSurveyor(control: registers.control, meter: meter, notes: notes, losses: losses)
    }

    /// Adds the resources. Cancel the tasks before the shards stop.
    func start(admin: Router<ResourceContext>, bucket: MediaBucket?) -> [Task<Void, any Error>] {
        surveyor.answerQuestions()
        admin.get("/admin/v1/overview") { request, _ in
            let hasNames: Bool = request.uri.queryParameters["names"] != "no"
            return try await Task.detached { AdminResources.json(try await overview(hasNames: hasNames)) }.value
        }
        admin.post("/admin/v1/last-backup", use: noteBackup)
        admin.post("/admin/v1/last-backup-run", use: noteRun)
        return [
            repeating { try await surveyInTurn() },
            repeating { try await notes.refresh(after: .seconds(600)) },
            repeating { try await meter.measureMediaDisk() },
            repeating { await meter.readCertificates() },
            repeating { try await meter.sweepMailboxes() },
            repeating { await bucket?.recheck() },
        ]
    }

    private func overview(hasNames: Bool) async throws -> Overview {
        let refreshing = Task { try await notes.refresh(after: .seconds(4)) }
        if await !notes.isBackupKnown { try await refreshing.value }
        var view: Overview = await surveyor.overview(ageMax: .milliseconds(200))
        try await refreshing.value
        if hasNames { view.add(await notes.actions) } else { view.removeUserNames() }
        return view
    }

    private func noteBackup(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let body: BackupBody = try await RoostTransport.RequestBody.decode(BackupBody.self, request, context)
        var last = LastBackup(atMs: await surveyor.overview(ageMax: .seconds(0)).atMs)
        (last.target, last.bytes, last.accounts) = (body.target?.excerpt(bytesMax: 1024), body.bytes, body.accounts)
        try await notes.store(last)
        await surveyor.forgetLatest()
        return AdminResources.json(last)
    }

    private func noteRun(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let run: BackupRunReport = try await RoostTransport.RequestBody.decode(BackupRunReport.self, request, context)
        let now: WallTime = await surveyor.overview(ageMax: .seconds(0)).atMs
        let note: BackupRunNote? = try await notes.store(run.shortened, at: now)
        await surveyor.forgetLatest()
        return AdminResources.json(note)
    }

    /// Every node asks all others, so a large cluster does it less often.
    private func surveyInTurn() async throws {
        let nodes: Int = await surveyor.overview(ageMax: .seconds(1)).nodes.count
        try await Task.sleep(for: .milliseconds(250 * max(0, nodes - 20)))
    }

    /// Each job has its own task, so that one that hangs delays no other.
    private func repeating(_ job: @escaping @Sendable () async throws -> Void) -> Task<Void, any Error> {
        Task.detached {
            // The links need a moment after the start.
            try await Task.sleep(for: .seconds(1))
            while true {
                do {
                    try await job()
                } catch {
                    logger.debug("a measurement for the overview has failed", metadata: ["error": "\(error)"])
                }
                try await Task.sleep(nanoseconds: OverviewMachine.interval.nanoseconds)
            }
        }
    }
}
