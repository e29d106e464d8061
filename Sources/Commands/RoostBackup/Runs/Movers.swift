import RoostCore
import RoostNode

/// Takes the users whom a region's backup lacks from the backups of the regions that they have left.
/// Call `note` for each of those, then `compare`, then `search` for each.
public struct Movers: Sendable {
    private let index: BackupIndex
    private var moves: MissedMoves
    /// When the oldest backup began that has given an account. Senders must repeat their messages from then on.
    private(set) var oldestAt: WallTime = .highest

    /// `index` is the backup that is restored.
    public init(into index: BackupIndex) { (self.index, moves) = (index, MissedMoves(into: index.facts.cluster)) }

    /// Those whom no backup has.
    public var missing: [String] { moves.names.subtracting(accounts.keys).sorted() }

    var accounts: [String: [UInt8]] { moves.accounts }

    /// Finds who has left another region. Returns the time up to which its target knows that.
    public mutating func note(in archive: BackupArchive, _ saved: ChangeArchive) async throws -> WallTime {
        let latest: BackupIndex = try await archive.chosen(nil)
        let replay: ChangeReplay = try await ChangeReplay(saved, after: latest, in: archive)
        try await Movers.read(latest, replay, in: archive, names: nil) { _, bytes in try moves.note(abroad: bytes) }
        return replay.savedAt ?? latest.time
    }

    /// Leaves out those whom the restore has anyway.
    public mutating func compare(with archive: BackupArchive, _ replay: ChangeReplay?) async throws {
        try await Movers.read(index, replay, in: archive, names: moves.names) { _, bytes in
            try moves.note(atHome: bytes)
        }
    }

    /// Returns the users that it has found, each with the time of the saved account.
    public mutating func search(in archive: BackupArchive, _ saved: ChangeArchive) async throws -> [String: WallTime] {
        var times: [String: WallTime] = [:]
        for number in archive.numbers {
            let open: Set<String> = moves.names.subtracting(times.keys)
            guard !open.isEmpty else { break }
            let former: BackupIndex = try await archive.chosen(number)
            let replay: ChangeReplay = try await ChangeReplay(saved, after: former, in: archive)
            try await Movers.read(former, replay, in: archive, names: open) { name, bytes in
                guard try moves.take(former: bytes) else { return }
                (times[name], oldestAt) = (replay.savedAt ?? former.time, min(oldestAt, former.time))
            }
            // All have moved after this time. In earlier backups, the name may have another holder.
            if former.time <= index.time { break }
        }
        return times
    }

    /// Gives `take` the accounts with their changes.
    private static func read(
        _ index: BackupIndex, _ replay: ChangeReplay?, in archive: BackupArchive, names: Set<String>?,
        _ take: (String, [UInt8]) throws -> Void
    ) async throws {
        var changes: RegisterChanges = replay?.changes ?? RegisterChanges()
        for pack in index.packs {
            let accounts: [(entry: PackEntry, bytes: [UInt8])] = try await archive.accounts(in: pack, key: index.key) {
                names?.contains($0) ?? true
            }
            for (entry, bytes) in accounts {
                try take(entry.key.name, try changes.apply(to: bytes, of: entry.key.name) ?? bytes)
            }
        }
        for name in changes.names where names?.contains(name) ?? true {
            if let bytes = try changes.apply(to: nil, of: name) { try take(name, bytes) }
        }
    }
}
