import RoostCore

/// A device of an account, as its user sees it.
public struct DeviceAnswer: Codable, Equatable, Sendable {
    /// The device's id, decimal.
    public let device: String
    /// The user's name for the device; may be empty.
    public let name: String
    /// When the device was added, in milliseconds since 1970, decimal.
    public let addedAtMs: String
    /// Whether the device itself sent the request. Absent when the request did not come from a device.
    public var current: Bool?

    package init(recoveryCode id: DeviceID, at now: WallTime) {
        (device, name, addedAtMs, current) = (String(id), "Recovery code", String(now), false)
    }

    package init(_ device: Account.Device, askedBy caller: DeviceID? = nil) {
        self.device = String(device.id)
        name = device.name.text
        addedAtMs = String(device.addedAt)
        current = caller.map { $0 == device.id }
    }
}
