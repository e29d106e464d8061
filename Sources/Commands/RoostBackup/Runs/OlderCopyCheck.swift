import RoostCore
import RoostNode

/// Compares a cluster's users with its newest backup, if the cluster has not heard of that one. Either the run was
/// killed before it could report, or the nodes run on copies from before it.
struct OlderCopyCheck {
    /// Each takes a request to the target.
    private static let accountsMax: Int = 4096
    private static let namesMax: Int = 20

    let index: BackupIndex
    let archive: BackupArchive
    let search: SetbackSearch

    /// Returns the users who have gone back, or some of them. If there are any, the cluster has recorded a loss.
    func run() async throws -> [String] {
        guard try await search.cluster.lastBackupAt() < index.time else { return [] }
        let undone: [String] = try await undone()
        // The accounts come first: their slots answer only after their losses are recorded.
        let (open, accepted): (WallTime, WallTime) = try await search.cluster.lossesFoundAt()
        guard !undone.isEmpty, open == 0, accepted < index.time else { return [] }
        try await search.cluster.recordOlderCopy()
        return Array(undone.sorted().prefix(Self.namesMax))
    }

    private func undone() async throws -> [String] {
        var sweep = SlotSweep(index.packs)
        var (undone, compared): ([String], Int) = ([], 0)
        for slot in 0..<index.facts.slots where compared < Self.accountsMax && undone.count < Self.namesMax {
            let saved: SlotSweep.Entries = try await sweep.entries(of: slot, readableIn: archive, key: index.key)
            let versions: [String: UInt64] = Dictionary(try await search.accounts.list(slot)) { $1 }
            for (key, (entry, pack)) in saved where key.kind == .account && versions[key.name] != entry.version {
                // The backup has an earlier state of an account that it lacks.
                guard let user = UserName(key.name).map(Address.init),
                    index.notes?.lacks.accounts.contains(key.name) != true,
                    let present = try await search.read(user, slot: slot)
                else { continue }
                var registers = RegisterChanges()
                try registers.add(account: await archive.content(of: entry, in: index.packs[pack], key: index.key))
                if try registers.isAhead(of: present, of: user) { undone.append(key.name) }
                compared += 1
            }
        }
        return undone
    }
}
