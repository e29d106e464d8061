import RoostCore

/// Sender keys, and member lists that a device of the same account confirms.
public struct GroupKeys: Equatable, Sendable {
    /// The key with which one device writes to one group.
    public struct Key: Equatable, Sendable {
        /// The group.
        public var group: Address
        /// The writing account.
        public var user: UserName
        /// The writing device.
        public var device: DeviceID
        /// Opens the device's messages from now on.
        public var senderKey: SenderKey

        /// Creates an entry.
        public init(group: Address, user: UserName, device: DeviceID, senderKey: SenderKey) {
            self.group = group
            self.user = user
            self.device = device
            self.senderKey = senderKey
        }
    }

    /// A member list that this account has agreed to.
    public struct List: Equatable, Sendable {
        /// The group.
        public var group: Address
        /// The list's version.
        public var version: UInt32
        /// The list's hash.
        public var hash: [UInt8]

        /// Creates an entry.
        public init(group: Address, version: UInt32, hash: [UInt8]) {
            self.group = group
            self.version = version
            self.hash = hash
        }
    }

    /// Each device speaks for itself. Only devices of this account may forward the keys of others.
    public var keys: [Key]
    /// Counts only from devices of this account.
    public var lists: [List]

    /// Creates the content of a `group keys` message.
    public init(keys: [Key], lists: [List] = []) {
        self.keys = keys
        self.lists = lists
    }

    /// The entries that may be believed. Save one only if there is none with the same group, device and id: an older
    /// copy would let messages be read twice.
    public func believable(from user: UserName, _ device: DeviceID, own: UserName) -> GroupKeys {
        guard user != own else { return self }
        return GroupKeys(keys: keys.filter { $0.user == user && $0.device == device })
    }
}
