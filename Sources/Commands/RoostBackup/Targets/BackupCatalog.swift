import RoostCore

/// What the indexes of a target say, each read once, and which packs are known to be lost.
public struct BackupCatalog: Sendable {
    private struct Entry {
        var backup: Retention.Backup
        /// `nil` if the index cannot be read.
        var packs: [FileName]?
    }

    /// The indexes that cannot be read, the newest first.
    public private(set) var unusable: [(number: Int, file: UnusableFile)] = []
    /// The newest index that can be read.
    public private(set) var newest: BackupIndex?
    /// As the last run has stored it.
    private(set) var retention = Retention()
    /// The packs that a reading has found damaged.
    var damaged: Set<FileName> = []
    /// The backups whose index or spare must be written again.
    private(set) var halved: [Int] = []
    private var entries: [Entry] = []

    /// Reads all indexes, and shows each to `visit`, the newest first.
    public init(_ archive: BackupArchive, visit: (BackupIndex) -> Void = { _ in }) async throws {
        var notes: BackupNotes?
        for number in archive.numbers {
            do {
                let index: BackupIndex = try await archive.index(number)
                visit(index)
                (newest, notes) = (newest ?? index, notes ?? index.notes)
                if index.spareBytes == 0 || index.flaw != nil { halved.append(number) }
                entries.append(Self.entry(of: index))
                entries[entries.count - 1].backup.isDamaged = !archive.absences(in: index).isEmpty
            } catch let file as UnusableFile {
                unusable.append((number, file))
                entries.append(Entry(backup: Retention.Backup(number: number, time: nil)))
                entries[entries.count - 1].backup.isDamaged = file.isLost
            }
        }
        if let newest {
            retention = Retention(last: newest.keep, weekly: notes?.weekly ?? 0, monthly: notes?.monthly ?? 0)
        }
        damaged = Set(archive.lengths.keys.filter { $0.role == .damaged }.map(\.original))
    }

    /// The newest first.
    public var backups: [Retention.Backup] {
        entries.map { entry in
            var backup: Retention.Backup = entry.backup
            if entry.packs?.contains(where: damaged.contains) == true { backup.isDamaged = true }
            return backup
        }
    }

    /// Takes a backup that was just written.
    mutating func add(_ index: BackupIndex) {
        entries.insert(Self.entry(of: index), at: 0)
        newest = index
    }

    /// The packs of a backup that each of the others needs too. Damage in them is the same for all. Without others,
    /// these are the packs that it has not written itself.
    func packs(of number: Int, sharedWith others: Set<Int>) -> Set<FileName> {
        let own = Set<FileName>(entries.first { $0.backup.number == number }?.packs ?? [])
        guard !others.isEmpty else { return own.filter { $0.number < number } }
        return entries.filter { others.contains($0.backup.number) }.reduce(own) { $0.intersection($1.packs ?? []) }
    }

    /// Those of these files that none of these backups needs.
    func unused(_ files: some Sequence<FileName>, by numbers: Set<Int>) -> [FileName] {
        let kept: [Entry] = entries.filter { numbers.contains($0.backup.number) }
        let named = Set<FileName>(kept.lazy.flatMap { $0.packs ?? [] })
        // Somebody may have the key of an index or a good copy, and it may name any pack up to its own.
        let unread: Int = kept.first { $0.packs == nil }?.backup.number ?? -1
        return files.filter { file in
            file.pack == nil ? !numbers.contains(file.number) : file.number > unread && !named.contains(file.original)
        }
    }

    /// Whether the newest index is lost, and with it the numbers that the operator has set last.
    func lacksRule(after loss: TargetLoss?, given change: Retention.Change) -> Bool {
        guard [change.last, change.weekly, change.monthly].contains(nil) else { return false }
        return loss == .backup || unusable.contains { $0.number > newest?.number ?? 0 }
    }

    private static func entry(of index: BackupIndex) -> Entry {
        var backup = Retention.Backup(number: index.number, time: index.time)
        backup.lacksData = index.notes?.lacksData == true
        if let lacks = index.notes?.lacks { backup.unsaved = lacks.accounts.union(lacks.files) }
        (backup.hasNotes, backup.hasFiles) = (index.notes != nil, index.counts.files > 0)
        backup.isWithoutMedia = index.isWithoutMedia
        if let previous = index.notes?.previous, previous != 0 { backup.previous = previous }
        return Entry(backup: backup, packs: index.packs.map(\.name))
    }
}
