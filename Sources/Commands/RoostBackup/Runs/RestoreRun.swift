import RoostCore
import RoostNode

/// Fills an empty cluster from a backup. It keeps no state: after an interruption it writes everything again.
public struct RestoreRun: Sendable {
    /// The restore has stopped after it had begun to write.
    public struct Interrupted: Error, CustomStringConvertible {
        let cause: any Error
        let number: Int

        /// What happened, and what to do.
        public var description: String {
            """
            \(cause)
            The restore is not complete, and the cluster serves no client until it is. \
            Run the command again, with --number \(number).
            """
        }
    }

    /// What a restore has written, and what not.
    public struct Outcome: Sendable {
        /// What the backup had whole.
        public let counts: BackupCounts
        /// What was damaged in the backup, or has never been in it.
        public let gaps: BackupGaps
        /// The files among the gaps that lack only their record, and are restored with a new one.
        public let rebuiltFiles: Set<String>
        /// Whether the cluster's record of losses has the gaps, or a doubt in place of a loss of the former cluster.
        public let isRecorded: Bool
    }

    /// Writes that run side by side, so that they share the syncs of the nodes.
    private struct Writes {
        private static let countMax = 8

        let observer: any BackupObserver
        let total: Int
        var running = 0
        var done = 0

        mutating func start(
            in group: inout ThrowingTaskGroup<Int, any Error>, bytes: Int,
            _ write: @escaping @Sendable () async throws -> Void
        ) async throws {
            if running == Writes.countMax { done += try await group.next() ?? 0 } else { running += 1 }
            observer.show(BackupProgress(stage: .restoring, done: min(done, total), total: total, bytes: done))
            group.addTask {
                try await write()
                return bytes
            }
        }

        mutating func finish(_ group: inout ThrowingTaskGroup<Int, any Error>) async throws {
            while let bytes = try await group.next() { done += bytes }
            running = 0
        }
    }

    private static let batchAccounts = 64
    private static let batchBytes = 512 << 10

    /// Whether to restore what is whole of a damaged backup.
    public var isPartial: Bool = false
    /// The changes after the backup.
    public var replay: ChangeReplay?
    /// The users from the backups of other regions.
    public var movers: Movers?
    /// Whether another backup may have data that this one lacks without saying so. The cluster then gets a loss.
    public var leavesDataBehind: Bool = false
    /// What the target has of the former cluster, and where to store that.
    public var stamp: (former: FormerCluster, cluster: any FollowedCluster)?

    private var archive: BackupArchive
    private let cluster: any BackupCluster
    private let accounts: any BackupAccounts
    private let files: any BackupFiles
    private let observer: any BackupObserver

    /// Prepares a restore.
    public init(
        from archive: BackupArchive, cluster: any BackupCluster, accounts: any BackupAccounts, files: any BackupFiles,
        observer: any BackupObserver
    ) {
        self.archive = archive
        self.cluster = cluster
        self.accounts = accounts
        self.files = files
        self.observer = observer
    }

    /// Checks the cluster and the whole backup, and only then writes.
    public func run(_ index: BackupIndex) async throws -> Outcome {
        let facts: ClusterFacts = try await facts(of: index)
        try await cluster.checkRestore(of: facts, backupAt: time(of: index))
        if let flaw = index.flaw {
            let effect: String =
                index.notes == nil
                ? "It said whether the backup lacks anything: if so, lost names are free."
                : "The restore does not need it."
            observer.warn("\(flaw) \(effect)")
        }
        var check = BackupCheck(archive, accounts: type(of: accounts), files: type(of: files), observer: observer)
        let faults: [UnusableFile] = try await check.faults(of: index, stopsAtFirst: !isPartial)
        if let fault = faults.first(where: { !isPartial || !$0.isLost || check.damaged.isEmpty }) { throw fault }
        for fault in faults { observer.warn("\(fault) The restore takes what is whole of it.") }
        var lenient: RestoreRun = self
        lenient.archive.isLenient = !faults.isEmpty
        let salvage = try await Salvage(index, damaged: check.damaged, in: lenient.archive, files: type(of: files))
        var gaps: BackupGaps = salvage.gaps
        for known in [index.notes?.lacks, index.notes?.lost] { gaps.add(known ?? BackupGaps()) }
        if replay?.fault != nil { gaps.hasUnknown = true }
        gaps.files.subtract(
            try await lenient.wholeFiles(among: gaps.files.subtracting(salvage.gaps.files), in: salvage.index))
        return try await lenient.write(salvage, damaged: check.damaged, lacking: gaps, facts: facts)
    }

    /// The nodes resume a restore only with the same time. Other changes need an empty cluster, because no value ever
    /// gives way to an older one. So the last piece moves the time back, by less than a second.
    private func time(of index: BackupIndex) -> WallTime {
        let time: WallTime = min(index.time, movers?.oldestAt ?? .highest)
        guard let last = replay?.last else { return time }
        return time - .milliseconds(UInt64(1 + (last.series * 499 + last.piece) % 997))
    }

    /// A file that the cluster has lost may have been saved before.
    private func wholeFiles(among names: Set<String>, in index: BackupIndex) async throws -> Set<String> {
        var whole: Set<String> = []
        for pack in index.packs where !names.isEmpty {
            for entry in try await archive.table(of: pack, key: index.key)
            where entry.key.kind == .file && pack.isCurrent(entry) && names.contains(entry.key.name) {
                whole.insert(entry.key.name)
            }
        }
        return whole
    }

    /// Whether this backup or a later one has met an open loss that the restore is not known to mend.
    private func inheritsLoss(_ index: BackupIndex) async throws -> Bool {
        var files: Set<String> = []
        for number in archive.numbers where number >= index.number {
            guard let notes = try await archive.indexIfUsable(number)?.notes, let lost = notes.lost else { continue }
            guard notes.hasLostOnlyFiles else { return true }
            files.formUnion(lost.files)
        }
        return try await wholeFiles(among: files, in: index) != files
    }

    private func write(
        _ salvage: Salvage, damaged: Set<FileName>, lacking gaps: BackupGaps, facts: ClusterFacts
    ) async throws -> Outcome {
        let index: BackupIndex = salvage.index
        let hasLoss: Bool = gaps.isEmpty && !leavesDataBehind ? try await inheritsLoss(index) : true
        try await cluster.beginRestore(of: facts, backupAt: time(of: index))
        let moved: [String: [UInt8]] = movers?.found.mapValues(\.bytes) ?? [:]
        var update = AccountUpdate(changes: replay?.changes ?? RegisterChanges(), movers: moved, counts: index.counts)
        do {
            try await withThrowingTaskGroup(of: Int.self) { group in
                var writes = Writes(observer: observer, total: index.packs.reduce(0) { $0 + $1.currentBytes })
                try await restoreAccounts(of: index, damaged: damaged, &update, &writes, &group)
                // Single registers of an account that the backup lacks would make a broken one.
                if !salvage.gaps.hasUnknown {
                    let lacking: Set<String> = salvage.gaps.accounts.union(index.notes?.lacks.accounts ?? [])
                    try await restore(update.newAccounts(except: lacking), &writes, &group)
                }
                // Nodes keep an old picture only if an account shows it.
                try await writes.finish(&group)
                try await restoreFiles(of: index, rebuilt: salvage.rebuilt, &writes, &group)
                try await writes.finish(&group)
            }
            // Before the cluster opens, so that no stranger gets a lost name.
            let isRecorded: Bool = hasLoss ? try await cluster.recordLoss(of: gaps) : false
            if let stamp { await stamp.cluster.stamp(stamp.former) }
            try await cluster.finishRestore()
            let rebuilt = Set<String>(salvage.rebuilt.values.joined().map(\.name))
            return Outcome(counts: update.counts, gaps: gaps, rebuiltFiles: rebuilt, isRecorded: isRecorded)
        } catch {
            throw Interrupted(cause: error, number: index.number)
        }
    }

    /// Clients may have seen the generation of a later backup, and must notice this restore all the same.
    private func facts(of index: BackupIndex) async throws -> ClusterFacts {
        var facts: ClusterFacts = index.facts
        for number in archive.numbers where number > index.number {
            guard let later = try await archive.indexIfUsable(number) else { continue }
            facts.generation = max(facts.generation, later.facts.generation)
            break
        }
        return facts
    }

    private func restoreAccounts(
        of index: BackupIndex, damaged: Set<FileName>, _ update: inout AccountUpdate, _ writes: inout Writes,
        _ group: inout ThrowingTaskGroup<Int, any Error>
    ) async throws {
        for pack in index.packs {
            let saved: [(entry: PackEntry, bytes: [UInt8])] = try await archive.accounts(
                in: pack, key: index.key, isDamaged: damaged.contains(pack.name)
            ) { _ in true }
            try await restore(saved.map { try update.apply(to: $0.bytes, of: $0.entry) }, &writes, &group)
        }
    }

    private func restore(
        _ contents: [[UInt8]], _ writes: inout Writes, _ group: inout ThrowingTaskGroup<Int, any Error>
    ) async throws {
        for batch in RestoreRun.batches(of: contents) {
            try await writes.start(in: &group, bytes: batch.reduce(0) { $0 + $1.count }) {
                try await accounts.restore(batch)
            }
        }
    }

    private func restoreFiles(
        of index: BackupIndex, rebuilt: [Int: [BackupFile]], _ writes: inout Writes,
        _ group: inout ThrowingTaskGroup<Int, any Error>
    ) async throws {
        var sweep = SlotSweep(index.packs)
        for slot in 0..<index.facts.slots {
            let entries = try await sweep.entries(of: slot) { try await archive.table(of: $0, key: index.key) }
            let read: @Sendable (PackEntry.Key) async throws -> [UInt8] = { key in
                guard let (entry, pack) = entries[key] else { throw archive.unusable(index.name, .damaged) }
                return try await archive.content(of: entry, in: index.packs[pack], key: index.key)
            }
            let restore: @Sendable (BackupFile) async throws -> Void = { file in
                try await files.restore(file) {
                    try await read(PackEntry.Key(kind: .piece, name: file.name, piece: $0))
                }
            }
            for file in rebuilt[slot] ?? [] {
                try await writes.start(in: &group, bytes: file.length) { try await restore(file) }
            }
            for (entry, _) in entries.values where entry.key.kind == .file {
                // The salvage has listed such a file.
                guard entry.pieces.allSatisfy({ entries[$0] != nil }) else { continue }
                try await writes.start(in: &group, bytes: entry.fileBytes) {
                    let record: [UInt8] = try await read(entry.key)
                    try await restore(BackupFile(name: entry.key.name, record: record, length: entry.fileBytes))
                }
            }
        }
    }

    private static func batches(of accounts: [[UInt8]]) -> [[[UInt8]]] {
        var batches: [[[UInt8]]] = []
        var room = 0
        for account in accounts {
            if account.count >= room || batches.last?.count == batchAccounts {
                batches.append([])
                room = batchBytes
            }
            batches[batches.count - 1].append(account)
            room -= account.count
        }
        return batches
    }
}
