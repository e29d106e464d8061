import RoostCore

/// The code with which a person gets their identity and their backups back: 140 random bits and a checksum.
public struct RecoveryCode: Equatable, Sendable {
    private static let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".utf8)
    private static let randomLength = 28
    /// The digits that a code never has, and the letters that look like them.
    private static let lookalikes = Dictionary(uniqueKeysWithValues: zip("018".utf8, "OIB".utf8))

    private let characters: SecretBytes

    /// Makes a new code.
    public init(random: inout some Randomness) {
        characters = RecoveryCode.completing(RecoveryCode.spell(random.bytes(RecoveryCode.randomLength)))
    }

    /// Reads a code in either case. It ignores everything but ASCII letters and digits.
    public init(typed: String) throws(Refused) {
        let read: [UInt8] = typed.utf8.map { (97...122).contains($0) ? $0 - 32 : RecoveryCode.lookalikes[$0] ?? $0 }
            .filter { (48...57).contains($0) || (65...90).contains($0) }
        guard read.count == 32 else { throw Refused(.format, "a recovery code has 32 letters and digits") }
        characters = RecoveryCode.completing(Array(read.prefix(RecoveryCode.randomLength)))
        guard characters.bytes == read else { throw Refused(.format, "the recovery code has a typing error") }
    }

    private static func spell(_ bytes: some Sequence<UInt8>) -> [UInt8] { bytes.map { alphabet[Int($0 & 31)] } }

    private static func completing(_ start: [UInt8]) -> SecretBytes {
        SecretBytes(start + spell(Primitives.hash(start).prefix(4)))
    }

    /// The code itself, in groups of four. Keep it out of logs.
    public var shown: String {
        stride(from: 0, to: characters.bytes.count, by: 4)
            .map { String(decoding: characters.bytes[$0..<$0 + 4], as: UTF8.self) }.joined(separator: " ")
    }

    /// The keys of the code. Its id and its signing key do not depend on the identity, which needs a login.
    public func keys(of user: UserName, identity: [UInt8]) throws(Refused) -> RecoveryKeys {
        var first = Primitives.hkdf(characters, salt: .text(user), info: .text("Roost 1 recovery"), length: 36).bytes
        // WebKit refuses a key that begins with zero.
        first[0] |= 1
        let rest = Primitives.hkdf(characters, salt: identity, info: .text("Roost 1 recovery keys"), length: 128).bytes
        let id: UInt64 = first[32...].reduce(DeviceID.recoveryMark) { $0 << 8 | UInt64($1) }
        let own = try OwnDevice(
            user: user, device: DeviceID(id), signing: SecretBytes(Array(first[..<32])),
            agreement: SecretBytes(Array(rest[..<32])))
        let prekey = try OwnPrekey(
            id: 1, agreement: SecretBytes(Array(rest[32..<64])), kem: SecretBytes(Array(rest[64...])), own: own)
        return RecoveryKeys(own: own, prekey: prekey)
    }
}

/// What a recovery code derives. No device stores it.
public struct RecoveryKeys: Sendable {
    /// The code as a member of the chain.
    public let own: OwnDevice
    /// Devices encrypt their backups for it.
    public let prekey: OwnPrekey

    /// Shows the nodes that the login of this device has the code, and may see its retired backups.
    public func proof(for device: DeviceID) throws(Refused) -> [UInt8] {
        try own.sign(Array(String(device).utf8), label: "Roost 1 retired")
    }

    /// Whether the chain lists these keys. Then it is genuine: the server cannot derive them for another identity.
    public func isListed(in chain: DeviceChain) -> Bool { chain.keys(of: own.device) == own.keys }
}
