import RoostAPI
import RoostControl
import RoostCore
import RoostMembership
import RoostOverview
import RoostRing
import RoostServerCore
import RoostTransport

/// Asks all nodes for their figures, and runs the `OverviewMachine`. All callers share one survey.
actor ClusterSurveyor {
    private static let figuresTopic = Topic<Void, NodeContribution>("figures", .nothing, .json)
    private static let memoryTopic = Topic<Void, OverviewMachine.Memory>("overviewMemory", .nothing, .json)

    private let control: any NodeControl
    private let measure: @Sendable () async -> NodeContribution
    private let notes: ClusterNotes
    private let losses: LossExchange
    private let generations: GenerationWatch
    private let signUps: RegionSignUps
    private var machine = OverviewMachine()
    private var gauges = OverviewGauges()
    private var ring: RingSurvey?
    private var latest: (view: Overview, at: Instant)?
    private var running: Task<Overview, Never>?
    private var hasMetMembers: Bool = false

    init(
        notes: ClusterNotes, losses: LossExchange, generations: GenerationWatch, signUps: RegionSignUps,
        measure: @escaping @Sendable () async -> NodeContribution
    ) {
        control = losses.control
        self.measure = measure
        self.notes = notes
        self.losses = losses
        self.generations = generations
        self.signUps = signUps
    }

    nonisolated func answerQuestions() {
        control.questions.answer(Self.figuresTopic) { await self.contribution() }
        control.questions.answer(Self.memoryTopic) { await self.machine.memory }
    }

    /// The figures of those nodes that give them.
    static func figures(of nodes: [NodeID], asking questions: NodeQuestions) async -> [NodeID: NodeFigures] {
        await questions.ask(all: nodes, figuresTopic, ()).compactMapValues { $0.answer?.figures }
    }

    func overview(ageMax: TimeSpan) async -> Overview {
        if latest?.view.losses?.map(\.id) != losses.ledger.book.open.map(\.id) { latest = nil }
        if let latest, latest.view.ring != nil, Instant.now.since(latest.at) < ageMax { return latest.view }
        let task: Task<Overview, Never> = running ?? Task { await survey() }
        running = task
        return await task.value
    }

    /// A survey that is under way may have read the notes already, so it is forgotten too.
    func forgetLatest() async {
        _ = await running?.value
        latest = nil
    }

    private func contribution() async -> NodeContribution {
        var part: NodeContribution = await measure()
        part.figures.lossFailure = losses.ledger.failure
        part.figures.otherGenerations = await generations.others()
        part.backup = await notes.backup
        part.backupRun = await notes.backupRun
        part.follower = await notes.follower
        return part
    }

    private func survey() async -> Overview {
        let own: NodeID = control.local.id
        let (record, versions, known) = await control.read {
            ($0.record, $0.versions, $0.members.map(\.description.id))
        }
        let asking = Task { await control.questions.ask(all: known.filter { $0 != own }, Self.figuresTopic, ()) }
        let statuses: [NodeStatus] = await control.statuses(isExact: false)
        // After the statuses, because a repair records its loss before it ends.
        let untold: LossExchange.Untold = await losses.compare(with: statuses.filter(\.isAnswer).map(\.id))
        var parts: [String: NodeContribution] = [:]
        var lacking: Set<String> = []
        for (node, reply) in await asking.value {
            if case .unsupported = reply { continue }
            let id: String = node.description
            if let part = reply.answer, part.isInRange { parts[id] = part } else { lacking.insert(id) }
        }
        // First, so that this node's part is not from before the reading.
        let isBackupKnown: Bool = await notes.isBackupKnown
        let ownPart: NodeContribution = await contribution()
        await inheritMemory(from: record?.members.map(\.id) ?? [], parts, uptimeMs: ownPart.figures.uptimeMs)
        parts[own.description] = ownPart

        // Gossip would not do: it calls a node alive that nobody can dial.
        let down: [NodeID] = statuses.filter { $0.state != .serving }.map(\.id)
        if ring?.figures.epoch != record?.number || ring?.down != down {
            ring = record.map { RingSurvey($0, down: down) }
        }
        let ahead: Int64 = statuses.first { $0.id == own }?.clockAheadMilliseconds ?? 0
        let error = TimeSpan.milliseconds(ahead.magnitude)
        var view = Overview(atMs: ahead > 0 ? WallClock.now - error : WallClock.now + error, node: control.local.name)
        let links: [NodeID: LinkFailure] = await control.brokenLinks()
        view.nodes = statuses.map { status in
            var node = OverviewNode(status, link: links[status.id])
            if let safety = ring?.safety[status.id] { (node.safeToStop, node.stopReason) = safety }
            node.release = versions.offer(of: status.id)?.release
            return node
        }
        (view.cluster, view.ring) = (record?.clusterID.description, ring?.figures)
        if control.hasLostRing(record) { view.hasLostRing = true }
        view.region = record?.region?.name
        view.signUp = await signUps.latest
        for region in record?.regions.active ?? [] {
            guard let entry = await notes.closings[region.id] else { continue }
            view.closing = RegionClosing(region: region.name, into: entry.into, isEmpty: entry.isEmpty)
        }
        // A backup is noted after its end, so it does not contain its own note.
        if let restoration = record?.restoration, !restoration.isRewind {
            view.backup = LastBackup(atMs: restoration.backupAt)
        }
        view.backupKnown = isBackupKnown
        if let restoration = record?.restoration, restoration.isUnderWay {
            view.restoringSinceMs = restoration.restoredAt
        }
        view.losses = losses.ledger.book.open.map(LossNote.init)
        let unknown: [NodeID] = statuses.filter { !$0.isAnswer }.map(\.id) + untold.silent + untold.outdated
        let unasked: Set<String> = Set(unknown.map(\.description))
        view.lossesUnknownOn = view.members.filter { unasked.contains($0.id) }.map(\.name)
        view = machine.complete(view, with: parts, lacking: lacking, now: Instant.now)
        gauges.record(view, of: own.description, own: ownPart)
        (latest, running) = ((view, Instant.now), nil)
        return view
    }

    /// Takes the past from the member that has run longest, so that it survives a rolling restart.
    private func inheritMemory(from members: [NodeID], _ parts: [String: NodeContribution], uptimeMs: UInt64) async {
        let others: [(id: NodeID, uptimeMs: UInt64)] = members.compactMap { id in
            parts[id.description].map { (id, $0.figures.uptimeMs) }
        }
        guard !hasMetMembers, let eldest = others.max(by: { $0.uptimeMs < $1.uptimeMs }) else { return }
        hasMetMembers = true
        guard eldest.uptimeMs > uptimeMs else { return }
        if let memory = await control.questions.ask(eldest.id, Self.memoryTopic, ()).answer { machine.memory = memory }
    }
}
