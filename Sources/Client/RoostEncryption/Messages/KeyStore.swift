import RoostCore

/// All keys of this device, and its knowledge of other people's devices.
///
/// A call that throws changes nothing. After the others, save what has changed in the same transaction as the message:
/// then no key is used twice, and no message is lost.
public struct KeyStore: Equatable, Sendable {
    /// This device.
    public let own: OwnDevice
    /// The prekeys of this device.
    public var prekeys = OwnPrekeys() {
        didSet { changes.insert(.prekeys) }
    }
    /// The accounts that this device writes to or reads from, and its own.
    private(set) var contacts: [UserName: Contact] = [:]
    /// The member lists and own sender keys of groups.
    private(set) var groups: [Address: GroupKeyring] = [:]
    /// The keys that open other people's messages to groups.
    private(set) var senderKeys: [Reader: SenderKeys] = [:]
    /// The records that must be saved.
    var changes: Set<KeyRecord> = []

    /// Creates a store that knows nobody.
    public init(own: OwnDevice) {
        self.own = own
        changes = [.device]
    }

    /// A contact; an empty one if nothing is known of it.
    public subscript(user: UserName) -> Contact {
        get { contacts[user] ?? Contact(user) }
        set {
            contacts[user] = newValue
            changes.insert(.contact(user))
        }
    }

    /// The keys of a group; `nil` if this person never was in it.
    public subscript(group: Address) -> GroupKeyring? {
        get { groups[group] }
        set {
            groups[group] = newValue
            changes.insert(.group(group))
        }
    }

    /// The keys that open the messages of one device to groups.
    subscript(writer: Reader) -> SenderKeys {
        get { senderKeys[writer] ?? SenderKeys() }
        set {
            senderKeys[writer] = newValue.all.isEmpty ? nil : newValue
            changes.insert(.senderKeys(writer))
        }
    }

    /// The chain of this account.
    public var ownChain: DeviceChain { self[own.user].chain }

    /// Whether that chain, which may be forged, lists this device.
    public var isAdded: Bool { ownChain.keys(of: own.device) == own.keys }

    /// Appends the entries that the server has beyond the known chain: all of them, or none.
    public mutating func append(_ entries: [[UInt8]], to user: UserName) throws(Refused) {
        extendChain(to: try self[user].chain.appending(entries))
    }

    /// Takes a chain that continues the stored one.
    mutating func extendChain(to chain: DeviceChain) {
        guard chain.head != self[chain.user].chain.head else { return }
        if chain.removed.count > self[chain.user].chain.removed.count { dropSenderKeys(sharedWith: chain.user) }
        self[chain.user].chain = chain
    }

    /// Takes another chain of the same identity. Only devices that both list with the same keys keep their secrets.
    mutating func replaceChain(by chain: DeviceChain) {
        let before: Contact = self[chain.user]
        let kept: [DeviceID] = chain.devices.filter(before.chain.devices.contains).map(\.id)
        self[chain.user] = Contact(chain: chain, sessions: before.sessions.filter { kept.contains($0.key) })
        self[chain.user].forgetRemoved()
        for writer in senderKeys.keys where writer.user == chain.user && !kept.contains(writer.device) {
            self[writer] = SenderKeys()
        }
        dropSenderKeys(sharedWith: chain.user)
        for group in groups.keys where chain.user == own.user { self[group]?.announced = 0 }
    }

    /// The devices of an account forward sender keys to new ones. So a device can have a key without being a holder.
    private mutating func dropSenderKeys(sharedWith user: UserName) {
        for (group, keyring) in groups
        where user == own.user || keyring.ownKey?.holders.contains(where: { $0.user == user }) == true {
            self[group]?.ownKey = nil
        }
    }

    /// Everything that was sent before the connection has arrived. Forgets removed devices and old prekeys.
    /// What the `waiting` people have sent is not opened yet, and may need them.
    public mutating func drained(now: WallTime, waiting: Set<UserName> = []) {
        if waiting.isEmpty { prekeys.deleteOld(now: now) }
        for (user, contact) in contacts where contact.hasRemoved && !waiting.contains(user) {
            self[user].forgetRemoved()
        }
        // Devices of this account also forward the keys of people whose chain was never fetched.
        for writer in senderKeys.keys where contacts[writer.user]?.chain.keys(of: writer.device) == nil {
            if contacts[writer.user] != nil, !waiting.contains(writer.user) { self[writer] = SenderKeys() }
        }
    }

    /// The next messages begin new sessions and sender keys. The old sessions stay for reading.
    mutating func retireSendingKeys() {
        for (user, contact) in contacts {
            for device in contact.sessions.keys { self[user].change(device) { $0.retire() } }
        }
        for group in groups.keys { self[group]?.ownKey = nil }
    }

    /// Forgets everything about a contact, who has a new identity.
    public mutating func forget(_ user: UserName) {
        contacts[user] = nil
        changes.insert(.contact(user))
        for writer in senderKeys.keys where writer.user == user { self[writer] = SenderKeys() }
        // The new chain can use the ids of the old devices.
        dropSenderKeys(sharedWith: user)
    }
}
