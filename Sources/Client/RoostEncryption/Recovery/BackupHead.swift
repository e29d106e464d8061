import RoostCore

/// The encryption of the file that names the parts of a backup. Its writer needs no secret of the recovery code.
public enum BackupHead {
    private static let format: UInt8 = 1

    /// Encrypts and signs a head. `prekey` is the published one of `code`.
    public static func seal(
        _ json: [UInt8], by own: OwnDevice, for code: DeviceParty, prekey: [UInt8], random: inout some Randomness
    ) throws(Refused) -> [UInt8] {
        let checked = try CheckedPrekey(prekey, of: code)
        let ephemeral = SecretBytes(random.bytes(32))
        let kem: Encapsulation = try random.encapsulate(checked.kem)
        let start = [UInt8](joining: .u8(format), try Primitives.agreementPublic(ephemeral), kem.ciphertext)
        let key = key(try Primitives.agree(ephemeral, checked.agreement), kem.secret, own.user, own.device)
        let body: [UInt8] = start + Primitives.seal(json, key: key, aad: start)
        return body + (try own.sign(body, label: "Roost 1 backup"))
    }

    /// Opens a head of `writer`, which is or was in the chain.
    public static func open(
        _ head: [UInt8], of writer: DeviceID, in chain: DeviceChain, with keys: RecoveryKeys
    ) throws(Refused) -> [UInt8] {
        guard let index = chain.index(adding: writer) else { throw Refused(.device, "its writer is not in the chain") }
        return try open(head, of: writer, addedBy: chain.entries[index], with: keys)
    }

    /// Opens a retired head. Its chain may be gone, so `entries` lead from the first one to the writer's, each signed
    /// by the device before. The code's keys depend on the first, so the server cannot begin with one of its own.
    public static func open(
        _ head: [UInt8], of user: UserName, entries: [[UInt8]], with code: RecoveryCode
    ) throws(Refused) -> [UInt8] {
        guard let first = entries.first, let last = entries.last, let writer = writer(of: entries) else {
            throw Refused(.chain, "its entries do not all add a device")
        }
        for (signer, entry) in zip(entries, entries.dropFirst()) {
            try Primitives.check(
                Array(entry.suffix(64)), of: Array(entry.dropLast(64)), label: "Roost 1 entry",
                key: Array(signer[41..<73]))
        }
        return try open(head, of: writer, addedBy: last, with: code.keys(of: user, identity: Primitives.hash(first)))
    }

    /// The device that the last entry adds; `nil` unless all add one.
    public static func writer(of entries: [[UInt8]]) -> DeviceID? {
        guard let last = entries.last, entries.allSatisfy({ $0.count == 177 && $0[32] == 1 }) else { return nil }
        let id: UInt64 = last[33..<41].reduce(0) { $0 << 8 | UInt64($1) }
        return DeviceID(id)
    }

    private static func open(
        _ head: [UInt8], of writer: DeviceID, addedBy entry: [UInt8], with keys: RecoveryKeys
    ) throws(Refused) -> [UInt8] {
        let body = Array(head.dropLast(64))
        try Primitives.check(
            Array(head.suffix(64)), of: body, label: "Roost 1 backup", key: Array(entry[41..<73]))
        var reader = FieldReader(body)
        guard try reader.u8() == format else { throw Refused(.format, "a newer app has written it") }
        let shared: SecretBytes = try Primitives.agree(keys.prekey.agreement, try reader.take(32))
        let kem: SecretBytes = try Primitives.decapsulate(try reader.take(1088), seed: keys.prekey.kem)
        let start = Array(body.dropLast(reader.left))
        return try Primitives.open(try reader.rest(), key: key(shared, kem, keys.own.user, writer), aad: start)
    }

    private static func key(_ shared: SecretBytes, _ kem: SecretBytes, _ user: UserName, _ id: DeviceID) -> SecretBytes
    {
        let info = [UInt8](joining: .text("Roost 1 backup"), .text(user), .u64(id))
        return Primitives.hkdf(SecretBytes(shared.bytes + kem.bytes), salt: [], info: info, length: 32)
    }
}
