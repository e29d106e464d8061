import RoostNode

/// Adds the changes after a backup to its accounts, before a restore writes them.
struct AccountUpdate {
    private var changes: RegisterChanges
    /// Each takes the place of what the backup has under its name.
    private var movers: [String: [UInt8]]
    /// Those of the backup, with the users and groups that have come and gone.
    private(set) var counts: BackupCounts

    init(changes: RegisterChanges, movers: [String: [UInt8]], counts: BackupCounts) {
        (self.changes, self.movers, self.counts) = (changes, movers, counts)
    }

    mutating func apply(to bytes: [UInt8], of entry: PackEntry) throws -> [UInt8] {
        try apply(to: bytes, of: entry.key.name, counted: entry.counts) ?? bytes
    }

    /// Those that the backup does not have. Call it last.
    mutating func newAccounts(except lacking: Set<String>) throws -> [[UInt8]] {
        try Set(changes.names).subtracting(lacking).union(movers.keys).compactMap {
            try apply(to: nil, of: $0, counted: BackupCounts())
        }
    }

    private mutating func apply(to bytes: [UInt8]?, of name: String, counted old: BackupCounts) throws -> [UInt8]? {
        let own: [UInt8]? = try changes.apply(to: bytes, of: name)
        guard let changed = movers.removeValue(forKey: name) ?? own else { return nil }
        let (users, groups, messages): (Int, Int, Int) = try SavedAccount(decoding: changed).counts
        counts.add(
            BackupCounts(users: users - old.users, groups: groups - old.groups, messages: messages - old.messages))
        return changed
    }
}
