import RoostCore

extension KeyStore {
    /// The member list of a group; `nil` if this person is not in it, or this device has no list yet.
    public func members(of group: Address) -> MemberList? {
        self[group].flatMap { $0.members.members.contains(own.user) ? $0.members : nil }
    }

    /// The list by which a message to a group is read. The last one still counts when this person is out: the nodes
    /// can say so before the device has read what waits.
    func list(admitting route: Route, hasWaited: Bool) throws(Refused) -> MemberList {
        let keyring: GroupKeyring = try keyring(route.to)
        guard hasWaited || route.from == own.user || keyring.hasAuthor(route.from) else {
            throw Refused(.members, "\(route.from) is not a member")
        }
        return keyring.members
    }

    /// The nodes show no list of a group. `lists` are those that other devices of the account have confirmed.
    mutating func leave(_ group: Address, hasWaitingItems: Bool, _ lists: [GroupKeys.List]) {
        let user: UserName = own.user
        if self[group] != nil {
            self[group]?.leave(user)
        } else if hasWaitingItems, !lists.contains(where: { $0.group == group }) {
            self[group] = GroupKeyring(withoutListOf: group, own: user)
        }
    }

    func view(of list: MemberList) -> ChainView {
        let chain = ownChain
        return ChainView(
            own: UInt32(truncatingIfNeeded: chain.entries.count), chain.head, other: list.version,
            list.hashes.last ?? [])
    }

    /// The devices that have to read a message to a group.
    public func readers(in list: MemberList) -> [Reader] {
        list.members.flatMap { user in
            self[user].chain.readers.map { Reader(user: user, device: $0.id) }
        }.filter { $0 != Reader(user: own.user, device: own.device) }
    }

    private func keyring(_ group: Address) throws(Refused) -> GroupKeyring {
        guard let keyring = self[group] else { throw Refused(.members, "the group \(group) is unknown") }
        return keyring
    }

    /// Prepares this device's sender key for the next message to a group.
    ///
    /// - Returns: The devices that lack the key, and the key for them. Send it before the message.
    public mutating func prepareSenderKey(
        for group: Address, readers: [Reader], now: WallTime, random: inout some Randomness
    ) throws(Refused) -> (missing: [Reader], key: GroupKeys.Key) {
        let keyring = try keyring(group)
        guard keyring.members.isAgreed else {
            throw Refused(.members, "nobody who is trusted has confirmed the member list yet")
        }
        let (key, missing) = try OwnSenderKey.prepare(
            keyring.ownKey, for: readers, now: now, random: &random)
        self[group]?.ownKey = key
        return (missing, GroupKeys.Key(group: group, user: own.user, device: own.device, senderKey: key.key))
    }

    /// Encrypts a message to a group.
    public mutating func seal(
        _ content: [UInt8], toGroup group: Address, random: inout some Randomness
    ) throws(Refused) -> Sealed {
        try seal(content, toGroup: group, seed: nil, random: &random)
    }

    mutating func seal(
        _ content: [UInt8], toGroup group: Address, seed: PayloadSeed?, random: inout some Randomness
    ) throws(Refused) -> Sealed {
        let keyring = try keyring(group)
        let members = keyring.members
        guard members.isAgreed else {
            throw Refused(.members, "nobody who is trusted has confirmed the member list yet")
        }
        guard var senderKey = keyring.ownKey else { throw Refused(.session, "prepare a sender key first") }
        let view = view(of: members)
        var seed: PayloadSeed = seed ?? PayloadSeed(view: view, random: &random)
        let route = Route(from: own.user, device: own.device, to: group)
        let payload = seed.payload(content, route: route, current: view)
        let body = try GroupBody(payload, payloadKey: seed.key, senderKey: &senderKey)
        let readers = senderKey.holders.sorted()
        self[group]?.ownKey = senderKey
        return Sealed(id: MessageID(ofPayload: payload), body: body.bytes, view: view, readers: readers, seed: seed)
    }

    /// Decrypts a message to a group.
    ///
    /// - Parameters:
    ///   - body: the bytes that arrived.
    ///   - route: as the server says.
    ///   - lifetimeSeconds: as the server says; 0 for no limit.
    ///   - hasWaited: the message had to wait for its sender key. Its author was a member at its place in the group's
    ///     order, which was checked then.
    /// - Returns: The message.
    /// - Throws: The reason for refusing it.
    public mutating func open(
        _ body: [UInt8], fromGroup route: Route, lifetimeSeconds: UInt32 = 0, hasWaited: Bool = false
    ) throws(Refused) -> Opened {
        let message = try GroupBody(body)
        let list: MemberList = try self.list(admitting: route, hasWaited: hasWaited)
        let chain = self[route.from].chain
        let writer = Reader(user: route.from, device: route.device)
        guard var senderKey = self[writer].key(message.key, in: route.to) else {
            throw Refused(.session, "the sender key has not arrived yet")
        }
        let payloadKey = try message.payloadKey(&senderKey)
        let payload = try Payload(opening: message.payload, key: payloadKey, route: route)
        let content = try Content(payload.content, lifetimeSeconds: lifetimeSeconds)

        let agreement = list.compare(payload.view, with: chain)
        if agreement == .same, !list.isAgreed { self[route.to]?.members.confirm(by: route.from) }
        self[writer].change(senderKey, in: route.to)
        return Opened(
            id: MessageID(ofPayload: message.payload), content: content, view: payload.view, agreement: agreement,
            needsAnswer: false)
    }

    /// Whether the sender key that a message needs is there.
    func hasSenderKey(for body: [UInt8], route: Route) -> Bool {
        do throws(Refused) {
            let message = try GroupBody(body)
            let key = self[Reader(user: route.from, device: route.device)].key(message.key, in: route.to)
            return key.map { $0.next <= message.number } ?? false
        } catch {
            return false
        }
    }

    /// Saves the sender keys of a `group keys` message, as far as they may be believed.
    public mutating func apply(_ keys: GroupKeys, from user: UserName, _ device: DeviceID) {
        let believable = keys.believable(from: user, device, own: own.user)
        for key in believable.keys {
            self[Reader(user: key.user, device: key.device)].add(key.senderKey, for: key.group)
        }
        for group in Set(believable.lists.map(\.group)) {
            self[group]?.members.confirm(by: believable.lists)
        }
    }

    /// More than 200 long names would not fit into the body of a message.
    private static let keysOfMessage = 100

    /// The keys and lists that a new device needs to read and write in all groups at once, for several messages. Take
    /// them before the entry that adds the device, and send them after it: then they open everything that waits for the
    /// new device.
    public func groupKeysForNewDevice() -> [GroupKeys] {
        let ownKeys = groups.sorted { $0.key < $1.key }.compactMap { group, keyring in
            keyring.ownKey.map {
                GroupKeys.Key(group: group, user: own.user, device: own.device, senderKey: $0.key)
            }
        }
        let others = senderKeys.sorted { $0.key < $1.key }.flatMap { writer, keys in
            keys.all.map {
                GroupKeys.Key(group: $0.group, user: writer.user, device: writer.device, senderKey: $0.key)
            }
        }
        let lists = groups.sorted { $0.key < $1.key }.compactMap { group, keyring -> GroupKeys.List? in
            guard members(of: group)?.isAgreed == true else { return nil }
            let version = keyring.members.version
            return keyring.members.hash(of: version).map { GroupKeys.List(group: group, version: version, hash: $0) }
        }
        let keys = ownKeys + others
        return stride(from: 0, to: keys.count, by: KeyStore.keysOfMessage).map {
            GroupKeys(keys: Array(keys[$0...].prefix(KeyStore.keysOfMessage)))
        }
            + stride(from: 0, to: lists.count, by: KeyStore.keysOfMessage).map {
                GroupKeys(keys: [], lists: Array(lists[$0...].prefix(KeyStore.keysOfMessage)))
            }
    }
}
