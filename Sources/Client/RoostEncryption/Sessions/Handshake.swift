import RoostCore

/// Layer 3: two devices agree on a session key. This is PQXDH without one-time keys.
public struct Handshake: Equatable, Sendable {
    /// The new session.
    public let session: SessionID
    /// The state of this side.
    public let ratchet: Ratchet
    /// What the other side needs. Messages carry it until something was read on the session; `nil` on the other side.
    public let opening: [UInt8]?

    /// The length of an opening.
    public static let openingBytes = 1124

    /// Begins a session with another device.
    public init(
        from own: OwnDevice, to peer: DeviceParty, _ prekey: CheckedPrekey, random: inout some Randomness
    ) throws(Refused) {
        let ephemeral = SecretBytes(random.bytes(32))
        let ephemeralPublic = try Primitives.agreementPublic(ephemeral)
        let encapsulation = try random.encapsulate(prekey.kem)
        let secrets = [UInt8](
            joining: try Primitives.agree(own.agreement, prekey.agreement).bytes,
            try Primitives.agree(ephemeral, peer.keys.agreement).bytes,
            try Primitives.agree(ephemeral, prekey.agreement).bytes, encapsulation.secret.bytes)
        let (id, key) = Handshake.sessionKey(
            own.party, peer, prekey.agreement + prekey.kem, ephemeralPublic, encapsulation.ciphertext, secrets)
        session = id
        opening = [UInt8](joining: ephemeralPublic, .u32(prekey.id), encapsulation.ciphertext)
        ratchet = try Ratchet(firstSide: key, secret: SecretBytes(random.bytes(32)), remote: prekey.agreement)
    }

    /// Accepts a session that another device has begun, with the prekey that the opening names.
    public init(
        from peer: DeviceParty, to own: OwnDevice, _ prekey: OwnPrekey, opening: [UInt8]
    ) throws(Refused) {
        let fields = try Opening(opening)
        let secrets = [UInt8](
            joining: try Primitives.agree(prekey.agreement, peer.keys.agreement).bytes,
            try Primitives.agree(own.agreement, fields.ephemeral).bytes,
            try Primitives.agree(prekey.agreement, fields.ephemeral).bytes,
            try Primitives.decapsulate(fields.ciphertext, seed: prekey.kem).bytes)
        let (id, key) = Handshake.sessionKey(
            peer, own.party, prekey.publicKeys, fields.ephemeral, fields.ciphertext, secrets)
        guard !prekey.sessions.contains(id) else { throw Refused(.replay, "this session was begun before") }
        session = id
        self.opening = nil
        ratchet = Ratchet(secondSide: key, secret: prekey.agreement)
    }

    private static func sessionKey(
        _ first: DeviceParty, _ second: DeviceParty, _ prekey: [UInt8], _ ephemeral: [UInt8], _ ciphertext: [UInt8],
        _ secrets: [UInt8]
    ) -> (SessionID, SecretBytes) {
        let transcript = Primitives.hash(
            [UInt8](joining: .text("Roost 1 session"), first.who, second.who, prekey, ephemeral, ciphertext))
        let key = Primitives.hkdf(SecretBytes(secrets), salt: [], info: transcript, length: 32)
        return (SessionID(transcript: transcript), key)
    }

    /// The fields of an opening.
    struct Opening {
        let ephemeral: [UInt8]
        let prekey: UInt32
        let ciphertext: [UInt8]

        init(_ bytes: [UInt8]) throws(Refused) {
            var reader = FieldReader(bytes)
            ephemeral = try reader.take(32)
            prekey = try reader.u32()
            ciphertext = try reader.take(1088)
            try reader.end()
        }
    }
}
