import RoostCore

/// Deletes older backups. It needs no room, so it works on a full target. It changes no stored rule.
public struct PruneRun: Sendable {
    /// Why nothing is deleted.
    public enum Hold: Equatable, Sendable, CustomStringConvertible {
        /// The cluster has a loss that nobody has accepted.
        case openLoss
        /// The cluster cannot say whether it has one, for this reason.
        case unknownLosses(String)
        /// The cluster could not be asked, for this reason.
        case unasked(String)
        /// The newest backup is much later than the one before it, or earlier.
        case clockJump
        /// The newest backup is the first after a ``Setback``.
        case setback
        /// The cluster may be behind the target, and no backup has noted that yet.
        case unproven
        /// The index of the newest backup is missing, so nobody knows which packs it needs.
        case unindexed
        /// The lost newest backup may have had a rule that keeps more.
        case lostRule
        /// The backup that would stay cannot be read, for this reason.
        case unread(String)

        /// The reason, as the end of a sentence.
        public var description: String {
            switch self {
            case .openLoss: "the cluster has an open loss: see roost losses"
            case .unknownLosses(let reason), .unasked(let reason):
                "the cluster cannot say whether it has lost data: \(reason)"
            case .clockJump: "the clock seems to have jumped between the last two backups: check it"
            case .setback: "the cluster has lost changes that they may have"
            case .unindexed: "the newest packs have no index: put it back, or make a backup"
            case .lostRule: "a lost backup may have had higher numbers: give --keep, --keep-weekly and --keep-monthly"
            case .unproven: "the cluster may lack data that they have: make a backup, then see roost losses"
            case .unread(let reason): "the backup that would stay cannot be read: \(reason)"
            }
        }
    }

    /// What has stayed, and what was deleted.
    public struct Outcome: Sendable {
        /// The rule that was used.
        public let retention: Retention
        /// The backups that stay, by their numbers.
        public internal(set) var staying: [Int: Retention.Reason]
        /// The numbers of the others, the oldest first.
        public internal(set) var deleted: [Int] = []
        /// The length of the deleted files.
        public internal(set) var freedBytes: Int = 0
        /// Why backups stay that the rule does not keep.
        public internal(set) var hold: Hold?
        /// Whether it has warned of damage.
        public internal(set) var hasFoundDamage: Bool = false
        /// Whether it has warned of packs that no index names, and that stay.
        public internal(set) var keepsStrays: Bool = false
        /// The length of the packs that it has read and found whole.
        public internal(set) var readBytes: Int = 0
    }

    /// What the rule asks for.
    private struct Plan {
        var staying: [Int: Retention.Reason]
        /// The backups that go, or lose the changes after them.
        var replaced: Set<Int> = []
        /// The changes that go.
        var changes: [ChangeName] = []

        var isEmpty: Bool { replaced.isEmpty && changes.isEmpty }
    }

    /// Opens the indexes.
    public var keys: Keyring?
    /// The numbers that differ from the stored rule.
    public var change = Retention.Change()
    /// One backup to delete, whatever the rule says. All others then stay.
    public var only: Int?
    /// Whether to change nothing.
    public var isDryRun: Bool = false
    /// The changes in the same place.
    public var changes: (any BackupTarget)?
    /// Compares the cluster with the backups and those changes.
    public var search: SetbackSearch?
    /// A nightly run prefers to read the oldest recent backup, which differs least from those that go.
    var readsNewest: Bool = true

    private let target: any BackupTarget
    private let cluster: (any BackupCluster)?
    private let observer: any BackupObserver

    /// Prepares a run. Without a cluster, it asks nobody for losses, and ignores the clock.
    public init(_ target: any BackupTarget, asking cluster: (any BackupCluster)?, observer: any BackupObserver) {
        (self.target, self.cluster, self.observer) = (target, cluster, observer)
    }

    /// Takes the lock if there is room for it, and deletes.
    public func run() async throws -> Outcome {
        // A lock would create a missing folder. A bucket that has answered once would wait for room instead.
        if target is FolderTarget { _ = try await target.list() }
        var refusal: BackupError?
        do {
            if !isDryRun { try await target.lock() }
        } catch BackupError.target(let path, let reason) {
            refusal = .target(path, reason: reason)
        }
        do {
            let archive = try await BackupArchive(target, keys: keys)
            // A run that begins after this listing builds on the newest backup, which stays, and has unlisted packs.
            if let refusal, archive.hasLock {
                throw BackupError.target(
                    "\(target)",
                    reason: "\(refusal) It has another run's lock. If no backup runs, delete \(FileName.lockPrefix)*")
            }
            var catalog = try await BackupCatalog(archive)
            try check(archive, catalog)
            let saved: ChangeArchive? = if let changes { try await ChangeArchive(changes, keys: keys) } else { nil }
            let loss: TargetLoss? = await TargetLoss.find(
                in: archive, catalog, changes: changes, keys: keys, asking: search?.cluster, observer: observer)
            // A dry run takes no lock, so it still sees that of a killed run.
            let hadLock: Bool = await target.followsKilledRun || isDryRun && archive.hasLock
            let isRuleLost: Bool = catalog.lacksRule(after: loss, given: change)
            var outcome: Outcome = try await prune(
                archive, saved, &catalog, isRuleLost: isRuleLost, wasKilled: hadLock && loss != .backup)
            if loss != nil { outcome.hasFoundDamage = true }
            for backup in catalog.backups where backup.isDamaged && outcome.staying[backup.number] != nil {
                observer.warn("Backup \(backup.number) needs a file that is damaged or missing.")
                outcome.hasFoundDamage = true
            }
            try await target.unlock()
            return outcome
        } catch {
            await observer.tidy { try await target.unlock() }
            throw error
        }
    }

    private func check(_ archive: BackupArchive, _ catalog: BackupCatalog) throws {
        guard !archive.numbers.isEmpty else { throw BackupError.noBackup(target: "\(target)", number: nil) }
        if let only {
            guard archive.numbers.contains(only) else { throw BackupError.noBackup(target: "\(target)", number: only) }
            // A lost index keeps all earlier packs, so it could keep a target full.
            let isLost: Bool = cluster == nil && catalog.unusable.contains { $0.number == only && $0.file.isLost }
            guard only != archive.numbers.first || isLost else { throw BackupError.newestStays(number: only) }
        }
        if let (number, file) = catalog.unusable.first(where: { !$0.file.isLost }), number > catalog.newest?.number ?? 0
        {
            throw file
        }
    }

    /// The caller has the lock. It deletes only after it has read the backups that take the place of the others.
    /// `wasKilled` says whether packs after the newest backup seem to be those of a killed run.
    func prune(
        _ archive: BackupArchive, _ saved: ChangeArchive?, _ catalog: inout BackupCatalog, isRuleLost: Bool,
        wasKilled: Bool = false
    ) async throws -> Outcome {
        let retention: Retention = catalog.retention.changed(by: change)
        let strays = StrayFiles(in: archive, catalog)
        var plan: Plan = try await plan(retention, catalog, archive, saved)
        let isDue: Bool = !plan.isEmpty || only == nil && !strays.names.isEmpty
        var hold: Hold? = isDue || !archive.unindexed.isEmpty ? await hold(catalog, in: archive, saved) : nil
        var dropsUnindexed: Bool = cluster == nil ? only == nil : wasKilled && !archive.unindexed.isEmpty
        // A killed run's lock is only a hint, which is not enough during a loss. Another hold may hide that loss.
        if dropsUnindexed, case .open? = await cluster?.losses() { dropsUnindexed = false }
        if cluster != nil, !archive.unindexed.isEmpty, !dropsUnindexed {
            hold = .unindexed
        } else if !isDue {
            hold = nil
        } else if isRuleLost, cluster != nil, only == nil, !plan.replaced.isSubset(of: catalog.unusable.map(\.number)) {
            hold = hold ?? .lostRule
        }

        var reading = PackReading(archive, observer: observer, pacePercent: 100)
        while hold == nil {
            hold = await readAnchors(of: plan, in: archive, catalog, &reading)
            guard !catalog.damaged.isSuperset(of: reading.damaged.keys) else { break }
            catalog.damaged.formUnion(reading.damaged.keys)
            plan = try await self.plan(retention, catalog, archive, saved)
        }
        let all: [Int] = catalog.backups.map(\.number)
        if hold != nil { plan = Plan(staying: plan.staying.merging(all.map { ($0, .held) }) { reason, _ in reason }) }

        var outcome = Outcome(retention: retention, staying: plan.staying, hold: hold)
        outcome.deleted = all.filter { plan.staying[$0] == nil }.reversed()
        var unused = Set<FileName>(catalog.unused(archive.lengths.keys, by: Set(plan.staying.keys)))
        if !dropsUnindexed { unused.subtract(archive.unindexed) }
        // They come last, because a target may limit downloads.
        let staying: [Retention.Backup] = catalog.backups.filter { plan.staying[$0.number] != nil }
        if hold != nil || only != nil {
            unused.subtract(strays.names)
        } else if let obstacle = await strays.obstacle(beside: staying, &reading, isForced: cluster == nil) {
            observer.warn("Packs that no index names stay, because \(obstacle)")
            unused.subtract(strays.names)
            outcome.keepsStrays = true
        }
        catalog.damaged.formUnion(reading.damaged.keys)
        (outcome.readBytes, outcome.hasFoundDamage) = (reading.bytes, !reading.damaged.isEmpty)
        outcome.freedBytes = try await delete(unused, marking: Set(reading.damaged.keys), in: archive)
        await observer.tidy { outcome.freedBytes += try await delete(plan.changes, in: saved) }
        return outcome
    }

    private func plan(
        _ retention: Retention, _ catalog: BackupCatalog, _ archive: BackupArchive, _ saved: ChangeArchive?
    ) async throws -> Plan {
        let all: [Int] = catalog.backups.map(\.number)
        var plan = Plan(staying: choice(retention, catalog))
        plan.replaced = Set(all).subtracting(plan.staying.keys)
        // A weekly or monthly backup keeps its changes only while the newer ones lack something.
        let anchors: [Int] = Retention.anchors(of: catalog.backups.filter { plan.staying[$0.number] != nil })
            .map(\.number)
        let recent: [Int] = plan.staying.filter { $0.value != .weekly && $0.value != .monthly }.map(\.key)
        guard let saved, !saved.lengths.isEmpty, let oldest = (anchors + recent).min() else { return plan }
        plan.changes = saved.names(upTo: try await archive.lastChange(before: oldest))
        if plan.changes.contains(where: { $0.piece != nil }), let before = all.first(where: { $0 < oldest }) {
            plan.replaced.insert(before)
        }
        return plan
    }

    /// Reads the backups that take the place of what goes.
    private func readAnchors(
        of plan: Plan, in archive: BackupArchive, _ catalog: BackupCatalog, _ reading: inout PackReading
    ) async -> Hold? {
        // The way out of a target that is full and refuses downloads.
        let isBlind: Bool = cluster == nil && only != nil
        guard !plan.isEmpty, !isBlind else { return nil }
        do {
            for anchor in try anchors(in: catalog, for: plan) {
                let shared: Set<FileName> = catalog.packs(of: anchor, sharedWith: plan.replaced)
                try await reading.read(archive.index(anchor).packs.filter { !shared.contains($0.name) })
            }
        } catch {
            return .unread("\(error)")
        }
        return only == nil ? nil : reading.damaged.values.first.map { .unread("\($0)") }
    }

    /// Returns their length.
    private func delete(
        _ files: Set<FileName>, marking damaged: Set<FileName>, in archive: BackupArchive
    ) async throws -> Int {
        let bytes: Int = files.reduce(0) { $0 + (archive.lengths[$1] ?? 0) }
        guard !isDryRun else { return bytes }
        do {
            try await target.delete(Array(files))
        } catch {
            await archive.mark(damaged: damaged, observer: observer)
            throw error
        }
        // Only now has a full target room for that.
        await archive.mark(damaged: damaged.subtracting(files), observer: observer)
        return bytes
    }

    /// Returns their length.
    private func delete(_ names: [ChangeName], in saved: ChangeArchive?) async throws -> Int {
        for name in names where !isDryRun {
            try await target.renewLock()
            try await changes?.delete("\(name)")
        }
        return names.reduce(0) { $0 + (saved?.lengths[$1] ?? 0) }
    }

    private func choice(_ retention: Retention, _ catalog: BackupCatalog) -> [Int: Retention.Reason] {
        let ruled: [Int: Retention.Reason] = retention.staying(of: catalog.backups)
        guard let only else { return ruled }
        return Dictionary(catalog.backups.map { ($0.number, ruled[$0.number] ?? .held) }) { $1 }
            .filter { $0.key != only }
    }

    private func hold(_ catalog: BackupCatalog, in archive: BackupArchive, _ saved: ChangeArchive?) async -> Hold? {
        guard let cluster else { return nil }
        do {
            if let newest = catalog.newest, try await !cluster.facts().continues(newest.facts) {
                return .unasked("the node belongs to another cluster than these backups")
            }
            switch await cluster.losses() {
            case .open: return .openLoss
            case .unknown(let reason): return .unknownLosses(reason)
            case .unasked(let reason): return .unasked(reason)
            case .absent: if catalog.newest?.newSetback != nil { return .setback }
            }
            let next: Int = (archive.numbers.first ?? 0) + 1
            if let saved, let verdict = try await search?.verdict(before: next, in: archive, saved) {
                if verdict.needsRun { return .unproven }
                if let failure = verdict.failure { return .unasked(failure) }
            }
        } catch {
            return .unasked("\(error)")
        }
        return Retention.hasJumped(catalog.backups) ? .clockJump : nil
    }

    /// The backups to read.
    private func anchors(in catalog: BackupCatalog, for plan: Plan) throws -> [Int] {
        let staying: [Int: Retention.Reason] = plan.staying
        let dated: [Retention.Backup] = catalog.backups.filter { $0.time != nil }
        let kept: [Retention.Backup] = dated.filter { staying[$0.number] != nil && !$0.isDamaged }
        let oldest: Retention.Backup? = kept.last {
            $0.isWhole && $0.hasNotes && !$0.isWithoutMedia && staying[$0.number] == .recent
        }
        if let oldest, !readsNewest { return [oldest.number] }
        // One that needs another key or release may be whole, and may have files.
        let going: [Retention.Backup] = catalog.backups.filter {
            staying[$0.number] == nil && ($0.time != nil || !$0.isDamaged)
        }
        if kept.isEmpty, !going.isEmpty || !plan.changes.isEmpty { throw allDamaged("all that would stay") }
        let withFiles: [Retention.Backup] = dated.filter { staying[$0.number] != nil && $0.hasFiles }
        let losesFiles: Bool = going.contains { $0.hasFiles || $0.time == nil }
        if losesFiles, !withFiles.isEmpty, withFiles.allSatisfy(\.isDamaged) {
            throw allDamaged("each backup with files that would stay")
        }
        let anchors: Set<Int> = Set(Retention.anchors(of: kept).map(\.number))
        return anchors.isEmpty ? kept.prefix(1).map(\.number) : anchors.sorted(by: >)
    }

    private func allDamaged(_ subject: String) -> BackupError {
        .target(
            "\(target)",
            reason: "\(subject) is damaged. Make a new backup with media, or delete one with prune --force --number N")
    }
}
