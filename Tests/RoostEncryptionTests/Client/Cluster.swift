import RoostCore
import RoostEncryption

/// The nodes' part of the encryption, in memory: device chains, prekeys, and messages in order.
struct Cluster {
    /// What happens to a message on its way to one device.
    enum Fault {
        case lost
        /// One bit of the reader's slot is flipped.
        case changed
    }

    private(set) var chains: [UserName: DeviceChain] = [:]
    private(set) var prekeys: [Reader: [UInt8]] = [:]
    /// What waits for a device.
    enum Item {
        case message(Incoming)
        case news(GroupNews)
    }

    struct Group {
        var version: UInt32 = 1
        var members: [UserName]
    }

    private(set) var inboxes: [Reader: [Item]] = [:]
    private(set) var groups: [Address: Group] = [:]
    private var accepted: [Numbered: [Reader]] = [:]

    /// A message's number in the stream of a device to a person.
    struct Numbered: Hashable {
        let writer: Reader
        let to: Address
        let number: StreamNumber
    }

    func devices(of user: UserName) -> [DeviceID] {
        chains[user]?.devices.map(\.id) ?? []
    }

    func keys(of user: UserName, from: Int) -> KeysAnswer? {
        guard let chain = chains[user], let identity = chain.identity else { return nil }
        let mine = chain.devices.compactMap { device in
            prekeys[Reader(user: user, device: device.id)].map { (device.id, $0) }
        }
        return KeysAnswer(
            user: user, identity: identity, length: chain.entries.count, from: from,
            entries: Array(chain.entries.dropFirst(from).prefix(64)), prekeys: Dictionary(uniqueKeysWithValues: mine))
    }

    mutating func append(_ entry: [UInt8], at: Int, of user: UserName) -> EncryptedSession.ChainAnswer {
        var chain = chains[user] ?? DeviceChain(user: user)
        if chain.entries.count > at, chain.entries[at] == entry { return .stored }
        guard chain.entries.count == at else { return .unclear }
        guard code({ try chain.append(entry) }) == nil else { return .refused }
        chains[user] = chain
        for device in chain.removed { inboxes[Reader(user: user, device: device.id)] = nil }
        return .stored
    }

    /// All devices of an account are lost, and the next one begins a new chain.
    mutating func forget(_ user: UserName) {
        for device in devices(of: user) {
            prekeys[Reader(user: user, device: device)] = nil
            inboxes[Reader(user: user, device: device)] = nil
        }
        chains[user] = nil
    }

    /// Shows another chain than the real one, and no prekeys.
    mutating func forge(_ user: UserName, _ chain: DeviceChain) {
        chains[user] = chain
        for reader in prekeys.keys where reader.user == user { prekeys[reader] = nil }
    }

    mutating func publish(_ prekey: [UInt8], of reader: Reader) -> Bool {
        guard devices(of: reader.user).contains(reader.device) else { return false }
        prekeys[reader] = prekey
        return true
    }

    /// The nodes' answer to a message.
    enum Outcome {
        /// The message waits for these devices.
        case taken([Reader])
        /// The sender does not know the newest chains.
        case stale(other: UInt32)
    }

    mutating func accept(
        _ post: EncryptedSession.Post, _ number: StreamNumber, from writer: Reader, now: UInt64,
        fault: (Reader) -> Fault?
    ) -> Outcome {
        let numbered = Numbered(writer: writer, to: post.to, number: number)
        if let readers = accepted[numbered] { return .taken(readers) }
        let other =
            post.to.user.map { UInt32(chains[$0]?.entries.count ?? 0) } ?? groups[post.to]?.version ?? 0
        guard chains[writer.user]?.entries.count == Int(post.seenOwn), post.seenOther == other else {
            return .stale(other: other)
        }
        let place = Incoming.Place(
            from: writer.user, to: post.to, key: StreamKey(device: writer.device, stream: 1), number: number,
            sentAt: now)
        let users = post.to.user.map { [$0, writer.user] } ?? groups[post.to]?.members ?? []
        let readers = readers(of: users).filter { $0 != writer }
        var reached: [Reader] = []
        for reader in readers {
            var body = post.body
            switch fault(reader) {
            case .lost: continue
            case .changed: body = Cluster.changed(body, for: reader.device)
            case nil: break
            }
            reached.append(reader)
            inboxes[reader, default: []].append(
                .message(
                    Incoming(
                        place: place, isControl: post.isControl, lifetimeSeconds: post.lifetimeSeconds, body: body)))
        }
        accepted[numbered] = reached
        return .taken(reached)
    }

    private func readers(of users: [UserName]) -> [Reader] {
        Set(users).flatMap { user in devices(of: user).map { Reader(user: user, device: $0) } }.sorted()
    }

    /// Makes a group, or changes it.
    mutating func change(
        _ group: Address, added: [UserName], removed: [UserName] = [], signature: GroupNews.Signature? = nil
    ) {
        let before = groups[group]
        var after = before ?? Group(members: added)
        if before != nil {
            after.version += 1
            after.members = (after.members + added).filter { !removed.contains($0) }
        }
        groups[group] = after
        for reader in readers(of: (before?.members ?? []) + added) {
            let kind: GroupNews.Kind
            if before == nil {
                kind = .created
            } else if added.contains(reader.user) {
                kind = .entered(members: after.members, isLinkOpen: false)
            } else {
                kind = .changed(added: added, removed: removed, isLinkOpen: nil)
            }
            inboxes[reader, default: []].append(
                .news(GroupNews(group: group, version: after.version, kind: kind, signature: signature)))
        }
    }

    mutating func acknowledge(_ reader: Reader) {
        inboxes[reader]?.removeFirst()
    }

    /// Flips the last bit of the sealed key.
    private static func changed(_ body: [UInt8], for device: DeviceID) -> [UInt8] {
        var start = 2
        for _ in 0..<body[1] {
            let length = body[start + 8] == 1 ? 105 + Handshake.openingBytes : 105
            let id = body[start..<start + 8].reduce(0) { $0 << 8 | DeviceID($1) }
            if id == device { return flipped(body, at: start + length - 1) }
            start += length
        }
        return body
    }
}
