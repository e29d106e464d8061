import RoostAPI
import RoostCore
import RoostRegisters

/// Says that a restore has written everything, and keeps people out until `roost reopen`.
package struct RestoreHold: ClusterRecord {
    package static let kind: StoredKind = .held

    /// Tells this restore from an earlier one in the same cluster.
    let restoredAtMs: WallTime

    static func exists(in registers: any RegisterService) async throws(Denial) -> Bool {
        guard let hold = try await registers.record(RestoreHold.self) else { return false }
        return await registers.restoredAt == hold.restoredAtMs
    }

    /// Whether operators may change registers although the restore is not finished. A region's may not: before its
    /// link, it does not know the names and groups of the others.
    package static func allowsChanges(in registers: any RegisterService) async -> Bool {
        do {
            guard try await exists(in: registers) else { return false }
            return try await registers.record(RegionNote.self) == nil
        } catch {
            return false
        }
    }
}
