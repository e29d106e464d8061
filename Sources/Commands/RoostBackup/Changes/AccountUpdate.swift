import RoostNode

/// Adds the changes after a backup to its accounts, before a restore writes them.
struct AccountUpdate {
    private var changes: RegisterChanges
    /// Those of the backup, with the users and groups that have come and gone.
    private(set) var counts: BackupCounts

    init(changes: RegisterChanges, counts: BackupCounts) { (self.changes, self.counts) = (changes, counts) }

    mutating func apply(to bytes: [UInt8], of entry: PackEntry) throws -> [UInt8] {
        try apply(to: bytes, of: entry.key.name, counted: entry.counts) ?? bytes
    }

    /// Those that the backup does not have. Call it last.
    mutating func newAccounts(except lacking: Set<String>) throws -> [[UInt8]] {
        try Set(changes.names).subtracting(lacking).compactMap { try apply(to: nil, of: $0, counted: BackupCounts()) }
    }

    private mutating func apply(to bytes: [UInt8]?, of name: String, counted old: BackupCounts) throws -> [UInt8]? {
        guard let changed = try changes.apply(to: bytes, of: name) else { return nil }
        let (users, groups, messages): (Int, Int, Int) = try SavedAccount(decoding: changed).counts
        counts.add(
            BackupCounts(users: users - old.users, groups: groups - old.groups, messages: messages - old.messages))
        return changed
    }
}
