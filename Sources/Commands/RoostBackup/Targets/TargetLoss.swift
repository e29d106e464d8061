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
            // The listing comes last, so it has all that the follower has reported.
            guard let changes, let head = try await cluster.lastHead(), head.at > newest.time,
                catalog.backups.contains(where: { $0.time == head.after }),
                try await ChangeArchive(changes, keys: keys).lastReadAt() < head.at
            else { return nil }
            return report(.changes, of: "what the follower saved last", savedAt: head.place)
        } catch {
            observer.remark("Not checked: whether the target has lost changes. \(error)")
            return nil
        }
    }
}
