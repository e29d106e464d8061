import RoostCore
import RoostNode

/// Finds some of the accounts whose registers are behind those in a target. It sees no direct messages and no files.
struct UndoneAccounts {
    /// Each takes a request to the target.
    private static let readsMax: Int = 4096
    private static let namesMax: Int = 256

    let accounts: any BackupAccounts
    private(set) var names: Set<String> = []

    init(among accounts: any BackupAccounts) { self.accounts = accounts }

    /// Compares with a backup. What it has found stays if it throws.
    mutating func compare(with index: BackupIndex, in archive: BackupArchive) async throws {
        var sweep = SlotSweep(index.packs)
        var reads: Int = 0
        for slot in 0..<index.facts.slots where reads < Self.readsMax && names.count < Self.namesMax {
            let saved: SlotSweep.Entries = try await sweep.entries(of: slot) {
                try await archive.table(of: $0, key: index.key)
            }
            let versions: [String: UInt64] = Dictionary(try await accounts.list(slot)) { $1 }
            for (key, (entry, pack)) in saved where key.kind == .account && versions[key.name] != entry.version {
                // The backup has an earlier state of an account that it lacks.
                guard let whole = Address(key.name), index.notes?.lacks.accounts.contains(key.name) != true,
                    let present = try await read(whole, slot: slot)
                else { continue }
                var registers = RegisterChanges()
                let bytes: [UInt8] = try await archive.content(of: entry, in: index.packs[pack], key: index.key)
                try registers.add(account: bytes, withOrder: true)
                if try registers.isAhead(of: present, of: whole) { names.insert(key.name) }
                reads += 1
            }
            try await archive.target.renewLock()
        }
    }

    /// Compares with pieces, the newest first. Returns whether one from after the loss at `lossAt` is undone.
    mutating func compare(
        with files: [ChangeName], since lossAt: WallTime, in saved: ChangeArchive, _ facts: ClusterFacts
    ) async throws -> Bool {
        let slots: SlotCount = try facts.slotCount()
        var (all, recent): (RegisterChanges, RegisterChanges) = (RegisterChanges(), RegisterChanges())
        var (chosen, isRecent): (Set<String>, Bool) = ([], false)
        for file in files where chosen.count < Self.namesMax {
            guard case .success(let piece) = try await saved.read(file), piece.round.cluster == facts.cluster else {
                continue
            }
            try all.add(encoded: piece.round.changes)
            if piece.round.lossAt >= lossAt { try recent.add(encoded: piece.round.changes) }
            chosen.formUnion(Set(all.names).subtracting(chosen).sorted().prefix(Self.namesMax - chosen.count))
        }
        for (slot, wholes) in Dictionary(grouping: chosen.compactMap { Address($0) }, by: { slots.slot(of: $0) }) {
            // A read goes by the last listing, which must be newer than the changes.
            _ = try await accounts.list(Int(slot.index))
            for whole in wholes {
                guard let bytes = try await read(whole, slot: Int(slot.index)) else { continue }
                if try all.isAhead(of: bytes, of: whole) { names.insert(whole.text) }
                if try recent.isAhead(of: bytes, of: whole) { isRecent = true }
            }
        }
        return isRecent
    }

    private func read(_ whole: Address, slot: Int) async throws -> [UInt8]? {
        do {
            return try await accounts.read([whole.text], slot: slot).first?.bytes
        } catch BackupError.unreadable {
            // The nodes repair it, or record its loss.
            return nil
        }
    }
}
