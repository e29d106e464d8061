import RoostCore
import RoostRegisters

/// Accounts and groups, stored in registers on the owners of each slot.
public protocol RegisterService: Sendable {
    /// Reads or changes one register, linearizably. It returns within seconds, even when the owners do not answer.
    func perform(_ request: RegisterRequest) async -> RegisterAnswer

    /// Whether the cluster's version lets registers hold the signatures of group changes.
    var storesGroupSignatures: Bool { get async }

    /// Whether all nodes of all regions are known to give the proofs of a chain's entries.
    var provesEntries: Bool { get async }

    /// When the cluster was restored from a backup; `nil` if it was not.
    var restoredAt: WallTime? { get async }

    /// The time of that backup.
    var backupAt: WallTime? { get async }

    /// When a user's home region was restored from a backup; `nil` if it was not.
    func restoreTime(of user: UserName) async -> WallTime?

    /// This cluster, if it has other regions.
    var ownRegion: ClusterID? { get }

    /// The same, but also after the last unlink. Such a cluster still finds no home for a free name.
    var linkedAs: ClusterID? { get }

    /// The other regions of the service.
    var otherRegions: [ClusterID] { get }
}

extension RegisterService {
    /// Registers without a ring need no proofs.
    public var provesEntries: Bool { false }

    /// Registers without a ring are never restored.
    public var restoredAt: WallTime? { nil }

    /// Registers without a ring come from no backup.
    public var backupAt: WallTime? { nil }

    /// Without regions, this cluster is everybody's home.
    public func restoreTime(of user: UserName) async -> WallTime? { await restoredAt }

    /// None by default.
    public var ownRegion: ClusterID? { nil }

    /// The own region by default.
    public var linkedAs: ClusterID? { ownRegion }

    /// None by default.
    public var otherRegions: [ClusterID] { [] }
}
