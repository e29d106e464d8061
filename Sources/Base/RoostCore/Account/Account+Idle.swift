/// Removal of idle devices. An idle device keeps messages waiting, and a thief of the device can read along.
///
/// A device is only removed when another device of the account connects. So the last device of an account stays:
/// someone who returns after a year finds all pending messages.
extension Account {
    /// A device that will be removed soon, as reported to the account's other devices.
    public struct EndingDevice: Equatable, Sendable {
        /// The device.
        public let id: DeviceID
        /// The name that the user gave it.
        public let name: String
        /// When it last connected, or was added.
        public let seenAt: WallTime
        /// The earliest time of its removal.
        public let endsAt: WallTime

        /// Creates an entry.
        public init(id: DeviceID, name: String, seenAt: WallTime, endsAt: WallTime) {
            self.id = id
            self.name = name
            self.seenAt = seenAt
            self.endsAt = endsAt
        }
    }

    /// Records a connection of a device, to the day. Also checks the other devices: one that was idle for too long is
    /// removed after a warning of ``Limits/idleWarningDays``.
    /// - Parameters:
    ///   - id: the device that connected.
    ///   - now: the time, in milliseconds since 1970.
    ///   - idleDays: how many days a device can be idle; 0 for no limit.
    public mutating func visit(by id: DeviceID, wallTime now: WallTime, idleDays: Int) {
        guard idleDays > 0, devices.contains(where: { $0.id == id }) else { return }
        // A clock that is far off must not write an account that no reader accepts.
        let now = min(now, .highest)
        for place in devices.indices where devices[place].seenAt == Device.unknownVisit { devices[place].seenAt = now }
        devices.removeAll { device in
            device.id != id && device.warnedAt > 0 && Account.end(of: device, idleDays: idleDays) <= now
        }
        let warning = TimeSpan.days(min(Limits.idleWarningDays, idleDays))
        for place in devices.indices {
            let device = devices[place]
            if device.id == id {
                let isNews = now >= device.seenAt + .days(1)
                if isNews || device.warnedAt > 0 { devices[place].seenAt = now }
                devices[place].warnedAt = 0
            } else if device.warnedAt == 0, now + warning >= device.lastUsedAt + .days(idleDays) {
                devices[place].warnedAt = now
            }
        }
    }

    /// Counts the end of a lost time as a visit of each device. Otherwise the first one to connect could remove the
    /// others as idle.
    public mutating func renewVisits(at time: WallTime) {
        guard devices.count > 1 else { return }
        for place in devices.indices {
            if time >= devices[place].seenAt + .days(1) { devices[place].seenAt = time }
            if devices[place].warnedAt < time { devices[place].warnedAt = 0 }
        }
    }

    /// The devices that will be removed soon unless they connect.
    public func endingDevices(idleDays: Int) -> [EndingDevice] {
        guard idleDays > 0 else { return [] }
        return devices.filter { $0.warnedAt > 0 }.map { device in
            EndingDevice(
                id: device.id, name: device.name.text, seenAt: device.lastUsedAt,
                endsAt: Account.end(of: device, idleDays: idleDays))
        }
    }

    /// When a warned device is removed: both its idle time and the warning time must be over.
    private static func end(of device: Device, idleDays: Int) -> WallTime {
        max(device.lastUsedAt + .days(idleDays), device.warnedAt + .days(min(Limits.idleWarningDays, idleDays)))
    }
}

extension Account.Device {
    /// The `seenAt` of a device of release 0.1, which recorded no visits. It is idle from the account's next one.
    static let unknownVisit: WallTime = 1

    /// When it last connected or was added.
    var lastUsedAt: WallTime { max(seenAt, addedAt) }
}
