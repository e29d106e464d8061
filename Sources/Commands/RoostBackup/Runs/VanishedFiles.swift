/// Finds the files of the last backup with media that its cluster no longer lists, not even as deleted. A node that has
/// lost a file together with both of its records cannot notice that.
struct VanishedFiles {
    private typealias Saved = (entry: PackEntry, pack: Pack)

    /// Most have just expired, and it takes a download to see that. Those in the newest packs come first.
    private static let filesMax: Int = 1000

    private let last: BackupIndex
    private let archive: BackupArchive
    private let base: [Pack]
    /// The packs whose tables the writer does not read.
    private let others: [Pack]
    private var sweep: SlotSweep
    private var unlisted: [Saved] = []

    /// `nil` if there is nothing to compare. A restored cluster may lack files of the former one by choice.
    init?(before new: BackupIndex, on base: [Pack], in archive: BackupArchive, _ catalog: BackupCatalog) async throws {
        guard let number = catalog.backups.first(where: { $0.time != nil && !$0.isWithoutMedia })?.number else {
            return nil
        }
        let isNewest: Bool = number == catalog.newest?.number
        guard let last = isNewest ? catalog.newest : try await archive.indexIfUsable(number),
            last.facts.cluster == new.facts.cluster, last.facts.slots == new.facts.slots, last.counts.files > 0
        else { return nil }
        let shared: Set<FileName> = isNewest ? Set(base.map(\.name)) : []
        let others: [Pack] = last.packs.filter { !shared.contains($0.name) }
        (self.last, self.archive, self.base, self.others) = (last, archive, base, others)
        sweep = SlotSweep(others)
    }

    /// Call it for every slot, in rising order. `known` has the slot's entries in the base.
    mutating func compare(_ slot: Int, known: SlotSweep.Entries, listed: [String: UInt64]) async throws {
        let rest: SlotSweep.Entries = try await sweep.entries(of: slot) { [archive, last] pack in
            do {
                return try await archive.table(of: pack, key: last.key)
            } catch is UnusableFile {
                return []
            }
        }
        for (entries, packs) in [(known, base), (rest, others)] {
            for (entry, pack) in entries.values where entry.key.kind != .account && listed[entry.key.name] == nil {
                // A restore can rebuild a lost record from the pieces, so the first one stands in for it.
                let record = PackEntry.Key(kind: .file, name: entry.key.name)
                if entry.key == record || entry.key.piece == 0 && known[record] == nil && rest[record] == nil {
                    unlisted.append((entry, packs[pack]))
                }
            }
        }
        if unlisted.count > 2 * Self.filesMax { unlisted = newest }
    }

    private var newest: [Saved] { Array(unlisted.sorted { $0.pack.number > $1.pack.number }.prefix(Self.filesMax)) }

    /// Opens the loss. It must come before the new backup exists, because the next run compares with that.
    func record(for run: BackupRun) async throws {
        guard let files = run.files, let cluster = run.search?.cluster else { return }
        var vanished: [BackupFile] = []
        var isDoubtful: Bool = false
        // A list can miss a file that moves between two nodes.
        for (entry, pack) in newest where try await files.file(entry.key.name) == nil {
            try await run.target.renewLock()
            guard entry.key.kind == .file else {
                isDoubtful = true
                continue
            }
            do {
                let record: [UInt8] = try await archive.content(of: entry, in: pack, key: last.key)
                vanished.append(BackupFile(name: entry.key.name, record: record, length: entry.fileBytes))
            } catch is UnusableFile {
                isDoubtful = true
            } catch {
                run.observer.warn("The run cannot tell whether the file \(entry.key.name) has expired: \(error)")
                break
            }
        }
        if isDoubtful {
            try await cluster.recordOlderCopy(isCertain: false)
            run.observer.remark(
                "Backup \(last.number) is damaged, and has files that the cluster lacks: see roost losses.")
        }
        guard try await cluster.recordVanished(vanished, savedAt: last.time) > 0 else { return }
        run.observer.remark("The cluster has lost files that backup \(last.number) has: see roost losses.")
    }
}
