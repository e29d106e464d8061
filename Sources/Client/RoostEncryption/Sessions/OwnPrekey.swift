import RoostCore

/// A prekey of this device, with its private half.
public struct OwnPrekey: Equatable, Sendable {
    /// Its number, which is never used again.
    public let id: UInt32
    let agreement: SecretBytes
    /// The seed of ML-KEM-768.
    let kem: SecretBytes
    /// The bytes for the server.
    public let published: [UInt8]
    /// The sessions that were begun with it. None may begin twice.
    public internal(set) var sessions: [SessionID] = []
    /// When the server confirmed it.
    public internal(set) var uploadedAt: WallTime?

    /// Creates a prekey from its private half: 32 bytes, and a seed of 64 bytes.
    public init(id: UInt32, agreement: SecretBytes, kem: SecretBytes, own: OwnDevice) throws(Refused) {
        self.id = id
        self.agreement = agreement
        self.kem = kem
        let fields = [UInt8](
            joining: .u32(id), try Primitives.agreementPublic(agreement), try Primitives.kemPublic(kem))
        let signed = CheckedPrekey.signed(fields, user: own.user, device: own.device)
        published = fields + (try own.sign(signed, label: "Roost 1 prekey"))
    }

    /// The two public keys, as the session key binds them.
    var publicKeys: [UInt8] { Array(published[4..<1220]) }
}

/// The prekeys of this device, oldest first. The last one is never deleted, so that no id comes again.
public struct OwnPrekeys: Equatable, Sendable {
    /// How long a prekey is offered, and how long its private half is kept after that.
    public static let lifetime = TimeSpan.days(7)

    /// The prekeys.
    public private(set) var all: [OwnPrekey] = []

    /// Creates an empty list.
    public init() {}

    /// Creates a list of prekeys, oldest first.
    public init(_ all: [OwnPrekey]) {
        self.all = all
    }

    /// Makes the next prekey. Save it before you upload its public half. Its id is higher than `taken`.
    public mutating func create(for own: OwnDevice, above taken: UInt32 = 0, random: inout some Randomness)
        throws(Refused) -> OwnPrekey
    {
        let agreement = SecretBytes(random.bytes(32))
        let id = max(all.last?.id ?? 0, taken) &+ 1
        let prekey = try OwnPrekey(id: id, agreement: agreement, kem: SecretBytes(random.bytes(64)), own: own)
        all.append(prekey)
        return prekey
    }

    /// Whether a new prekey must be made, or the last one uploaded. The second case follows an interrupted upload.
    public func isDue(now: WallTime) -> Bool {
        guard let uploadedAt = all.last?.uploadedAt else { return true }
        return now.since(uploadedAt) >= OwnPrekeys.lifetime
    }

    /// The server has stored the prekey.
    public mutating func uploaded(_ id: UInt32, now: WallTime) {
        guard let index = all.firstIndex(where: { $0.id == id }), all[index].uploadedAt == nil else { return }
        all[index].uploadedAt = now
    }

    /// Deletes private halves a week after their replacement was uploaded. Call it at `drained`: messages that were
    /// sent before the replacement have arrived then.
    public mutating func deleteOld(now: WallTime) {
        let replacements = all.dropFirst().map(\.uploadedAt) + [nil]
        all = zip(all, replacements).filter { _, replacedAt in
            replacedAt.map { now.since($0) < OwnPrekeys.lifetime } ?? true
        }.map(\.0)
    }

    /// The prekey with this id.
    public func prekey(_ id: UInt32) throws(Refused) -> OwnPrekey {
        guard let prekey = all.first(where: { $0.id == id }) else {
            throw Refused(.prekey, "prekey \(id) is unknown or deleted")
        }
        return prekey
    }

    /// Remembers that a session was begun with a prekey.
    mutating func use(_ id: UInt32, for session: SessionID) {
        guard let index = all.firstIndex(where: { $0.id == id }) else { return }
        all[index].sessions.append(session)
    }
}
