import Foundation
import NIOHTTP1
import RoostCore
import RoostEncryption

/// The backup of one device, as the nodes list it.
public struct DeviceBackup: Identifiable, Equatable, Sendable {
    /// The device that has saved it.
    public let id: RoostClient.Device.ID
    /// `nil` if the device was removed or logged out. It cannot save again, so a new code retires its backup.
    public let device: RoostClient.Device?
    /// Whether only a replaced code opens it. Then it is retired with its device.
    public let needsEarlierCode: Bool
    /// When the nodes delete it, if it is retired. Only a take-over reads it then.
    public private(set) var retiredUntil: Date?

    /// The backups that a take-over with this code may read: those that are retired, and the account's present ones.
    public static func all(of client: RoostClient, code: String) async throws(RoostClient.Failure) -> [DeviceBackup] {
        var found: [DeviceBackup] = try await all(of: client)
        let chain: DeviceChain = try await client.ownChain()
        for one in try await RetiredBackup.all(of: client, code: code) {
            guard let last = one.versions.last, !found.contains(where: { $0.id == one.writer.rawValue }) else {
                continue
            }
            let end: Date = Date(milliseconds: last.untilMs)
            found.append(DeviceBackup(id: one.writer.rawValue, device: nil, needsEarlierCode: false, retiredUntil: end))
        }
        // Those of an earlier identity come first.
        let isKnown: (DeviceBackup) -> Bool = { chain.hasAdded(DeviceID($0.id), before: 0) }
        return found.filter { !isKnown($0) }
            + found.filter(isKnown).sorted { chain.hasAdded(DeviceID($0.id), before: DeviceID($1.id)) }
    }

    static func all(of client: RoostClient) async throws(RoostClient.Failure) -> [DeviceBackup] {
        // This waits for the connection, which tells the client if its login has ended.
        try await client.refreshKeys(of: client.ownDevice().user)
        let (chain, own): (DeviceChain, OwnDevice) = try await (client.ownChain(), client.ownDevice())
        let devices: [RoostClient.Device] = try await client.request(
            .GET, "/v1/devices", as: RoostClient.DeviceList.self
        )
        .devices(linked: chain.readers.map(\.id), current: own.device).filter { $0.isLinked && $0.addedAt != nil }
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
    /// Whether a take-over also reads the overwritten versions of each backup, as after a thief has emptied one. It
    /// then obeys no deletion in a backup, and the oldest text of a message counts. Erased conversations and the
    /// account's own deleted messages come back on this device.
    public var readsEarlierVersions: Bool = false

    /// Creates a selection.
    public init(leftOut: Set<RoostClient.Device.ID> = [], earlierCodes: [String] = [], skipsDamage: Bool = false) {
        self.leftOut = leftOut
        self.earlierCodes = earlierCodes
        self.skipsDamage = skipsDamage
    }

    func includes(_ id: RoostClient.Device.ID) -> Bool { !leftOut.contains(id) && shown?.contains(id) != false }
}
