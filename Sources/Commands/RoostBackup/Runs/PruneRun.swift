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
            var outcome: Outcome = try await prune(archive, &catalog, readsNewest: true)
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
    func prune(_ archive: BackupArchive, _ catalog: inout BackupCatalog, readsNewest: Bool) async throws -> Outcome {
        let retention: Retention = catalog.retention.changed(by: change)
        let all: [Int] = catalog.backups.map(\.number)
        var outcome = Outcome(retention: retention, staying: choice(retention, catalog))
        let saved: ChangeArchive? = if let changes { try await ChangeArchive(changes, keys: archive.keys) } else { nil }
        let unindexed = Set<FileName>(archive.unindexed)
        // Such files may be of a backup whose index is missing.
        let strays = Set<FileName>(catalog.unused(archive.lengths.keys, by: Set(all)))
        let hasStrays: Bool = only == nil && strays.subtracting(unindexed).contains { $0.role == .original }
        let hasLeftovers: Bool = if let cluster { await archive.hasLeftovers(asking: cluster) } else { only == nil }
        if hasStrays || outcome.staying.count < all.count { outcome.hold = await hold(catalog, in: archive, saved) }
        if cluster != nil, !unindexed.isEmpty, !hasLeftovers { outcome.hold = .unindexed }
        // The way out of a target that is full and refuses downloads.
        let isBlind: Bool = cluster == nil && only != nil
        var reading = PackReading(archive, observer: observer, pacePercent: 100)
        var damaged: Set<FileName> = []
        while outcome.hold == nil, hasStrays || outcome.staying.count < all.count, !isBlind {
            do {
                let kept: Set<Int> = Set(outcome.staying.keys)
                if hasStrays, catalog.backups.allSatisfy(\.isDamaged) { throw allDamaged("all that would stay") }
                for anchor in try anchors(in: catalog, staying: outcome.staying, readsNewest: readsNewest) {
                    let shared: Set<FileName> = hasStrays ? [] : catalog.packs(of: anchor, sharedWithAllBut: kept)
                    try await reading.read(archive.index(anchor).packs.filter { !shared.contains($0.name) })
                }
            } catch {
                outcome.hold = .unread("\(error)")
            }
            guard reading.damaged.count > damaged.count else { break }
            (damaged, outcome.hasFoundDamage) = (Set(reading.damaged.keys), true)
            catalog.damaged.formUnion(damaged)
            outcome.staying = choice(retention, catalog)
            if only != nil, let file = reading.damaged.values.first { outcome.hold = .unread("\(file)") }
        }
        if outcome.hold != nil { outcome.staying.merge(all.map { ($0, .held) }) { reason, _ in reason } }
        outcome.deleted = all.filter { outcome.staying[$0] == nil }.reversed()
        let unused: [FileName] = catalog.unused(archive.lengths.keys, by: Set(outcome.staying.keys)).filter {
            unindexed.contains($0) ? hasLeftovers : !strays.contains($0) || only == nil && outcome.hold == nil
        }
        outcome.freedBytes = unused.reduce(0) { $0 + (archive.lengths[$1] ?? 0) }
        await observer.tidy { outcome.freedBytes += try await pruneChanges(saved, archive, catalog, after: outcome) }
        guard !isDryRun else { return outcome }
        do {
            try await target.delete(unused)
        } catch {
            await archive.mark(damaged: damaged, observer: observer)
            throw error
        }
        // Only now has a full target room for that.
        await archive.mark(damaged: damaged.subtracting(unused), observer: observer)
        return outcome
    }

    /// Deletes the changes that only weekly, monthly or deleted backups need. Returns their length.
    private func pruneChanges(
        _ saved: ChangeArchive?, _ archive: BackupArchive, _ catalog: BackupCatalog, after outcome: Outcome
    ) async throws -> Int {
        guard let changes, let saved, !saved.lengths.isEmpty, let first = outcome.staying.keys.min(),
            var oldest = outcome.staying.filter({ $0.value != .weekly && $0.value != .monthly }).keys.min()
        else { return 0 }
        // They may be the last copy of what the cluster has lost, also if no backup is due for deletion.
        if outcome.hold != nil { oldest = first }
        if oldest > first, outcome.deleted.isEmpty, await hold(catalog, in: archive, saved) != nil { oldest = first }
        let unused: [ChangeName] = saved.names(upTo: try await archive.lastChange(before: oldest))
        for name in unused where !isDryRun {
            try await changes.delete("\(name)")
            try await target.renewLock()
        }
        return unused.reduce(0) { $0 + (saved.lengths[$1] ?? 0) }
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

    /// The backups to read. A nightly run prefers the oldest recent one, which differs least from those that go.
    private func anchors(
        in catalog: BackupCatalog, staying: [Int: Retention.Reason], readsNewest: Bool
    ) throws -> [Int] {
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
        if kept.isEmpty, !going.isEmpty { throw allDamaged("all that would stay") }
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
