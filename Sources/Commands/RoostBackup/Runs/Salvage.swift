import RoostCore

/// What is whole of a backup with damaged packs. Each entry has a checksum of its own.
struct Salvage {
    /// The backup with only the entries that can be restored.
    private(set) var index: BackupIndex
    /// The others.
    private(set) var gaps = BackupGaps()
    /// The current entries of packs without a table.
    private var unnamed: Int = 0
    private var brokenPieces: Set<PackEntry.Key> = []

    /// Reads the entries of the damaged packs one by one, from an archive that ``BackupArchive/isLenient``.
    init(_ backup: BackupIndex, damaged: Set<FileName>, in archive: BackupArchive) async throws {
        index = backup
        guard !damaged.isEmpty else { return }
        index.packs = []
        for pack in backup.packs {
            if let left = damaged.contains(pack.name) ? try await remains(of: pack, in: archive) : pack {
                index.packs.append(left)
            }
        }
        try await count(in: archive)
        // Unless all of them were pieces of known files, they may have been anything.
        gaps.hasUnknown = unnamed > 0
    }

    private mutating func remains(of pack: Pack, in archive: BackupArchive) async throws -> Pack? {
        let table: [PackEntry]
        do {
            table = try await archive.table(of: pack, key: index.key)
        } catch is UnusableFile {
            unnamed += (0..<pack.entries).count { pack.isCurrent(position: $0) }
            return nil
        }
        let isForeign: Bool = try await archive.isForeign(pack)
        var left: Pack = pack.emptied
        for entry in table where pack.isCurrent(entry) {
            if !isForeign, try await archive.isWhole(entry, in: pack, key: index.key) {
                left.keep(entry)
                continue
            }
            switch entry.key.kind {
            case .account: gaps.accounts.insert(entry.key.name)
            case .file: gaps.files.insert(entry.key.name)
            case .piece: brokenPieces.insert(entry.key)
            }
        }
        return left
    }

    /// Counts what is left, without the files that lack a piece.
    private mutating func count(in archive: BackupArchive) async throws {
        var sweep = SlotSweep(index.packs)
        let key: MasterKey? = index.key
        index.counts = BackupCounts()
        for slot in 0..<index.facts.slots {
            let entries: SlotSweep.Entries = try await sweep.entries(of: slot) {
                try await archive.table(of: $0, key: key)
            }
            for (entry, _) in entries.values {
                let missing: [PackEntry.Key] = entry.pieces.filter { entries[$0] == nil }
                unnamed -= missing.count { !brokenPieces.contains($0) }
                if missing.isEmpty { index.counts.add(entry.counts) } else { gaps.files.insert(entry.key.name) }
            }
        }
    }
}
