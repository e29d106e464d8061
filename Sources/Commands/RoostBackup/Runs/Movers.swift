import RoostCore
import RoostNode

/// Takes the users whom a region's backup lacks from the backups of the regions that they have left.
/// Call `note` for each of those, then `compare`, then `search` for each.
public struct Movers: Sendable {
    /// What the target of another region says of itself.
    public struct Source: Sendable {
        /// The region's first id.
        public let origin: ClusterID
        /// It knows the moves up to this time.
        public let savedAt: WallTime
        /// The value of the register that was asked for.
        public let record: [UInt8]
    }

    private typealias Take = (_ name: String, _ saved: [UInt8]?, _ changed: [UInt8]) throws -> Void

    private let index: BackupIndex
    private let replay: ChangeReplay?
    private var moves: MissedMoves
    private var knownClusters: Set<ClusterID>
    /// Why it may have missed somebody, or a later state.
    public private(set) var doubts: Set<String> = []

    /// `index` and `replay` are what is restored.
    public init(into index: BackupIndex, _ replay: ChangeReplay?, of archive: BackupArchive) async throws {
        (self.index, self.replay, knownClusters) = (index, replay, try await Movers.clusters(in: archive))
        moves = MissedMoves(into: knownClusters, upTo: replay?.savedAt ?? index.time)
    }

    /// By user.
    public var found: [String: MissedMoves.Mover] { moves.found }

    /// Those whom no backup has.
    public var missing: [String] { moves.names.subtracting(found.keys).sorted() }

    /// Senders must repeat their messages from this time on.
    public var oldestAt: WallTime? { found.values.map(\.backupAt).min() }

    /// Finds who has left another region. Returns `nil` if no backup is usable.
    public mutating func note(in archive: BackupArchive, _ saved: ChangeArchive, reading key: Address) async throws
        -> Source?
    {
        knownClusters.formUnion(try await Movers.clusters(in: archive))
        for number in archive.numbers {
            do {
                let (latest, replay): (BackupIndex, ChangeReplay) = try await open(number, in: archive, saved)
                var record: [UInt8] = []
                try await Movers.read(latest, replay, in: archive, names: nil) { name, _, bytes in
                    try moves.note(abroad: bytes)
                    if name == key.whole.text { record = try SavedAccount(decoding: bytes).value(at: key) }
                }
                return Source(origin: latest.facts.origin, savedAt: replay.savedAt ?? latest.time, record: record)
            } catch let file as UnusableFile {
                doubts.insert("\(file)")
            }
        }
        return nil
    }

    /// Whether somebody has left for a cluster of which no target has a backup.
    public var hasUnknownClusters: Bool { !moves.targets.isSubset(of: knownClusters) }

    /// Takes those for this region, after an earlier restore.
    public mutating func claimUnknownClusters() { moves.ids.formUnion(moves.targets.subtracting(knownClusters)) }

    /// The value of a register in the backup that is restored.
    public func value(at key: Address, in archive: BackupArchive) async throws -> [UInt8] {
        var value: [UInt8] = []
        try await Movers.read(index, nil, in: archive, names: [key.whole.text]) { _, _, bytes in
            value = try SavedAccount(decoding: bytes).value(at: key)
        }
        return value
    }

    /// Leaves out those whom the restore has anyway.
    public mutating func compare(with archive: BackupArchive) async throws {
        try await Movers.read(index, replay, in: archive, names: moves.names) { _, _, bytes in
            try moves.note(atHome: bytes)
        }
    }

    /// Takes each account from the last backup that has it.
    public mutating func search(in archive: BackupArchive, _ saved: ChangeArchive) async throws {
        var wanted: Set<String> = moves.names
        for number in archive.numbers where !wanted.isEmpty {
            do {
                let (former, replay): (BackupIndex, ChangeReplay) = try await open(number, in: archive, saved)
                var skipped: Set<String> = wanted.intersection(former.notes?.lacks.accounts ?? [])
                let names: Set<String> = wanted.subtracting(skipped)
                let lacksNames: Bool = former.notes?.lacks.hasUnknown == true
                let end: WallTime = replay.savedAt ?? former.time
                try await Movers.read(former, replay, in: archive, names: names) { name, base, bytes in
                    if try base.map({ try MissedMoves.isFragment(bytes, of: $0) }) ?? lacksNames {
                        skipped.insert(name)
                    } else if try moves.take(former: bytes, from: former.time, upTo: end) {
                        wanted.remove(name)
                    }
                }
                // All have moved after this time. Release 0.7 does not note whether a name had another holder before.
                if former.time <= index.time { wanted.formIntersection(skipped) }
            } catch let file as UnusableFile {
                doubts.insert("\(file)")
            }
        }
    }

    private mutating func open(_ number: Int, in archive: BackupArchive, _ saved: ChangeArchive) async throws
        -> (BackupIndex, ChangeReplay)
    {
        let backup: BackupIndex = try await archive.chosen(number)
        let replay: ChangeReplay = try await ChangeReplay(saved, after: backup, in: archive)
        if let fault = replay.fault { doubts.insert("\(fault)") }
        if backup.notes?.lacksData == true { doubts.insert("Backup \(number) in \(archive.target) lacks data.") }
        return (backup, replay)
    }

    private static func clusters(in archive: BackupArchive) async throws -> Set<ClusterID> {
        var ids: Set<ClusterID> = []
        for number in archive.numbers {
            if let backup = try await archive.indexIfUsable(number) { ids.insert(backup.facts.cluster) }
        }
        return ids
    }

    private static func read(
        _ index: BackupIndex, _ replay: ChangeReplay?, in archive: BackupArchive, names: Set<String>?, _ take: Take
    ) async throws {
        var changes: RegisterChanges = replay?.changes ?? RegisterChanges()
        for pack in index.packs {
            let accounts: [(entry: PackEntry, bytes: [UInt8])] = try await archive.accounts(in: pack, key: index.key) {
                names?.contains($0) ?? true
            }
            for (entry, bytes) in accounts {
                try take(entry.key.name, bytes, try changes.apply(to: bytes, of: entry.key.name) ?? bytes)
            }
        }
        for name in changes.names where names?.contains(name) ?? true {
            if let bytes = try changes.apply(to: nil, of: name) { try take(name, nil, bytes) }
        }
    }
}
