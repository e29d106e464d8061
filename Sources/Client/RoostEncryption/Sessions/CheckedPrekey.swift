import RoostCore

/// Layer 2: the published half of a prekey. With it, others begin a session while the device is offline.
public struct CheckedPrekey: Equatable, Sendable {
    /// The length of a published prekey.
    public static let byteCount = 1284

    /// Counts from 1 for each device.
    public let id: UInt32
    /// The X25519 key.
    public let agreement: [UInt8]
    /// The ML-KEM-768 key.
    public let kem: [UInt8]

    /// Checks a prekey from the server. `party` is the device that it must belong to, with the keys in its chain.
    public init(_ published: [UInt8], of party: DeviceParty) throws(Refused) {
        guard published.count == CheckedPrekey.byteCount else {
            throw Refused(.format, "a prekey has \(CheckedPrekey.byteCount) bytes")
        }
        var reader = FieldReader(published)
        id = try reader.u32()
        agreement = try reader.take(32)
        kem = try reader.take(1184)
        let fields = Array(published.dropLast(reader.left))
        try Primitives.check(
            try reader.rest(), of: CheckedPrekey.signed(fields, user: party.user, device: party.device),
            label: "Roost 1 prekey", key: party.keys.signing)
        // A device can sign keys that are none. Found here, they concern only this device, and not a whole message.
        let probe = SecretBytes([UInt8](repeating: 1, count: 32))
        for key in [agreement, party.keys.agreement] { _ = try Primitives.agree(probe, key) }
        try Primitives.checkKem(kem)
    }

    static func signed(_ fields: [UInt8], user: UserName, device: DeviceID) -> [UInt8] {
        [UInt8](joining: .text(user), .u64(device), fields)
    }
}
