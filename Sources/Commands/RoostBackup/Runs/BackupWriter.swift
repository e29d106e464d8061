import RoostCore

/// Walks through the slots of a cluster. It keeps the entries that have not changed, and packs the others.
struct BackupWriter {
    /// The older packs whose tables it could not read.
    private(set) var damaged: Set<FileName> = []

    private let run: BackupRun
    private let archive: BackupArchive
    private var index: BackupIndex
    private var pacer: Pacer
    /// The packs of the last backup, with the entries that this one has kept so far.
    private var reused: [Pack] = []
    /// Accounts and records change, and pieces do not. Apart, the first never cause the second to be fetched again.
    private var builders: [PackBuilder]
    private var slot = 0
    private var known: SlotSweep.Entries = [:]
    private var fetchedBytes = 0

    init(_ index: BackupIndex, run: BackupRun, archive: BackupArchive) {
        self.index = index
        self.run = run
        self.archive = archive
        pacer = Pacer(percent: run.pacePercent)
        builders = [PackBuilder(key: index.key), PackBuilder(key: index.key)]
    }

    mutating func write(on base: [Pack]) async throws -> BackupIndex {
        reused = base.map(\.emptied)
        var sweep = SlotSweep(base)
        while slot < index.facts.slots {
            let entries: SlotSweep.Entries = try await sweep.entries(of: slot) { try await tableIfWhole(of: $0) }
            known = entries
            try await saveAccounts()
            if let files = run.files { try await save(files) }
            slot += 1
            try await pause()
        }
        for builder in builders.indices where !builders[builder].isEmpty { try await store(builder) }
        for var pack in reused where pack.currentBytes > 0 {
            if pack.staleBytes > 0, pack.staleSince == 0 || pack.staleSince > index.time {
                pack.staleSince = index.time
            }
            index.packs.append(pack)
        }
        try await stamp()
        switch await run.cluster.losses() {
        case .open(let lost, let noted):
            index.notes?.lost = lost
            index.notes?.losses = noted
        // Otherwise a restore of this backup would end a loss that nobody has accepted.
        case .unasked: index.notes?.lost = BackupGaps()
        case .absent, .unknown: break
        }
        let file: [UInt8] = index.encode()
        let spare: [UInt8] = IndexSpare(index: file, notes: index.notes, key: index.key).encode()
        (index.indexBytes, index.spareBytes) = (file.count, spare.count)
        // The spare comes first, so that no backup exists without the note of what it lacks.
        try await run.target.write("\(index.name.spare)", spare)
        try await run.target.write("\(index.name)", file)
        return index
    }

    /// Later searches end at a stamp. So it first looks for a setback that has happened during the run.
    private mutating func stamp() async throws {
        guard let search = run.search, let changes = run.changes else { return }
        if index.newSetback == nil {
            // An older copy lacks the newest pieces, which a follower has added since the first listing.
            let saved = try await ChangeArchive(changes, keys: run.keys)
            let verdict: SetbackSearch.Verdict = try await search.record(before: index.number, in: archive, saved)
            index.notes?.setback = verdict.setback
            guard verdict.failure == nil else { return }
        }
        let isStamped: Bool = await search.cluster.stamp(index.number, at: index.time, after: nil)
        index.notes?.isStamped = isStamped
    }

    private mutating func tableIfWhole(of pack: Pack) async throws -> [PackEntry] {
        do {
            return try await archive.table(of: pack, key: index.key)
        } catch let file as UnusableFile {
            run.observer.warn("\(file) The backups that need it restore only with --partial.")
            damaged.insert(pack.name)
            return []
        }
    }

    private mutating func saveAccounts() async throws {
        let versions: [String: UInt64] = BackupWriter.byName(try await run.accounts.list(slot))
        var changed: ArraySlice<String> = []
        for name in versions.keys.sorted() {
            let key = PackEntry.Key(kind: .account, name: name)
            if known[key]?.entry.version == versions[name] { keep(key) } else { changed.append(name) }
        }
        // Messages wait while a node's event loop reads, so a gentle run asks for little at a time.
        let batch: Int = run.pacePercent == 100 ? 256 : 64
        while let first = changed.first {
            let answer: [(name: String, bytes: [UInt8])]
            do {
                answer = try await run.accounts.read(Array(changed.prefix(batch)), slot: slot)
            } catch BackupError.unreadable {
                // An earlier state is better than none. Its version makes the next run try again.
                keep(PackEntry.Key(kind: .account, name: first))
                index.notes?.lacks.accounts.insert(changed.removeFirst())
                run.observer.remark("The backup lacks the present state of \(first): no node can read it.")
                try await pause()
                continue
            }
            guard !answer.isEmpty, changed.starts(with: answer.map(\.name)) else {
                throw BackupError.invalidAnswer(name: first)
            }
            for (name, bytes) in answer where !bytes.isEmpty {
                let (users, groups, messages) = try type(of: run.accounts).check(bytes)
                // The version is from before the read, so the next run fetches a change that came in between.
                let entry = PackEntry(
                    slot: slot, key: .init(kind: .account, name: name), version: versions[name] ?? 0,
                    counts: BackupCounts(users: users, groups: groups, messages: messages))
                try await add(entry, bytes)
            }
            changed.removeFirst(answer.count)
            try await pause()
        }
    }

    private mutating func save(_ files: any BackupFiles) async throws {
        for (name, version) in BackupWriter.byName(try await files.list(slot)) {
            let key = PackEntry.Key(kind: .file, name: name)
            if let old = known[key]?.entry, old.version == version, old.pieces.allSatisfy({ known[$0] != nil }) {
                for key in [key] + old.pieces { keep(key) }
            } else if let file = try await record(of: name, from: files) {
                guard (0...PackEntry.fileBytesMax).contains(file.length) else {
                    throw BackupError.invalidAnswer(name: name)
                }
                let entry = PackEntry(
                    slot: slot, key: key, version: version, counts: BackupCounts(files: 1), fileBytes: file.length)
                if try await savePieces(entry.pieces, of: file, from: files) {
                    try await add(entry, file.record)
                } else if try await record(of: name, from: files) != nil {
                    noteLack(ofFile: name)
                }
                try await pause()
            }
        }
    }

    /// `nil` if the file is gone, or is now noted as lacking.
    private mutating func record(of name: String, from files: any BackupFiles) async throws -> BackupFile? {
        do {
            return try await files.file(name)
        } catch BackupError.unreadable {
            noteLack(ofFile: name)
            try await pause()
            return nil
        }
    }

    private mutating func noteLack(ofFile name: String) {
        index.notes?.lacks.files.insert(name)
        run.observer.remark("The backup lacks the file \(name): no node that answers has it. The next run tries again.")
    }

    /// Returns whether all pieces exist.
    private mutating func savePieces(
        _ keys: [PackEntry.Key], of file: BackupFile, from files: any BackupFiles
    ) async throws -> Bool {
        for key in keys where !keep(key) {
            guard let bytes = try await files.piece(key.piece, of: file) else { return false }
            guard bytes.count == min(BackupFile.pieceBytes, file.length - key.piece * BackupFile.pieceBytes) else {
                throw BackupError.invalidAnswer(name: file.name)
            }
            try await add(PackEntry(slot: slot, key: key), bytes)
            try await pause()
        }
        return true
    }

    /// Returns whether the last backup has the entry.
    @discardableResult
    private mutating func keep(_ key: PackEntry.Key) -> Bool {
        guard let (entry, pack) = known[key] else { return false }
        reused[pack].keep(entry)
        index.counts.add(entry.counts)
        return true
    }

    private mutating func add(_ entry: PackEntry, _ bytes: [UInt8]) async throws {
        let builder: Int = entry.key.kind == .piece ? 1 : 0
        try builders[builder].add(entry, bytes)
        index.counts.add(entry.counts)
        fetchedBytes += bytes.count
        if builders[builder].isFull { try await store(builder) }
    }

    private mutating func store(_ builder: Int) async throws {
        let (pack, file) = builders[builder].finish(number: index.number, now: index.time)
        try await run.target.write("\(pack.name)", file)
        try await run.target.write("\(pack.name.spare)", Array(file[pack.table]))
        index.packs.append(pack)
    }

    private mutating func pause() async throws {
        run.observer.show(BackupProgress(stage: .saving, done: slot, total: index.facts.slots, bytes: fetchedBytes))
        try await run.target.renewLock()
        try await pacer.rest()
    }

    private static func byName(_ listed: [(name: String, version: UInt64)]) -> [String: UInt64] {
        Dictionary(listed.map { ($0.name, $0.version) }) { $1 }
    }
}
