import RoostCore

extension DeviceChain {
    /// The devices that get messages: all but the recovery code.
    public var readers: [Listed] { devices.filter { !$0.id.isRecoveryCode } }

    /// Whether two ticks may leave a device out. The one that gave them may have been removed since.
    public var hasHadSeveralReaders: Bool { (devices + removed).count { !$0.id.isRecoveryCode } > 1 }

    /// The account's recovery code.
    public var recoveryCode: DeviceParty? {
        guard let code = devices.first(where: { $0.id.isRecoveryCode }), let keys = code.keys else { return nil }
        return DeviceParty(user: user, device: code.id, keys: keys)
    }

    /// The last recovery code, if none has followed it, and another device has ended it in this one's time.
    public func code(endedBesides device: DeviceID) -> DeviceID? {
        guard recoveryCode == nil, let code = removed.last(where: \.id.isRecoveryCode)?.id,
            let end = index(removing: code), end > index(adding: device) ?? .max
        else { return nil }
        return DeviceChain.signer(of: entries[end]) == device ? nil : code
    }

    /// The next entries, which remove some devices and then add one, unless it is listed.
    public func entries(
        removing devices: [DeviceID], adding party: DeviceParty, by own: OwnDevice
    ) throws(Refused) -> [[UInt8]] {
        var next: DeviceChain = self
        for device in devices { try next.append(try next.entry(removing: device, by: own)) }
        if keys(of: party.device) != party.keys {
            try next.append(try next.entry(adding: party.device, party.keys, by: own))
        }
        return Array(next.entries.dropFirst(entries.count))
    }

    /// Orders devices by their linking, also removed ones. Unlike names and times, no device can change that.
    public func hasAdded(_ device: DeviceID, before other: DeviceID) -> Bool {
        (index(adding: device) ?? .max) < (index(adding: other) ?? .max)
    }

    /// Whether a recovery code has added the device.
    func wasRecovered(_ device: DeviceID) -> Bool {
        guard let index = index(adding: device) else { return false }
        return DeviceChain.signer(of: entries[index]).isRecoveryCode
    }
}
