import RoostCore

/// This device with its private keys, which never leave it.
public struct OwnDevice: Equatable, Sendable {
    /// The account, the device's id and its public keys.
    public let party: DeviceParty
    let signing: SecretBytes
    let agreement: SecretBytes

    /// Creates a device from its private keys of 32 bytes each.
    public init(
        user: UserName, device: DeviceID, signing: SecretBytes, agreement: SecretBytes
    ) throws(Refused) {
        let signingPublic = try Primitives.signingPublic(signing)
        let agreementPublic = try Primitives.agreementPublic(agreement)
        guard let keys = DeviceKeys(signing: signingPublic, agreement: agreementPublic) else {
            throw Refused(.format, "a public key has 32 bytes")
        }
        party = DeviceParty(user: user, device: device, keys: keys)
        self.signing = signing
        self.agreement = agreement
    }

    /// Makes the keys of a new device. `device` is the id that the server gave to it.
    public init(user: UserName, device: DeviceID, random: inout some Randomness) throws(Refused) {
        let signing = SecretBytes(random.bytes(32))
        try self.init(user: user, device: device, signing: signing, agreement: SecretBytes(random.bytes(32)))
    }

    /// The account.
    public var user: UserName { party.user }
    /// The device's id.
    public var device: DeviceID { party.device }
    /// The public keys.
    public var keys: DeviceKeys { party.keys }

    func sign(_ data: [UInt8], label: StaticString) throws(Refused) -> [UInt8] {
        try Primitives.sign(data, label: label, key: signing)
    }
}
