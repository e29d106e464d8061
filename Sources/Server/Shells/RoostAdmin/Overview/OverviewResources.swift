import Hummingbird
import Logging
import RoostAPI
import RoostCore
import RoostOverview
import RoostTransport
import ServiceLifecycle

/// The admin resources of the overview, and the work that keeps it current.
struct OverviewResources: AdminFeature, Service {
    private struct BackupBody: Decodable {
        let target: String?
        let bytes: UInt64?
        let accounts: UInt64?
    }

    let notes: ClusterNotes
    let surveyor: ClusterSurveyor
    let logger: Logger

    func add(to router: Router<ResourceContext>) {
        surveyor.answerQuestions()
        router.get("/admin/v1/overview") { request, _ in
            let hasNames: Bool = request.uri.queryParameters["names"] != "no"
            return try await Response.detached { try await overview(hasNames: hasNames) }
        }
        router.post("/admin/v1/last-backup", use: noteBackup)
        router.post("/admin/v1/last-backup-run", use: noteRun)
        router.post("/admin/v1/backup/follower", use: noteFollower)
    }

    func run() async throws {
        try await keep([
            measuring(logger) { try await surveyInTurn() },
            measuring(logger) { try await notes.refresh(after: .seconds(600)) },
        ])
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
        let body: BackupBody = try await RoostAPI.RequestBody.decode(BackupBody.self, request, context)
        var last = LastBackup(atMs: await surveyor.overview(ageMax: .seconds(0)).atMs)
        (last.target, last.bytes, last.accounts) = (body.target?.excerpt(bytesMax: 1024), body.bytes, body.accounts)
        try await notes.store(last)
        await surveyor.forgetLatest()
        return Response.json(last)
    }

    private func noteRun(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let run: BackupRunReport = try await RoostAPI.RequestBody.decode(BackupRunReport.self, request, context)
        let now: WallTime = await surveyor.overview(ageMax: .seconds(0)).atMs
        let note: BackupRunNote? = try await notes.store(run.shortened, at: now)
        await surveyor.forgetLatest()
        return Response.json(note)
    }

    private func noteFollower(_ request: Request, _ context: ResourceContext) async throws -> Response {
        let report: FollowerReport = try await RoostAPI.RequestBody.decode(FollowerReport.self, request, context)
        let note = FollowerNote(report.shortened, at: WallClock.now)
        try await notes.store(note)
        if note.target == nil { await surveyor.forgetLatest() }
        return Response.json(note)
    }

    /// Every node asks all others, so a large cluster does it less often.
    private func surveyInTurn() async throws {
        let nodes: Int = await surveyor.overview(ageMax: .seconds(1)).nodes.count
        try await Task.sleep(for: .milliseconds(250 * max(0, nodes - 20)))
    }
}

extension Service {
    /// Repeats a job for the overview. Each has its own task, so that one that hangs delays no other.
    package func measuring(_ logger: Logger, _ job: @escaping @Sendable () async throws -> Void) -> Task<
        Void, any Error
    > {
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
