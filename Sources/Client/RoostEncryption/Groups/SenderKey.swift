import RoostCore

/// Layer 7, second half: opens the messages of one device to one group, from ``next`` on. Readers get the chain key as
/// it is, never an earlier one.
public struct SenderKey: Equatable, Sendable {
    let chain: SecretBytes
    /// The number of the next message.
    public let next: UInt32
    /// The Ed25519 key that checks the messages. It was made for this sender key only.
    public let publicKey: [UInt8]

    /// Creates a key.
    public init(chain: SecretBytes, next: UInt32, publicKey: [UInt8]) {
        self.chain = chain
        self.next = next
        self.publicKey = publicKey
        id = SenderKeyID(publicKey: publicKey)
    }

    /// The name of the key in messages.
    public let id: SenderKeyID

    /// The key of message `number`, and the sender key after it.
    func step(to number: UInt32) -> (messageKey: SecretBytes, after: SenderKey) {
        var step = Ratchet.chainStep(chain)
        for _ in next..<max(next, number) { step = Ratchet.chainStep(step.next) }
        return (step.key, SenderKey(chain: step.next, next: number + 1, publicKey: publicKey))
    }
}

/// The first eight bytes of the hash of a sender key's public key.
public struct SenderKeyID: Hashable, Sendable {
    let number: UInt64

    init(_ number: UInt64) {
        self.number = number
    }

    init(publicKey: [UInt8]) {
        number = Primitives.hash(publicKey).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }
}
