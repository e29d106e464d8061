import RoostCore

/// Adds a backup to a target, reads older files again, and deletes the oldest. A failure changes no earlier backup.
public struct BackupRun: Sendable {
    /// What a run has done.
    public struct Outcome: Sendable {
        /// The new backup.
        public let index: BackupIndex
        /// Whether it needs a pack that this run has found damaged.
        public let isDamaged: Bool
        /// How much of its older packs was read again.
        public let recheckedBytes: Int
        /// `nil` if the deletion has failed.
        public let pruned: PruneRun.Outcome?
    }

    /// The active key encrypts. The others only open earlier backups.
    public var keys: Keyring?
    /// Changes the stored rule for this run and all later ones.
    public var change = Retention.Change()
    /// Whether to build on no earlier backup.
    public var isFull = false
    /// The share of the time in which the run works, from 1 to 100.
    public var pacePercent = 100
    /// How much of the older packs to read again; `nil` for enough to read all within a month.
    public var recheckBytes: Int?
    /// The changes in the same place.
    public var changes: (any BackupTarget)?
    /// Compares the cluster with the backups and those changes.
    public var search: SetbackSearch?

    let target: any BackupTarget
    let cluster: any BackupCluster
    let accounts: any BackupAccounts
    let files: (any BackupFiles)?
    let observer: any BackupObserver

    /// Prepares a run. Without `files`, the backup has no media.
    public init(
        to target: any BackupTarget, cluster: any BackupCluster, accounts: any BackupAccounts,
        files: (any BackupFiles)?, observer: any BackupObserver
    ) {
        self.target = target
        self.cluster = cluster
        self.accounts = accounts
        self.files = files
        self.observer = observer
    }

    /// Makes the backup.
    public func run(now: WallTime) async throws -> Outcome {
        let facts: ClusterFacts = try await cluster.facts()
        guard !facts.isNewer else { throw BackupError.newerCluster }
        do {
            try await target.lock()
            let outcome: Outcome = try await runLocked(facts, now: now)
            await observer.tidy { try await target.unlock() }
            return outcome
        } catch {
            await observer.tidy { try await target.unlock() }
            throw error
        }
    }

    private func runLocked(_ facts: ClusterFacts, now: WallTime) async throws -> Outcome {
        var archive = try await BackupArchive(target, keys: keys)
        var catalog = try await BackupCatalog(archive)
        try checkPlace(of: facts, in: catalog)
        let loss: TargetLoss? = await TargetLoss.find(
            in: archive, catalog, changes: changes, keys: keys, asking: search?.cluster, observer: observer)
        if let last = archive.unindexed.map(\.number).max() {
            try await settle(last, in: archive, wasSaved: loss == .backup)
            archive = try await BackupArchive(target, keys: keys)
            catalog = try await BackupCatalog(archive)
        }
        let retention: Retention = catalog.retention.changed(by: change)
        let number: Int = (archive.numbers.first ?? 0) + 1
        // Before the accounts are read, because later changes can hide a setback. A new one can rewind the cluster.
        let saved: ChangeArchive? = if let changes { try await ChangeArchive(changes, keys: keys) } else { nil }
        var setback: Setback?
        if let saved, let verdict = try await search?.record(before: number, in: archive, saved) {
            setback = verdict.setback
            if let doubt = verdict.doubt {
                observer.remark("This run cannot tell whether the cluster has lost changes: see roost losses. \(doubt)")
            }
        }
        let present: ClusterFacts = setback?.after == number ? try await cluster.facts() : facts
        var new = BackupIndex(number: number, time: now, facts: present, keep: retention.last, key: keys?.active)
        new.notes = BackupNotes(
            isWithoutMedia: files == nil, weekly: retention.weekly, monthly: retention.monthly,
            previous: catalog.newest?.time ?? 0)
        new.notes?.setback = setback
        new.notes?.lastChange = try await saved?.end()
        let (index, recheckedBytes): (BackupIndex, Int) = try await save(new, in: archive, &catalog)
        if index.notes?.isStamped == true, let previous = catalog.newest?.time,
            await search?.cluster.stamp(number, at: now, after: previous) == false
        {
            observer.remark("The cluster could not note this backup, so no run will notice if the target loses it.")
        }
        var pruning = PruneRun(target, asking: cluster, observer: observer)
        let isRuleLost: Bool = catalog.lacksRule(after: loss, given: change)
        if isRuleLost {
            observer.warn(
                "The target now uses --keep \(retention.last) --keep-weekly \(retention.weekly) --keep-monthly "
                    + "\(retention.monthly). If the lost backup had higher numbers, give them to the next run.")
        }
        catalog.add(index)
        (pruning.change, pruning.changes, pruning.readsNewest) = (change, changes, false)
        // The search before the stamp has recorded all that it found.
        pruning.search = index.notes?.isStamped == true ? nil : search
        var pruned: PruneRun.Outcome?
        await observer.tidy {
            pruned = try await pruning.prune(BackupArchive(target, keys: keys), saved, &catalog, isRuleLost: isRuleLost)
        }
        if files == nil, let last = catalog.backups.first(where: \.hasFiles), last.isDamaged,
            pruned.map({ $0.staying[last.number] != nil }) ?? true
        {
            observer.warn(
                "Backup \(last.number) is the last one with files, and is damaged. Make one with media. If you need no "
                    + "files, delete it with roost backup prune --number \(last.number).")
        }
        await mend(catalog.halved.filter { pruned?.staying[$0] != nil }, in: archive)
        return Outcome(
            index: index, isDamaged: index.packs.contains { catalog.damaged.contains($0.name) },
            recheckedBytes: recheckedBytes, pruned: pruned)
    }

    /// Deletes the packs of a killed run, whose space this one may need. Other packs without an index become a damaged
    /// backup: that keeps its number, and stays during a loss.
    private func settle(_ number: Int, in archive: BackupArchive, wasSaved: Bool) async throws {
        var wasKilled: Bool = await target.followsKilledRun && !wasSaved
        // The lock is only a hint, which is not enough during a loss.
        if wasKilled, case .open = await cluster.losses() { wasKilled = false }
        if wasKilled {
            try await target.delete(archive.unindexed)
        } else {
            try await target.write("\(FileName(number: number))", Array("This index was missing.\n".utf8))
            observer.warn("The index of backup \(number) is missing. The new backup does not need it.")
        }
    }

    /// Throws if this run does not belong into the target.
    private func checkPlace(of facts: ClusterFacts, in catalog: BackupCatalog) throws {
        for (number, file) in catalog.unusable {
            if file.isLost {
                observer.warn("\(file) The new backup does not need it.")
            } else if number > catalog.newest?.number ?? 0 {
                throw file
            }
        }
        guard let last = catalog.newest else { return }
        guard facts.continues(last.facts) else {
            throw BackupError.otherCluster(target: "\(target)", cluster: last.facts.cluster)
        }
        if last.key == nil, keys != nil {
            observer.remark("The earlier backups stay unencrypted until newer ones have replaced them.")
        }
    }

    private func base(for new: BackupIndex, after catalog: BackupCatalog) -> [Pack] {
        // Versions mean nothing in another cluster, even in one that was restored from this backup.
        guard let last = catalog.newest, !isFull, last.key == new.key, last.facts.cluster == new.facts.cluster,
            last.facts.slots == new.facts.slots
        else { return [] }
        return PackUpkeep.reusable(last.packs, now: new.time).filter { !catalog.damaged.contains($0.name) }
    }

    /// Saves first, because a target may limit downloads. After damage it saves once more, without the damaged packs.
    private func save(
        _ new: BackupIndex, in archive: BackupArchive, _ catalog: inout BackupCatalog
    ) async throws -> (index: BackupIndex, recheckedBytes: Int) {
        var base: [Pack] = self.base(for: new, after: catalog)
        let count: Int = PackUpkeep.rechecked(of: base, bytes: recheckBytes)
        for place in 0..<count { base[place].checkedAt = new.time }
        var writer = BackupWriter(new, run: self, archive: archive)
        let index: BackupIndex
        do {
            index = try await writer.write(on: base)
        } catch {
            await observer.tidy {
                let left: BackupArchive = try await BackupArchive(target, keys: keys)
                try await target.delete(left.lengths.keys.filter { $0.number == new.number })
            }
            throw error
        }
        let used = Set<FileName>(index.packs.map(\.name))
        let reading: PackReading = await recheck(base.prefix(count).filter { used.contains($0.name) }, in: archive)
        catalog.damaged.formUnion(writer.damaged.union(reading.damaged.keys))
        await archive.mark(damaged: catalog.damaged, observer: observer)
        guard !reading.damaged.isEmpty else { return (index, reading.bytes) }
        var again: BackupIndex = new
        again.notes?.setback = index.notes?.setback
        let whole: [Pack] = index.packs.filter { reading.damaged[$0.name] == nil }
        return (try await saveAgain(again, on: whole), reading.bytes)
    }

    private func recheck(_ packs: [Pack], in archive: BackupArchive) async -> PackReading {
        var reading = PackReading(archive, observer: observer, pacePercent: pacePercent)
        do {
            try await reading.read(packs) { try await archive.mendSpare(of: $0, file: $1, observer: observer) }
        } catch {
            observer.warn(
                "The check of older files stopped early. If the target limits downloads, lower --recheck. \(error)")
        }
        return reading
    }

    /// After a failure the first save stays. Only the target knows which of the two it has then.
    private func saveAgain(_ new: BackupIndex, on packs: [Pack]) async throws -> BackupIndex {
        do {
            var writer = BackupWriter(new, run: self, archive: try await BackupArchive(target, keys: keys))
            return try await writer.write(on: packs)
        } catch {
            try await target.renewLock()
            observer.warn("The run could not replace the damaged data. The next one tries again. \(error)")
            return try await BackupArchive(target, keys: keys).index(new.number)
        }
    }

    private func mend(_ numbers: [Int], in archive: BackupArchive) async {
        do {
            for number in numbers { try await archive.mendIndex(number, observer: observer) }
        } catch {
            observer.warn("The index of an earlier backup has no whole spare: \(error)")
        }
    }
}
