import Foundation
import RoostCore
import RoostEncryption

/// The backup of one device, as the nodes list it.
public struct DeviceBackup: Identifiable, Equatable, Sendable {
    /// The device that has saved it.
    public let id: RoostClient.Device.ID
    /// `nil` if the device was removed or logged out. It cannot save again, so a new code deletes its backup.
    public let device: RoostClient.Device?
    /// Whether only a replaced code opens it. Then it goes with its device.
    public let needsEarlierCode: Bool

    static func all(of client: RoostClient) async throws(RoostClient.Failure) -> [DeviceBackup] {
        // This waits for the connection, which tells the client if its login has ended.
        try await client.refreshKeys(of: client.ownDevice().user)
        let devices: [RoostClient.Device] = try await client.devices().filter { $0.isLinked && $0.addedAt != nil }
        let chain: DeviceChain = try await client.ownChain()
        let all: [DeviceBackup] = try await client.backupListing().backups.compactMap { listed in
            guard let id = UInt64(listed.device) else { return nil }
            return DeviceBackup(
                id: id, device: devices.first { $0.id == id },
                needsEarlierCode: DeviceID(listed.code) != chain.recoveryCode?.device)
        }
        return all.sorted { chain.hasAdded(DeviceID($0.id), before: DeviceID($1.id)) }
    }
}

/// Which backups are read.
public struct BackupSelection: Sendable {
    /// Devices whose backups are not read. That of a stolen one could delete or change the messages of the others.
    public var leftOut: Set<RoostClient.Device.ID>
    /// The devices whose backups the person was shown. If it is set, one that appears afterwards is not read.
    public var shown: Set<RoostClient.Device.ID>?
    /// Replaced codes, for the backups that need them.
    public var earlierCodes: [String]
    /// Whether the rest of a damaged backup is read. Otherwise ``RoostClient/Failure/backupDamaged`` is thrown.
    public var skipsDamage: Bool

    /// Creates a selection.
    public init(leftOut: Set<RoostClient.Device.ID> = [], earlierCodes: [String] = [], skipsDamage: Bool = false) {
        self.leftOut = leftOut
        self.earlierCodes = earlierCodes
        self.skipsDamage = skipsDamage
    }

    func includes(_ id: RoostClient.Device.ID) -> Bool { !leftOut.contains(id) && shown?.contains(id) != false }
}
