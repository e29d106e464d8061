/// An entry of a device chain. It adds a device to an account or removes one, and a listed device has signed it.
///
/// Clients trust only what they check themselves. The nodes check entries too, so that a faulty client cannot publish
/// one that locks an account out.
public struct ChainEntry: Equatable, Sendable {
    /// The length of an entry.
    public static let byteCount = 177
    private static let signedByteCount = byteCount - Ed25519.signatureBytes

    /// The effect of an entry.
    public enum Change: Equatable, Sendable {
        /// Adds the device, which signs with the private half of this key.
        case add(signingKey: [UInt8])
        /// Removes the device.
        case remove
    }

    /// The entry as its author signed it.
    public let bytes: [UInt8]
    /// The effect on ``device``.
    public let change: Change

    /// Checks the form of an entry; `nil` if it is invalid.
    public init?(_ bytes: [UInt8]) {
        guard bytes.count == ChainEntry.byteCount else { return nil }
        switch bytes[32] {
        case 1: change = .add(signingKey: Array(bytes[41..<73]))
        case 2 where bytes[41..<105].allSatisfy { $0 == 0 }: change = .remove
        default: return nil
        }
        self.bytes = bytes
    }

    /// The hash of the entry before, or the ``start(of:)`` of the chain.
    public var previousHash: ArraySlice<UInt8> { bytes[..<32] }
    /// The device that is added or removed.
    public var device: DeviceID { DeviceID(number(at: 33)) }
    /// The device that has signed.
    public var signer: DeviceID { DeviceID(number(at: 105)) }
    /// SHA-256 of the entry. That of the first entry is the account's identity.
    public var hash: [UInt8] { SHA256.hash(bytes) }

    private func number(at offset: Int) -> UInt64 {
        bytes[offset..<offset + 8].reduce(0) { $0 << 8 | UInt64($1) }
    }

    /// Whether the private half of `key` has signed the entry.
    public func isSigned(by key: [UInt8]) -> Bool {
        Ed25519.isSignature(
            bytes[ChainEntry.signedByteCount...], by: key, label: "Roost 1 entry", bytes[..<ChainEntry.signedByteCount])
    }

    /// The hash that the first entry of a user's chain continues.
    public static func start(of user: UserName) -> [UInt8] {
        let texts = ["Roost 1 chain", user.text].flatMap { [UInt8($0.utf8.count)] + Array($0.utf8) }
        return SHA256.hash(texts)
    }
}
