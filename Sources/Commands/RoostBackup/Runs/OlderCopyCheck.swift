import RoostCore
import RoostNode

/// Compares a cluster's registers with its newest backup, if the cluster has not heard of that one. Either the run was
/// killed before it could report, or the nodes run on copies from before it.
struct OlderCopyCheck {
    /// Each takes a request to the target.
    private static let accountsMax: Int = 4096
    private static let namesMax: Int = 256

    private let index: BackupIndex
    private let archive: BackupArchive
    private let search: SetbackSearch
    private var undone: Set<String> = []
    /// Why the comparison is not complete. That must not prevent the new backup.
    private(set) var failure: (any Error)?

    init(with index: BackupIndex, in archive: BackupArchive, _ search: SetbackSearch) {
        (self.index, self.archive, self.search) = (index, archive, search)
    }

    /// Returns the setback that the next backup must note, after the cluster has recorded it as a loss.
    mutating func run(before number: Int, _ facts: ClusterFacts) async throws -> Setback? {
        do {
            if try await search.cluster.lastBackupAt() < index.time { try await compare() }
            try await search.checkEnd(after: index, keys: archive.keys)
        } catch {
            failure = error
        }
        guard !undone.isEmpty else { return nil }
        // The accounts come first: their slots answer only after their losses are recorded.
        let (open, accepted): (WallTime, WallTime) = try await search.cluster.lossesFoundAt()
        let known: WallTime = max(open, accepted)
        guard known == 0 || known < index.time && facts.generation == index.facts.generation else { return nil }
        try await search.cluster.recordOlderCopy()
        return Setback(
            before: index.number, after: number, undone: BackupGaps(accounts: undone),
            lossAt: try await search.cluster.lossesFoundAt().open)
    }

    private mutating func compare() async throws {
        var sweep = SlotSweep(index.packs)
        var compared: Int = 0
        for slot in 0..<index.facts.slots where compared < Self.accountsMax && undone.count < Self.namesMax {
            let saved: SlotSweep.Entries = try await sweep.entries(of: slot) { [archive, index] in
                try await archive.table(of: $0, key: index.key)
            }
            let versions: [String: UInt64] = Dictionary(try await search.accounts.list(slot)) { $1 }
            for (key, (entry, pack)) in saved where key.kind == .account && versions[key.name] != entry.version {
                // The backup has an earlier state of an account that it lacks.
                guard let whole = Address(key.name),
                    index.notes?.lacks.accounts.contains(key.name) != true,
                    let present = try await search.read(whole, slot: slot)
                else { continue }
                var registers = RegisterChanges()
                let bytes: [UInt8] = try await archive.content(of: entry, in: index.packs[pack], key: index.key)
                try registers.add(account: bytes, withOrder: true)
                if try registers.isAhead(of: present, of: whole) { undone.insert(key.name) }
                compared += 1
            }
            try await archive.target.renewLock()
        }
    }
}
