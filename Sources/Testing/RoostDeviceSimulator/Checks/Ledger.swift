import RoostCore
import RoostEncryption

/// The history of a run, for the checks.
struct Ledger: Sendable {
    struct Text: Sendable {
        let writer: Int
        let to: Address
        /// The devices that must get it.
        var readers: [Int]
        /// `nil` until it is `sent`.
        var id: MessageID?
    }

    /// Somebody who has the keys of a removed device or member, and gets every body from the server.
    struct Thief: Sendable {
        let keys: KeyStore
        /// The version of the group that removed the member; `nil` for a removed device.
        var leftAt: UInt32?
    }

    struct Place: Hashable, Sendable {
        let key: StreamKey
        let number: StreamNumber
    }

    var texts: [String: Text] = [:]
    var members: [UserName] = []
    /// The newest state of each chain that the nodes have returned.
    var chains: [UserName: PublishedKeys] = [:]
    /// The last connection that was opened before a device was logged out.
    var loggedOutBefore: [DeviceID: Int] = [:]
    /// The body under each number that is taken, or may be.
    var bodies: [Place: [UInt8]] = [:]
    /// The payload that each message key has sealed, by the public fields that name the key.
    var sealed: [[UInt8]: [UInt8]] = [:]
    var thieves: [Thief] = []
    /// For each text, the thieves of whose removal its author knew when it was encrypted.
    var excluded: [Place: [Int]] = [:]
    var encrypted: Set<MessageID> = []
    var keysBeforeRemoval: [KeyStore] = []
    /// The devices whose database is from a backup.
    var restored: Set<Int> = []
    /// The server has shown keys that were forged, unusable or from a backup.
    var hasBadKeys = false
    /// The failed requests for the keys of each account. After five, a group goes on without that member.
    var unanswered: [UserName: Int] = [:]
    var hasNewIdentity = false
    var counts = DeviceSimulation.Counts()

    /// Whether messages may fail to open although they were not damaged.
    var isDisturbed: Bool { hasBadKeys || hasNewIdentity || !restored.isEmpty }
}
