import RoostCore

/// What a target lacks although the cluster knows that it was saved there. An older copy is whole in itself.
enum TargetLoss: Equatable {
    case backup
    case changes

    /// Warns of what it finds. The caller has the lock, but a follower may go on writing.
    static func find(
        in archive: BackupArchive, _ catalog: BackupCatalog, changes: (any BackupTarget)?, keys: Keyring?,
        asking cluster: (any FollowedCluster)?, observer: any BackupObserver
    ) async throws -> TargetLoss? {
        // An unusable index has its own warning.
        guard let cluster, let newest = catalog.newest, newest.number == archive.numbers.first else { return nil }
        let next: Int = newest.number + 1
        switch await cluster.placeOfSuccessor(of: newest) {
        case .here?:
            observer.warn("\(archive.target) has lost backup \(next), or is an older copy. Check its disk.")
            return .backup
        case .elsewhere?:
            // The original may still exist, so this must not fail the status.
            observer.remark("\(archive.target) is an older copy: backup \(next) was saved at another path.")
        case nil: break
        }
        guard let changes, let written = await cluster.timeOfHead(), written > newest.time else { return nil }
        let saved: ChangeArchive = try await ChangeArchive(changes, keys: keys)
        if let series = saved.series.first, case .success(let head) = try await saved.end(of: series).head,
            head.readAt >= written
        {
            return nil
        }
        observer.warn("\(archive.target) has lost what the follower saved last, or is an older copy. Check its disk.")
        return .changes
    }
}
