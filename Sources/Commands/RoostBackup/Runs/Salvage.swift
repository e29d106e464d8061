import RoostCore

/// What is whole of a backup with damaged packs. Each entry has a checksum of its own.
struct Salvage {
    /// The backup with only the entries that can be restored.
    private(set) var index: BackupIndex
    /// The others.
    private(set) var gaps = BackupGaps()
    /// The files with a whole content and a new record, by their slots. They count as gaps too.
    private(set) var rebuilt: [Int: [BackupFile]] = [:]
    /// The current entries of packs without a table.
    private var unnamed: Int = 0
    private var brokenPieces: Set<PackEntry.Key> = []

    /// Reads the entries of the damaged packs one by one, from an archive that ``BackupArchive/isLenient``.
    init(
        _ backup: BackupIndex, damaged: Set<FileName>, in archive: BackupArchive, files: any BackupFiles.Type
    ) async throws {
        index = backup
        guard !damaged.isEmpty else { return }
        index.packs = []
        for pack in backup.packs {
            if let left = damaged.contains(pack.name) ? try await remains(of: pack, in: archive) : pack {
                index.packs.append(left)
            }
        }
        try await count(in: archive, files: files)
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
    private mutating func count(in archive: BackupArchive, files: any BackupFiles.Type) async throws {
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
            for file in try await rebuild(from: entries, in: archive, files: files) {
                rebuilt[slot, default: []].append(file)
                gaps.files.insert(file.name)
                index.counts.add(BackupCounts(files: 1))
            }
        }
    }

    /// Records share their packs with accounts, so a record is often lost while all its pieces are whole.
    private func rebuild(
        from entries: SlotSweep.Entries, in archive: BackupArchive, files: any BackupFiles.Type
    ) async throws -> [BackupFile] {
        var found: [BackupFile] = []
        for first in entries.keys where first.kind == .piece && first.piece == 0 {
            guard entries[PackEntry.Key(kind: .file, name: first.name)] == nil else { continue }
            var pieces: [(entry: PackEntry, pack: Int)] = []
            while let next = entries[PackEntry.Key(kind: .piece, name: first.name, piece: pieces.count)] {
                pieces.append(next)
            }
            let file: BackupFile? = try await files.rebuilt(first.name, pieces: pieces.count) {
                try await archive.content(of: pieces[$0].entry, in: index.packs[pieces[$0].pack], key: index.key)
            }
            if let file { found.append(file) }
        }
        return found
    }
}
