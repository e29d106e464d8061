/// The files that no index names, apart from those after the newest backup. An interrupted deletion leaves them, and so
/// does a backup whose index is missing.
struct StrayFiles {
    let names: [FileName]
    private let archive: BackupArchive

    init(in archive: BackupArchive, _ catalog: BackupCatalog) {
        self.archive = archive
        names = catalog.unused(archive.lengths.keys, by: Set(catalog.backups.map(\.number)))
            .filter { $0.number <= archive.numbers.first ?? 0 }
    }

    /// Reads the one among `staying` that takes their place. Returns why they must stay, as the end of a sentence.
    /// With `isForced`, only damage keeps them.
    func obstacle(beside staying: [Retention.Backup], _ reading: inout PackReading, isForced: Bool) async -> String? {
        let numbers: [Int] = names.filter { $0.role == .original }.map(\.number)
        guard let first = numbers.min(), let last = numbers.max() else { return nil }
        let later: [Retention.Backup] = staying.filter { $0.number >= last && $0.time != nil && !$0.isDamaged }
        guard !later.isEmpty else { return "each later backup is damaged. Make a new one." }
        let advice: String = "roost backup prune --force deletes them."
        guard let heir = later.first(where: { $0.isWhole && !$0.isWithoutMedia }) ?? (isForced ? later.first : nil)
        else { return "each later backup lacks data or media. \(advice)" }
        let known: Int = reading.damaged.count
        do {
            // A run builds only on the backup before it. So their backup has needed the older packs too.
            try await reading.read(archive.index(heir.number).packs.filter { $0.number >= first })
        } catch {
            if !isForced { return "backup \(heir.number) cannot be read. \(advice) \(error)" }
        }
        return reading.damaged.count > known ? "backup \(heir.number) is damaged. Make a new one." : nil
    }
}
