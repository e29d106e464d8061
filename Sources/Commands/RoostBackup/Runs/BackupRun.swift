import RoostCore

/// Adds a backup to a target, and deletes the oldest. The index is written last, so a failure changes no backup.
public struct BackupRun: Sendable {
    /// The backups that a new target keeps.
    public static let keptDefault = 7

    /// The active key encrypts. The others only open earlier backups.
    public var keys: Keyring?
    /// How many backups stay; `nil` for as many as the last run has kept.
    public var keep: Int?
    /// Whether to build on no earlier backup.
    public var isFull = false
    /// The share of the time in which the run works, from 1 to 100.
    public var pacePercent = 100

    let target: any BackupTarget
    let accounts: any BackupAccounts
    let files: (any BackupFiles)?
    let observer: any BackupObserver

    /// Prepares a run. Without `files`, the backup has no media.
    public init(
        to target: any BackupTarget, accounts: any BackupAccounts, files: (any BackupFiles)?,
        observer: any BackupObserver
    ) {
        self.target = target
        self.accounts = accounts
        self.files = files
        self.observer = observer
    }

    /// Makes the backup.
    public func run(_ facts: ClusterFacts, now: WallTime) async throws -> BackupIndex {
        guard !facts.isNewer else { throw BackupError.newerCluster }
        try await target.lock()
        do {
            let archive = try await BackupArchive(target, keys: keys)
            let last: BackupIndex? = try await last(in: archive, of: facts)
            let index = BackupIndex(
                number: (archive.numbers.first ?? 0) + 1, time: now, facts: facts,
                keep: max(1, keep ?? last?.keep ?? BackupRun.keptDefault), key: keys?.active)
            // A run that was killed has left packs, whose space this one may need.
            try await prune(keeping: .max)
            return try await add(index, after: last, in: archive)
        } catch {
            await tidy { try await target.unlock() }
            throw error
        }
    }

    private func add(_ new: BackupIndex, after last: BackupIndex?, in archive: BackupArchive) async throws
        -> BackupIndex
    {
        var base: [Pack] = []
        // Versions mean nothing in another cluster, even in one that was restored from this backup.
        if let last, !isFull, last.key == new.key, last.facts.cluster == new.facts.cluster,
            last.facts.slots == new.facts.slots
        {
            base = PackUpkeep.reusable(last.packs, now: new.time)
        }
        do {
            var writer = BackupWriter(new, run: self, archive: archive)
            let index: BackupIndex = try await writer.write(on: base)
            await tidy { try await prune(keeping: index.keep) }
            await tidy { try await target.unlock() }
            return index
        } catch {
            await tidy { try await prune(keeping: .max) }
            throw error
        }
    }

    /// The newest backup that can be read. Throws if this run does not belong into the target.
    private func last(in archive: BackupArchive, of facts: ClusterFacts) async throws -> BackupIndex? {
        for number in archive.numbers {
            do {
                let index: BackupIndex = try await archive.index(number)
                guard facts.continues(index.facts) else {
                    throw BackupError.otherCluster(target: "\(target)", cluster: index.facts.cluster)
                }
                if index.key == nil, keys != nil {
                    observer.warn("The earlier backups stay unencrypted until newer ones have replaced them.")
                }
                return index
            } catch let file as UnusableFile where file.isLost {
                observer.warn("\(file) The new backup does not need it.")
            }
        }
        return nil
    }

    /// Deletes the oldest indexes, and then the packs that no index names.
    private func prune(keeping count: Int) async throws {
        let archive = try await BackupArchive(target, keys: keys)
        for number in archive.numbers.dropFirst(count).reversed() {
            try await target.delete("\(FileName(number: number))")
        }
        var unused = Set<FileName>(archive.lengths.keys.filter { $0.pack != nil })
        for number in archive.numbers.prefix(count) where !unused.isEmpty {
            if let index = try await archive.indexIfUsable(number) {
                unused.subtract(index.packs.map(\.name))
            } else {
                // Somebody may have its key or a good copy, and it may name any pack up to its own.
                unused = unused.filter { $0.number > number }
            }
        }
        for name in unused { try await target.delete("\(name)") }
    }

    /// A failure here must not hide the outcome of the run.
    private func tidy(_ work: () async throws -> Void) async {
        do {
            try await work()
        } catch {
            observer.warn("Files that are no longer needed stay until the next backup: \(error)")
        }
    }
}
