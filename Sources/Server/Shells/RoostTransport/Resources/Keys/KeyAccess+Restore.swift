import RoostCore

extension KeyAccess {
    /// How long after a restore devices may bring back the entries that the backup lacks.
    private static let catchUpTime = TimeSpan.days(30)

    /// Whether these devices of the caller's account are from a backup that was restored lately. They may know longer
    /// chains than the nodes.
    func areFromBackup(_ devices: [DeviceID], of caller: AccountAccess.Caller) async -> Bool {
        guard let restoredAt = await registers.restoredAt, WallClock.now < restoredAt + KeyAccess.catchUpTime else {
            return false
        }
        return caller.account.devices.allSatisfy { !devices.contains($0.id) || $0.addedAt < restoredAt }
    }
}
