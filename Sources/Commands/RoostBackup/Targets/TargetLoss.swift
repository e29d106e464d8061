import RoostCore

/// What a target lacks although the cluster knows that it was saved there. An older copy is whole in itself.
enum TargetLoss: Equatable {
    case backup
    case changes

    /// Warns of what it finds. The caller has the lock, but a follower may go on writing.
    static func find(
        in archive: BackupArchive, _ catalog: BackupCatalog, changes: (any BackupTarget)?, keys: Keyring?,
        asking cluster: (any FollowedCluster)?, observer: any BackupObserver
    ) async -> TargetLoss? {
        func report(_ loss: TargetLoss, of what: String, savedAt place: BackupPlace) -> TargetLoss? {
            guard place == .here else {
                // The original may still exist, so this must not fail the status.
                observer.remark("\(archive.target) is an older copy of a target at another path: it lacks \(what).")
                return nil
            }
            observer.warn("\(archive.target) has lost \(what), or is an older copy. Check its disk.")
            return loss
        }
        // An unusable index has its own warning.
        guard let cluster, let newest = catalog.newest, newest.number == archive.numbers.first else { return nil }
        if let place = await cluster.placeOfSuccessor(of: newest) {
            return report(.backup, of: "backup \(newest.number + 1)", savedAt: place)
        }
        do {
            let times: [WallTime] = catalog.backups.compactMap(\.time)
            guard let changes, let place = try await placeOfLost(changes, keys: keys, after: times, asking: cluster)
            else { return nil }
            return report(.changes, of: "what the follower saved last", savedAt: place)
        } catch {
            observer.remark("Not checked: whether the target has lost changes. \(error)")
            return nil
        }
    }

    /// Where the follower has saved changes that a target lacks. `backups` are the times of its own, the newest first.
    static func placeOfLost(
        _ changes: any BackupTarget, keys: Keyring?, after backups: [WallTime], asking cluster: any FollowedCluster
    ) async throws -> BackupPlace? {
        guard let head = try await cluster.lastHead(), backups.contains(head.after), head.at > backups[0] else {
            return nil
        }
        // The listing comes last, so it has all that the follower has reported.
        return try await ChangeArchive(changes, keys: keys).lastReadAt() < head.at ? head.place : nil
    }
}
