/// Layer 4: the Double Ratchet of one session.
///
/// A call that throws changes nothing. Still work on a copy, and keep it only if the message opens: a forged header
/// must change nothing either.
public struct Ratchet: Equatable, Sendable {
    /// The key of a message that was skipped and may still arrive.
    struct Skipped: Equatable, Sendable {
        let remote: [UInt8]
        let number: UInt32
        let key: SecretBytes
    }

    /// The maximum number of messages in a chain.
    public static let chainMax: UInt32 = 1000
    /// The maximum number of kept keys.
    public static let skippedMax = 2000

    /// The root key.
    public internal(set) var root: SecretBytes
    /// The private ratchet key of this side.
    var secret: SecretBytes
    /// The other side's ratchet key; `nil` until the second side has read something.
    var remote: [UInt8]?
    /// If `nil`, the next message begins a new chain.
    public internal(set) var sendChain: SecretBytes?
    var readChain: SecretBytes?
    /// Messages in the sending chain.
    public internal(set) var sent: UInt32 = 0
    /// Messages in the reading chain, read or skipped.
    var read: UInt32 = 0
    /// Messages in the previous sending chain.
    var sentBefore: UInt32 = 0
    /// Oldest first.
    var skipped: [Skipped] = []

    /// The side that begins. `secret` is random, and `remote` is the X25519 key of the other side's prekey.
    init(firstSide sessionKey: SecretBytes, secret: SecretBytes, remote: [UInt8]) throws(Refused) {
        let shared = try Primitives.agree(secret, remote)
        let (root, chain) = Ratchet.rootStep(sessionKey, shared)
        self.root = root
        self.secret = secret
        self.remote = remote
        sendChain = chain
    }

    /// The other side. `secret` is the private X25519 key of its prekey.
    init(secondSide sessionKey: SecretBytes, secret: SecretBytes) {
        root = sessionKey
        self.secret = secret
    }

    /// The number of keys that are kept for messages which may still arrive.
    public var skippedCount: Int { skipped.count }

    /// Whether another message can be sent.
    public var hasRoom: Bool { sendChain == nil || sent < Ratchet.chainMax }

    // MARK: Sending

    /// The header and the key of the next message.
    public mutating func next(
        random: inout some Randomness
    ) throws(Refused) -> (header: RatchetHeader, key: SecretBytes) {
        guard hasRoom else { throw Refused(.session, "this chain is full: begin a new session") }
        var next = self
        let chain: SecretBytes
        if let sendChain {
            chain = sendChain
        } else {
            guard let remote else { throw Refused(.session, "nothing was read on this session yet") }
            next.secret = SecretBytes(random.bytes(32))
            (next.root, chain) = Ratchet.rootStep(root, try Primitives.agree(next.secret, remote))
        }
        let header = RatchetHeader(
            key: try Primitives.agreementPublic(next.secret), before: sentBefore, number: sent)
        let step = Ratchet.chainStep(chain)
        next.sendChain = step.next
        next.sent += 1
        self = next
        return (header, step.key)
    }

    // MARK: Reading

    /// The key of a message that arrived.
    public mutating func key(for header: RatchetHeader) throws(Refused) -> SecretBytes {
        if let late = skipped.firstIndex(where: { $0.number == header.number && $0.remote == header.key }) {
            return skipped.remove(at: late).key
        }
        guard header.number < Ratchet.chainMax, header.before <= Ratchet.chainMax else {
            throw Refused(.format, "a chain has at most \(Ratchet.chainMax) messages")
        }
        var next = self
        var chain: SecretBytes
        if let readChain, header.key == remote {
            chain = readChain
        } else {
            // Nobody makes a new ratchet key twice without an answer in between.
            guard remote == nil || sendChain != nil else { throw Refused(.tampered, "a ratchet key came too early") }
            if let readChain, let remote { _ = next.skip(readChain, of: remote, until: header.before) }
            (next.root, chain) = Ratchet.rootStep(root, try Primitives.agree(secret, header.key))
            next.remote = header.key
            next.read = 0
            next.sentBefore = sent
            next.sent = 0
            next.sendChain = nil
        }
        guard header.number >= next.read else { throw Refused(.duplicate, "this message was read before") }
        chain = next.skip(chain, of: header.key, until: header.number)
        let step = Ratchet.chainStep(chain)
        next.readChain = step.next
        next.read = header.number + 1
        self = next
        return step.key
    }

    /// Keeps the keys of the messages before `end`, and returns the chain key after them.
    private mutating func skip(_ chain: SecretBytes, of remote: [UInt8], until end: UInt32) -> SecretBytes {
        var chain = chain
        while read < end {
            let step = Ratchet.chainStep(chain)
            skipped.append(Skipped(remote: remote, number: read, key: step.key))
            chain = step.next
            read += 1
        }
        skipped.removeFirst(max(0, skipped.count - Ratchet.skippedMax))
        return chain
    }

    // MARK: Steps

    private static func rootStep(_ root: SecretBytes, _ shared: SecretBytes) -> (SecretBytes, SecretBytes) {
        let keys = Primitives.hkdf(shared, salt: root.bytes, info: .text("Roost 1 ratchet"), length: 64).bytes
        return (SecretBytes(Array(keys[..<32])), SecretBytes(Array(keys[32...])))
    }

    /// The key of the next message of a chain, and the chain key after it.
    public static func chainStep(_ chain: SecretBytes) -> (key: SecretBytes, next: SecretBytes) {
        (Primitives.hmac(chain, [1]), Primitives.hmac(chain, [2]))
    }
}
