import RoostCore

/// The public keys of a device.
public struct DeviceKeys: Hashable, Sendable {
    /// The Ed25519 key that checks the device's signatures, 32 bytes.
    public let signing: [UInt8]
    /// The X25519 key that agrees on secrets with the device, 32 bytes.
    public let agreement: [UInt8]

    /// Creates the keys of a device; `nil` if a length is wrong.
    public init?(signing: [UInt8], agreement: [UInt8]) {
        guard signing.count == DeviceKeys.keyBytes, agreement.count == DeviceKeys.keyBytes else { return nil }
        self.signing = signing
        self.agreement = agreement
    }

    /// Reads both keys, one after the other.
    init?(joined: [UInt8]) {
        self.init(signing: Array(joined.prefix(Self.keyBytes)), agreement: Array(joined.dropFirst(Self.keyBytes)))
    }

    static let keyBytes = 32

    /// Both keys, one after the other.
    var bytes: [UInt8] { signing + agreement }

    init(from reader: inout FieldReader) throws(Refused) {
        signing = try reader.take(DeviceKeys.keyBytes)
        agreement = try reader.take(DeviceKeys.keyBytes)
    }
}

/// A device of an account, as the other side of a session sees it.
public struct DeviceParty: Hashable, Sendable {
    /// The account.
    public let user: UserName
    /// The device.
    public let device: DeviceID
    /// Its public keys.
    public let keys: DeviceKeys

    /// Creates a party.
    public init(user: UserName, device: DeviceID, keys: DeviceKeys) {
        self.user = user
        self.device = device
        self.keys = keys
    }

    /// The bytes that a session key binds.
    public var who: [UInt8] { [UInt8](joining: .text(user), .u64(device), keys.bytes) }
}
