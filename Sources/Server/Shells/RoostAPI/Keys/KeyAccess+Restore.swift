import Foundation
import RoostCore
import RoostTransport

extension KeyAccess {
    /// How long after a restore devices may bring back the entries that the backup lacks.
    private static let catchUpTime = TimeSpan.days(30)

    /// Whether these devices of the caller's account are from a backup that was restored lately. They may know longer
    /// chains than the nodes. `owner` names the user of the chain, whose region counts, if that is not the caller.
    func areFromBackup(_ devices: [DeviceID], of caller: AccountAccess.Caller, for owner: UserName? = nil) async -> Bool
    {
        guard let restoredAt = await registers.restoreTime(of: owner ?? caller.name),
            WallClock.now < restoredAt + KeyAccess.catchUpTime
        else {
            return false
        }
        return caller.account.devices.allSatisfy { !devices.contains($0.id) || $0.addedAt < restoredAt }
    }

    /// Those of the entries that count as accepted before, and so need no password. A linked device's proof is enough
    /// at any time, because the account may have left the restored region. `mayBeLost` is from ``areFromBackup``.
    func lost(
        among entries: [ChainEntry], at index: Int, of stored: PublishedKeys?, by caller: AccountAccess.Caller,
        shown: [Data], mayBeLost: Bool
    ) async throws(Denial) -> [ChainEntry] {
        guard mayBeLost || !shown.isEmpty && stored?.device(caller.device) != nil else { return [] }
        guard let stored, let known = try await proofs(of: caller.name) else { return mayBeLost ? entries : [] }
        let restoredAt: WallTime = await registers.restoreTime(of: caller.name) ?? .highest
        var lost: [ChainEntry] = []
        for (number, entry) in zip(index..., entries) {
            let proof: [UInt8] = known.proof(of: entry, identity: stored.identity)
            let isBound: Bool = known.binds(caller.device, at: number, of: stored, restoredAt: restoredAt)
            let isProven: Bool = shown.prefix(entries.count).contains { constantTimeEqual(Array($0), proof) }
            if isProven || mayBeLost && !isBound { lost.append(entry) }
        }
        return lost
    }
}
