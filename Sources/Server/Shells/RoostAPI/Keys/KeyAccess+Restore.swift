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
}
