/// Reads every byte of backups, and decodes every account and record. A pack that several share is read once.
public struct BackupCheck {
    /// What a check has found out about one backup.
    public struct Verdict: Sendable {
        /// The backup's number.
        public let number: Int
        /// Its index; `nil` if that is unusable.
        public let index: BackupIndex?
        /// The files that keep it from being restored.
        public let faults: [UnusableFile]
        /// The damaged files without which it can be restored all the same.
        public var flaws: [UnusableFile] = []
    }

    private let archive: BackupArchive
    private let accounts: any BackupAccounts.Type
    private let files: any BackupFiles.Type
    private let observer: any BackupObserver
    private var checked: [FileName: [UnusableFile]] = [:]
    private var flaws: [FileName: UnusableFile] = [:]
    private var bytes = 0

    /// Prepares a check. It needs no cluster.
    public init(
        _ archive: BackupArchive, accounts: any BackupAccounts.Type, files: any BackupFiles.Type,
        observer: any BackupObserver
    ) {
        self.archive = archive
        self.accounts = accounts
        self.files = files
        self.observer = observer
    }

    /// Checks the backup of this number, or else all, the newest first.
    public mutating func verdicts(only: Int?) async throws -> [Verdict] {
        let first: Int = try archive.chosenNumber(only)
        var verdicts: [Verdict] = []
        for number in [first] + archive.numbers.filter({ only == nil && $0 != first }) {
            do {
                let index: BackupIndex = try await number == first ? archive.chosen(only) : archive.index(number)
                var verdict = Verdict(number: number, index: index, faults: try await faults(of: index))
                verdict.flaws = ([index.flaw] + index.packs.map { flaws[$0.name] }).compactMap { $0 }
                verdicts.append(verdict)
            } catch let file as UnusableFile {
                verdicts.append(Verdict(number: number, index: nil, faults: [file]))
            }
        }
        // A backup that has run meanwhile has deleted the oldest.
        let left: [Int] = try await BackupArchive(archive.target, keys: nil).numbers
        return verdicts.filter { $0.number == first || left.contains($0.number) }
    }

    mutating func faults(of index: BackupIndex, stopsAtFirst: Bool = false) async throws -> [UnusableFile] {
        var faults: [UnusableFile] = []
        for (done, pack) in index.packs.enumerated() where faults.isEmpty || !stopsAtFirst {
            if checked[pack.name] == nil {
                observer.show(BackupProgress(stage: .verifying, done: done, total: index.packs.count, bytes: bytes))
                let found: [UnusableFile] = try await self.faults(of: pack, in: index)
                checked[pack.name] = found
                bytes += pack.bytes
            }
            faults += checked[pack.name] ?? []
        }
        guard faults.isEmpty else { return faults }
        return try await isComplete(index) ? [] : [archive.unusable(index.name, .damaged)]
    }

    /// The packs in which it has found a fault.
    var damaged: Set<FileName> { Set(checked.filter { !$0.value.isEmpty }.keys) }

    /// Tells later runs of the damaged packs that it has found.
    public func markDamage() async {
        let lost: [FileName] = checked.filter { $0.value.contains(where: \.isLost) }.map(\.key)
        guard !lost.isEmpty else { return }
        // To take the lock would remove the trace of a killed run.
        guard !archive.hasLock else { return observer.warn(BackupArchive.unmarked) }
        await archive.mark(damaged: Set(lost), observer: observer)
        await observer.tidy { try await archive.target.unlock() }
    }

    private mutating func faults(of pack: Pack, in index: BackupIndex) async throws -> [UnusableFile] {
        let contents: [(entry: PackEntry, bytes: [UInt8])]
        do {
            let file: [UInt8] = try await archive.file(of: pack)
            contents = try archive.contents(of: pack, file: file, key: index.key)
            flaws[pack.name] = try await archive.flawOfSpare(of: pack, file: file)
        } catch let file as UnusableFile {
            return [file]
        }
        do {
            for (entry, bytes) in contents {
                switch entry.key.kind {
                case .account: _ = try accounts.check(bytes)
                case .file: try files.check(BackupFile(name: entry.key.name, record: bytes, length: entry.fileBytes))
                case .piece: break
                }
            }
            return []
        } catch {
            return [archive.unusable(pack.name, .unknownContent("\(error)"))]
        }
    }

    /// Whether the packs have all that the index counts, and each file has all its pieces.
    private func isComplete(_ index: BackupIndex) async throws -> Bool {
        var sweep = SlotSweep(index.packs)
        var counts = BackupCounts()
        for slot in 0..<index.facts.slots {
            let entries = try await sweep.entries(of: slot) { try await archive.table(of: $0, key: index.key) }
            for (entry, _) in entries.values {
                guard entry.pieces.allSatisfy({ entries[$0] != nil }) else { return false }
                counts.add(entry.counts)
            }
        }
        return counts == index.counts
    }
}
