import RoostCore

/// Protects the devices in an account's chain from somebody who has only another device, or only the password.
struct LinkedDevices: Sendable {
    let keys: KeyAccess
    let passwords: PasswordCheck

    /// The devices that the account's chain lists.
    func all(of name: UserName) async throws(Denial) -> [DeviceID] {
        try await keys.keys(of: name)?.devices.map(\.id) ?? []
    }

    /// The device that makes room for a new one; `nil` if there is room. A linked one goes last, so that logins from
    /// private windows do not push out the only device with keys.
    func spare(of account: Account) async throws(Denial) -> DeviceID? {
        guard account.devices.count >= Limits.devicesMax else { return nil }
        let linked: [DeviceID] = try await all(of: account.name)
        let others: [Account.Device] = account.devices.filter { !linked.contains($0.id) }
        let candidates: [Account.Device] = others.isEmpty ? account.devices : others
        return candidates.min { max($0.seenAt, $0.addedAt) < max($1.seenAt, $1.addedAt) }?.id
    }

    /// Throws unless the caller may remove or silence a device. For another linked one, it needs the password.
    func allowEnding(
        _ device: DeviceID, by caller: AccountAccess.Caller, password: () async throws -> String?
    ) async throws {
        guard device != caller.device, caller.account.devices.contains(where: { $0.id == device }),
            try await all(of: caller.name).contains(device)
        else { return }
        try await passwords.allow([.endDevice], to: caller, password: try await password())
    }

    /// Throws unless a device may get a new token. One that is linked, or has asked to be, must send its present token
    /// or sign a challenge.
    func allowRenewing(
        _ device: Account.Device, of account: Account, token: AccessToken?, signature: [UInt8]
    ) async throws(Denial) {
        if let token, token.device == device.id, account.isToken(token) { return }
        guard let key = try await signingKey(of: device.id, account.name) else { return }
        // It changes with the token, so a signature works once and no node has to remember anything.
        let challenge = SHA256.hash(Array("Roost 1 login challenge".utf8) + device.secretHash)
        var signed = [UInt8(account.name.text.utf8.count)] + Array(account.name.text.utf8)
        withUnsafeBytes(of: device.id.rawValue.bigEndian) { signed += $0 }
        guard Ed25519.isSignature(signature, by: key, label: "Roost 1 login", signed + challenge) else {
            throw .unprovenDevice(challenge: challenge)
        }
    }

    private func signingKey(of device: DeviceID, _ name: UserName) async throws(Denial) -> [UInt8]? {
        let published = try await keys.keys(of: name)
        if let listed = published?.device(device) { return listed.signingKey }
        guard let link = published?.link, link.device == device else { return nil }
        return Array(link.keys.prefix(Ed25519.keyBytes))
    }
}
