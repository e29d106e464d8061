import RoostCore
import RoostRegisters

/// The backups of an account's chats hold their files under `alice/backup`.
///
/// The hold is long, so that it outlasts a stopped cluster and the storage of an operator's backup. The owners of the
/// file compare it with the account's ``ChatBackups`` much earlier, and then renew or end it.
extension StoredFile {
    private static let backupLifetime = TimeSpan.days(400)
    private static let backupCheckPause = TimeSpan.days(14)
    /// Holds beyond `holdsMax` cannot be ended, so backups leave room.
    private static let holdsMaxForBackup = 48

    /// Notes that the backups of an account need the file. Returns `false` if too many accounts hold it already.
    @discardableResult
    public mutating func keep(inBackupOf user: UserName, at now: WallTime) -> Bool {
        let address: Address = ChatBackups.address(of: user)
        guard holds.count < StoredFile.holdsMaxForBackup || holds.contains(where: { $0.account == address }) else {
            return false
        }
        keep(for: address, until: now + StoredFile.backupLifetime, at: now)
        return true
    }

    /// Ends the hold that this record shows, at once or when the ``RetiredBackups`` no longer need the file. A later
    /// hold, which another owner may have, stays.
    public mutating func release(fromBackupOf user: UserName, neededUntil end: WallTime = 0, at now: WallTime) {
        for hold in holds where hold.account == ChatBackups.address(of: user) && !hold.isDeleted {
            if end > 0 {
                merge(Hold(address: hold.account, since: hold.since + .milliseconds(1), until: min(end, hold.until)))
            } else {
                merge(Hold(address: hold.account, since: hold.since, until: now + .days(1), isDeleted: true))
            }
        }
    }

    /// Whether the present or the retired backups of an account hold the file.
    public func isInBackup(of user: UserName) -> Bool {
        holds.contains { $0.account == ChatBackups.address(of: user) && !$0.isDeleted }
    }

    /// The accounts whose holds must be compared with their lists.
    public func backupsToCheck(at now: WallTime) -> [UserName] {
        backupHolds.filter { $0.since + StoredFile.backupCheckPause <= now }.compactMap { $0.account.whole.user }
    }

    var nextBackupCheck: WallTime { backupHolds.map { $0.since + StoredFile.backupCheckPause }.min() ?? .highest }

    /// Another region's copy of a file has shortened holds, which just end.
    private var backupHolds: [Hold] {
        holds.filter {
            !$0.isDeleted && $0.until > $0.since + .days(365) && $0.account.user(ofPart: .backup) != nil
        }
    }
}
