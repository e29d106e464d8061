import RoostCore

/// The sender key of this device in one group.
public struct OwnSenderKey: Equatable, Sendable {
    /// How long a sender key is used.
    public static let lifetime = TimeSpan.days(7)

    /// What the readers get.
    public internal(set) var key: SenderKey
    let signing: SecretBytes
    /// The devices that have the key.
    public private(set) var holders: Set<Reader> = []
    /// When it was made.
    public let madeAt: WallTime

    /// Creates a key from its random values.
    public init(chain: SecretBytes, signing: SecretBytes, madeAt: WallTime) throws(Refused) {
        key = SenderKey(chain: chain, next: 0, publicKey: try Primitives.signingPublic(signing))
        self.signing = signing
        self.madeAt = madeAt
    }

    init(key: SenderKey, signing: SecretBytes, holders: Set<Reader>, madeAt: WallTime) {
        self.key = key
        self.signing = signing
        self.holders = holders
        self.madeAt = madeAt
    }

    /// Prepares the key for the next message. A new one is made if a reader has gone, after 1,000 messages, and after a
    /// week.
    ///
    /// - Parameters:
    ///   - current: the last key.
    ///   - readers: all devices of the members but this one.
    ///   - now: the current time.
    ///   - random: the source of new keys.
    /// - Throws: An error of the random source.
    /// - Returns: The key, and the readers that lack it. Send them `group keys` first.
    public static func prepare(
        _ current: OwnSenderKey?, for readers: [Reader], now: WallTime, random: inout some Randomness
    ) throws(Refused) -> (key: OwnSenderKey, missing: [Reader]) {
        let readers = Set(readers)
        var next: OwnSenderKey
        if let current, current.holders.isSubset(of: readers), current.key.next < Ratchet.chainMax,
            now.since(current.madeAt) < lifetime
        {
            next = current
        } else {
            let signing = SecretBytes(random.bytes(32))
            next = try OwnSenderKey(chain: SecretBytes(random.bytes(32)), signing: signing, madeAt: now)
        }
        let missing = readers.subtracting(next.holders).sorted()
        next.holders = readers
        return (next, missing)
    }
}
