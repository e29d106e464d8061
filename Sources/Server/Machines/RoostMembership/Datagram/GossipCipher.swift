import RoostCore

/// Seals the datagrams of one process with the cluster key, and opens those of others.
///
/// ```
/// format 1 | key id 4 | sender 16 | counter 8 | ciphertext | tag 16
/// ```
///
/// Each process draws a random `sender` and derives its own key with it. So the counter can be the nonce of
/// AES-256-GCM, although all nodes share the cluster key. The tag covers the header too.
public struct GossipCipher: Sendable {
    /// Why a datagram is dropped.
    public enum Refusal: Error, Equatable, Sendable {
        /// It does not have the format above.
        case notSealed
        /// It names a key that this node does not have.
        case unknownKey(MasterKey.ID)
        /// It was changed, or its sender does not have the key.
        case forged
        /// It has arrived before, or is too old to tell.
        case replayed
    }

    /// A key of one sender, and the cluster key that it is derived from.
    private struct SenderKey: Sendable {
        let master: MasterKey
        let bytes: [UInt8]

        /// Derives the key, unless `cached` is the right one.
        init(of sender: UniqueID, from master: MasterKey, cached: SenderKey?) {
            self.master = master
            if let cached, cached.master == master {
                bytes = cached.bytes
                return
            }
            var salt = ByteWriter()
            salt.write(sender)
            bytes = master.derive("roost gossip 1", salt: salt.bytes)
        }
    }

    private struct Sender: Sendable {
        var key: SenderKey
        var window: ReplayWindow
        /// The value of `opened` at its latest datagram.
        var lastOpened: UInt64
    }

    /// The bytes that sealing adds. The longest datagram still fits into an Ethernet frame with IPv6.
    public static let overheadBytes = headerBytes + AESGCM.tagBytes
    /// The processes whose counters are remembered. Beyond this, the one that has been silent longest is forgotten.
    public static let sendersMax = 2048
    private static let format: UInt8 = 0xE1
    private static let headerBytes = 29

    private let sender: UniqueID
    private var key: SenderKey?
    private var sealed: UInt64 = 0
    private var opened: UInt64 = 0
    private var senders: [UniqueID: Sender] = [:]

    /// Creates the cipher of a process. No other cipher may ever have the same `sender`.
    public init(sender: UniqueID) {
        self.sender = sender
    }

    /// Whether a datagram looks sealed, with whatever key.
    public static func isSealed(_ bytes: [UInt8]) -> Bool {
        bytes.count >= overheadBytes && bytes[0] == format
    }

    /// Seals a datagram with the active key.
    public mutating func seal(_ plain: [UInt8], with keyring: Keyring) -> [UInt8] {
        let key = SenderKey(of: sender, from: keyring.active, cached: key)
        self.key = key
        sealed += 1
        var header = ByteWriter()
        header.write(GossipCipher.format)
        header.writeFixed(keyring.active.id.rawValue)
        header.write(sender)
        header.writeFixed(sealed)
        return header.bytes
            + AESGCM.seal(plain, key: key.bytes, nonce: GossipCipher.nonce(in: header.bytes), associated: header.bytes)
    }

    /// Opens a datagram with any key of the keyring. A refused datagram changes nothing.
    public mutating func open(_ bytes: [UInt8], with keyring: Keyring) throws(Refusal) -> [UInt8] {
        let header = Array(bytes.prefix(GossipCipher.headerBytes))
        guard GossipCipher.isSealed(bytes), let (id, sender, counter) = GossipCipher.fields(in: header) else {
            throw .notSealed
        }
        guard let master = keyring[id] else { throw .unknownKey(id) }
        let key = SenderKey(of: sender, from: master, cached: senders[sender]?.key)
        let plain = AESGCM.open(
            Array(bytes[header.count...]), key: key.bytes, nonce: GossipCipher.nonce(in: header), associated: header)
        guard let plain else { throw .forged }
        var window = senders[sender]?.window ?? ReplayWindow()
        guard window.accept(counter) else { throw .replayed }
        opened += 1
        senders[sender] = Sender(key: key, window: window, lastOpened: opened)
        if senders.count > GossipCipher.sendersMax,
            let silent = senders.min(by: { $0.value.lastOpened < $1.value.lastOpened })
        {
            senders[silent.key] = nil
        }
        return plain
    }

    private static func fields(in header: [UInt8]) -> (key: MasterKey.ID, sender: UniqueID, counter: UInt64)? {
        var reader = ByteReader(header, in: 1..<header.count)
        do {
            guard let id = MasterKey.ID(rawValue: try reader.readUInt32()) else { return nil }
            return (id, try reader.readUniqueID(), try reader.readUInt64())
        } catch {
            return nil
        }
    }

    private static func nonce(in header: [UInt8]) -> [UInt8] {
        [0, 0, 0, 0] + header.suffix(8)
    }
}
