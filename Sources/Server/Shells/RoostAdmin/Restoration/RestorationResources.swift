import Hummingbird
import RoostAPI
import RoostControl
import RoostCore
import RoostMessages
import RoostRing
import RoostTransport

/// Describes the cluster for a backup, and takes it through the stages of a restore. Each request may be repeated.
///
/// The cluster is checked for accounts twice: before it closes, so that a mistake does not disturb one that is in use,
/// and after all members have ended their changes, so that no sign-up slips in.
struct RestorationResources: AdminFeature {
    private static let topic = Topic<Void, Bool>("restoration", .nothing, .flag(no: [0]))
    /// Longer than a change of a register can take.
    private static let waitMax = Duration.seconds(20)

    let control: any NodeControl
    let accounts: AccountDirectory
    let loss: RegionLoss
    private let searching = SharedWork()

    private var registers: any RegisterService { control.registers }

    func add(to router: Router<ResourceContext>) {
        control.questions.answer(Self.topic) { control.isQuiet }
        router.answer(get: "/admin/v1/backup/cluster") { _ in try await facts() }
        router.answer(post: "/admin/v1/restoration/check") { (body: RestorationRequest) in
            let record: EpochRecord? = await control.record()
            try await check(body, in: record)
            return ["resumes": record?.restoration?.stage == .filling]
        }
        router.answer(post: "/admin/v1/restoration/begin") { (body: RestorationRequest) in
            try await begin(body)
            return ClusterFactsAnswer(try await adopted())
        }
        router.post("/admin/v1/restoration/finish") { request, _ in
            Response.json(try await finish(alone: request.uri.queryParameters["alone"] == "true"))
        }
        router.post("/admin/v1/restoration/hold") { _, _ in Response.json(try await hold()) }
        router.post("/admin/v1/restoration/reopen") { request, _ in
            let alone: Bool = request.uri.queryParameters["alone"] == "true"
            let resumes: Bool = try await lacksSearch()
            guard try await RestoreHold.exists(in: registers) || resumes else { throw Denial.notHeld }
            return Response.json(try await finish(alone: alone))
        }
    }

    private func facts() async throws -> ClusterFactsAnswer {
        let record: EpochRecord = try await control.ring()
        guard record.restoration?.isUnderWay != true else { throw Denial.restoreUnfinished }
        let versions: KnownVersions = await control.read { $0.versions }
        for member in record.members
        where versions.offer(of: member.id)?.capabilities.contains(PeerCapability.backup.rawValue) == false {
            throw Denial(
                .conflict, "UNSUPPORTED_VERSION", "\(member.name) runs a release without backups: upgrade it first")
        }
        return ClusterFactsAnswer(record)
    }

    // MARK: Stages

    private func check(_ request: RestorationRequest, in record: EpochRecord?) async throws {
        let wanted: Restoration = try request.restoration(at: WallClock.now)
        if control.hasLostRing(record) { throw Denial.hasAccounts }
        guard let record else {
            if request.create == nil { throw Denial.nodesWait }
            return
        }
        guard let current = record.restoration else {
            guard record.regions.isEmpty, try await isEmpty() else { throw Denial.hasAccounts }
            guard record.clusterVersion >= EpochRecord.restorationVersion else { throw Denial.notFinalized }
            return
        }
        if current.stage == .finished {
            // A cluster that has lost all its accounts has a restoration too.
            let isSame: Bool = current.hasBackup(of: wanted)
            guard !isSame, record.regions.isEmpty, try await isEmpty() else {
                throw Denial.restored(fromSameBackup: isSame)
            }
        }
        if current.stage == .filling, !current.hasBackup(of: wanted) { throw Denial.otherBackup }
    }

    private func begin(_ request: RestorationRequest) async throws {
        let wanted: Restoration = try request.restoration(at: WallClock.now)
        let record: EpochRecord? = await control.record()
        try await check(request, in: record)
        if record == nil, let create = request.create {
            try await control.createCluster(create, restoration: wanted)
            return
        }
        guard record?.restoration?.stage != .filling else { return }
        let begun: Restoration? = record?.restoration?.stage == .closing ? record?.restoration : nil
        let before: Restoration? = begun == nil ? record?.restoration : nil
        let closing: Restoration = begun ?? wanted.at(.closing)
        if begun == nil {
            try await awaitMembers { try await answering { if case .silent = $0 { false } else { true } } }
            // The backup's list replaces theirs, so they would stay valid unseen.
            try await registers.revokeOperatorsInvitations()
            try await control.decide(.restore(from: before, to: closing))
        }
        try await awaitMembers { try await answering { $0.answer == true } }
        let isStillEmpty: Bool = try await isEmpty()
        try await control.decide(.restore(from: closing, to: isStillEmpty ? wanted : before))
        guard !isStillEmpty else { return }
        _ = try await adopted()
        throw Denial.hasAccounts
    }

    private func hold() async throws -> ClusterFactsAnswer {
        let record: EpochRecord = try await control.ring()
        guard let current = record.restoration, current.stage == .filling else { throw Denial.noRestoreBegun }
        try await registers.update(RestoreHold.self) { $0 = RestoreHold(restoredAtMs: current.restoredAt) }
        return ClusterFactsAnswer(record)
    }

    func finish(alone: Bool) async throws -> ClusterFactsAnswer {
        guard let current = try await control.ring().restoration, current.stage != .closing else {
            throw Denial.noRestoreBegun
        }
        var searches: Bool = try await lacksSearch()
        if current.isUnderWay, try await control.ring().regions.isEmpty {
            let note: RegionNote? = try await registers.record(RegionNote.self)
            if let note, !alone {
                try await registers.update(FilledMark.self) { $0 = FilledMark() }
                var answer = ClusterFactsAnswer(try await control.ring())
                answer.awaitsLinkAs = note.name
                return answer
            }
            // The saved changes can have a last unlink, but never the loss that it has opened.
            if try await !KnownClusters(in: registers).clusters.isEmpty || note != nil { searches = true }
        }
        if searches {
            try await search { if current.isUnderWay { try await openAlone(current) } }
        } else if current.isUnderWay {
            try await control.decide(.restore(from: current, to: current.at(.finished)))
        }
        var answer = ClusterFactsAnswer(try await adopted())
        let lost: [String] = await loss.closedNames
        if alone || !lost.isEmpty { answer.lostNames = lost }
        return answer
    }

    /// Whether a region has opened alone, and its search for lost names has not ended.
    private func lacksSearch() async throws -> Bool {
        try await control.ring().regions.isEmpty ? await loss.isUnfinished : false
    }

    /// The groups still list the people of the other regions.
    private func search(after opening: @escaping @Sendable () async throws -> Void) async throws {
        try await searching.join { _ = try await loss.cover([], bringsBack: false) { _ in try await opening() } }
    }

    private func openAlone(_ current: Restoration) async throws {
        try await control.registers(isGated: false).update(RegionNote.self) { $0 = nil }
        try await control.decide(.restore(from: current, to: current.at(.finished)))
        _ = try await adopted()
    }

    private func isEmpty() async throws -> Bool {
        var next: Int? = 0
        while let cursor = next {
            let page: AccountDirectory.Page = try await accounts.page(at: cursor)
            guard page.users.isEmpty else { return false }
            next = page.next
        }
        return true
    }

    // MARK: Members

    /// The ring, once all members use it. A dead one is not awaited: it starts with a ring that turns clients away.
    func adopted() async throws -> EpochRecord {
        let record: EpochRecord = try await control.ring()
        try await awaitMembers {
            let current: [NodeID] = await control.statuses()
                .filter { $0.epoch >= record.number && $0.state != .cutOff }.map(\.id)
            return await control.read { $0.deadMembers } + current
        }
        return record
    }

    private func answering(_ isGood: (NodeQuestions.Reply<Bool>) -> Bool) async throws -> [NodeID] {
        let members: [NodeID] = try await control.ring().members.map(\.id)
        return await control.questions.ask(all: members, Self.topic, ()).filter { isGood($0.value) }.map(\.key)
    }

    /// Waits until `ready` returns all members.
    private func awaitMembers(_ ready: () async throws -> [NodeID]) async throws {
        let end: ContinuousClock.Instant = .now + Self.waitMax
        while true {
            let done: [NodeID] = try await ready()
            let late: [String] = try await control.ring().members.filter { !done.contains($0.id) }.map(\.name).sorted()
            if late.isEmpty { return }
            guard .now < end else {
                throw Denial.retry(
                    "the change waits for \(late.joined(separator: ", ")): see roost status, then run it again")
            }
            try await Task.sleep(for: .milliseconds(50))
        }
    }
}

extension Denial {
    static let restoreUnfinished = Denial(
        .conflict, "RESTORING",
        "a restore is unfinished: let roost restore complete it first. After --closed, run roost reopen in its cluster")
    package static let noRestoreBegun = Denial(.conflict, "NOT_RESTORING", "no restore is under way: run roost restore")

    fileprivate static let notHeld = Denial(
        .conflict, "NOT_RESTORING", "no restore with --closed has ended here: if one was interrupted, run it again")
    fileprivate static let nodesWait = Denial(
        .missing, "NO_RING", "the nodes form no cluster yet: add --expect with their number, such as --expect 3")
    fileprivate static let hasAccounts = Denial(
        .conflict, "HAS_DATA",
        "this cluster has data, so nothing was restored: start nodes with empty data directories, and restore there. "
            + "On this host, roost setup --restore --set-aside moves the present data out of the way")
    fileprivate static let notFinalized = Denial(
        .conflict, "UNSUPPORTED_VERSION",
        "a restore needs cluster version \(EpochRecord.restorationVersion): see roost upgrade status")
    fileprivate static let otherBackup = Denial(
        .conflict, "OTHER_RESTORE",
        "this cluster has a part of another backup or time: restore that one again, or begin with empty data directories"
    )

    fileprivate static func restored(fromSameBackup: Bool) -> Denial {
        guard fromSameBackup else { return hasAccounts }
        return Denial(.conflict, "HAS_DATA", "this cluster has data: the restore of this backup is complete")
    }
}
