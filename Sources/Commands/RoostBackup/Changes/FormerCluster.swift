import RoostCore
import RoostNode

/// What a target has of the cluster before a restore. An operator can choose to leave behind only what the restore has
/// seen. It may have read an older copy of the target, or the former cluster may have gone on.
public struct FormerCluster: Sendable {
    /// The id that its nodes have used.
    public let id: UniqueID
    /// The time of its newest backup or change.
    public private(set) var savedUntil: WallTime

    /// That of the newest backup that can be read; `nil` without one.
    public init?(in archive: BackupArchive, _ saved: ChangeArchive) async throws {
        var newest: BackupIndex?
        for number in archive.numbers where newest == nil { newest = try await archive.indexIfUsable(number) }
        guard let newest else { return nil }
        try await self.init(of: newest, saved)
    }

    init(of newest: BackupIndex, _ saved: ChangeArchive) async throws {
        (id, savedUntil) = (newest.facts.cluster, newest.time)
        if let name = saved.lengths.keys.filter({ $0.piece != nil }).max(by: { $0.position < $1.position }),
            case .success(let piece) = try await saved.read(name), piece.round.cluster == id
        {
            savedUntil = max(savedUntil, piece.readAt)
        }
    }
}
