import RoostCore
import RoostEncryption
import Testing

/// A server in memory, and the keys of some devices. Tests change the server's data to let it lie.
struct World {
    var chains: [UserName: [[UInt8]]] = [:]
    var prekeys: [Reader: [UInt8]] = [:]
    var stores: [Reader: KeyStore] = [:]
    var random = GeneratedRandomness(SeededRandom(seed: 1))
    var now: WallTime = 1_800_000_000_000

    let alice = Reader(user: UserName.test("alice"), device: 1)
    let bob = Reader(user: UserName.test("bob"), device: 11)

    /// A message on its way.
    struct Sent {
        var route: Route
        var body: [UInt8]
    }

    /// Alice and bob with one device each.
    init() throws {
        try register(alice)
        try register(bob)
    }

    /// The first device of a new account.
    mutating func register(_ reader: Reader) throws {
        let store = KeyStore(own: try OwnDevice(user: reader.user, device: reader.device, random: &random))
        let entry = try DeviceChain(user: reader.user).entry(adding: reader.device, store.own.keys, by: store.own)
        chains[reader.user] = [entry]
        stores[reader] = store
        try replacePrekey(of: reader)
    }

    /// Adds a device to the account of another one.
    mutating func link(_ device: DeviceID, by old: Reader) throws -> Reader {
        let new = Reader(user: old.user, device: device)
        let store = KeyStore(own: try OwnDevice(user: new.user, device: device, random: &random))
        let oldStore = try fetched(old, old.user)
        chains[old.user]?.append(try oldStore.ownChain.entry(adding: device, store.own.keys, by: oldStore.own))
        stores[new] = store
        try replacePrekey(of: new)
        return new
    }

    mutating func remove(_ device: DeviceID, by other: Reader) throws {
        let store = try fetched(other, other.user)
        chains[other.user]?.append(try store.ownChain.entry(removing: device, by: store.own))
    }

    mutating func replacePrekey(of reader: Reader) throws {
        var store = try #require(stores[reader])
        let prekey = try store.prekeys.create(for: store.own, random: &random)
        store.prekeys.uploaded(prekey.id, now: now)
        prekeys[reader] = prekey.published
        stores[reader] = store
    }

    /// Fetches what the server has of these people's chains.
    mutating func fetched(_ reader: Reader, _ users: UserName...) throws -> KeyStore {
        var store = try #require(stores[reader])
        for user in users {
            let known = store[user].chain.entries.count
            try store.append(Array((chains[user] ?? []).dropFirst(known)), to: user)
        }
        stores[reader] = store
        return store
    }

    mutating func send(
        _ content: Content, from reader: Reader, to user: UserName, only: [DeviceID]? = nil, renews: Bool = false
    ) throws -> Sent {
        var store = try fetched(reader, reader.user, user)
        let sealed = try store.seal(
            try content.json(), to: user, only: only, renews: renews, prekeys: prekeys, now: now, random: &random)
        stores[reader] = store
        return Sent(route: Route(from: reader.user, device: reader.device, to: Address(user)), body: sealed.body)
    }

    mutating func send(_ text: String, from reader: Reader, to user: UserName) throws -> Sent {
        try send(.text(text), from: reader, to: user)
    }

    @discardableResult
    mutating func read(_ sent: Sent, by reader: Reader, lifetimeSeconds: UInt32 = 0) throws -> KeyStore.Opened {
        var store = try fetched(reader, reader.user, sent.route.from)
        if let recipient = sent.route.to.user { store = try fetched(reader, recipient) }
        let opened = try store.open(sent.body, route: sent.route, lifetimeSeconds: lifetimeSeconds, now: now)
        stores[reader] = store
        return opened
    }

    /// The code for which a message is refused. Nothing may have changed then.
    mutating func refusal(of sent: Sent, by reader: Reader, lifetimeSeconds: UInt32 = 0) throws -> Refused.Code? {
        for user in [reader.user, sent.route.from] { _ = try fetched(reader, user) }
        if let recipient = sent.route.to.user { _ = try fetched(reader, recipient) }
        var store = try #require(stores[reader])
        let before = store
        let refusal = code {
            _ = try store.open(sent.body, route: sent.route, lifetimeSeconds: lifetimeSeconds, now: now)
        }
        if refusal != nil { #expect(store == before) }
        return refusal
    }

    /// Lets both read something, so that messages are short.
    mutating func talk() throws {
        try read(try send("hello", from: alice, to: bob.user), by: bob)
        try read(try send("hello back", from: bob, to: alice.user), by: alice)
    }
}
