import RoostCore
import RoostNode

/// Reads the users who have moved in. Their waiting messages can be older than this region's backup, and no
/// client sends those again after a restore. So the follower saves such an account whole.
struct Arrivals {
    private static let portionBytes: Int = 16 << 20

    let cluster: any FollowedCluster
    let accounts: any BackupAccounts

    /// Gives `save` the accounts that these encoded changes show, in portions.
    func read(in encoded: [UInt8], save: ([[UInt8]]) async throws -> Void) async throws {
        var changes: RegisterChanges = RegisterChanges()
        try changes.add(encoded: encoded)
        let arrived: [Address] = changes.arrived
        guard !arrived.isEmpty else { return }
        let slots: SlotCount = try await cluster.facts().slotCount()
        var (portion, size): ([[UInt8]], Int) = ([], 0)
        for (slot, wholes) in Dictionary(grouping: arrived, by: { Int(slots.slot(of: $0).index) }) {
            // A read goes by the slot's latest listing.
            _ = try await accounts.list(slot)
            try await accounts.readAll(wholes.map(\.text), slot: slot) { bytes in
                portion.append(bytes)
                size += bytes.count
                guard size >= Self.portionBytes else { return }
                try await save(portion)
                (portion, size) = ([], 0)
            }
        }
        if !portion.isEmpty { try await save(portion) }
    }
}
