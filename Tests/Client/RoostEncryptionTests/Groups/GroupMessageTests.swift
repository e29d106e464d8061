import RoostCore
import RoostEncryption
import Testing

/// Tests groups under hostile conditions.
@Suite struct GroupMessageTests {
    private var world: World
    private let group: Address
    private let carol = Reader(user: .test("carol"), device: 21)

    /// Alice has made a group with bob and carol, and everybody has her first sender key.
    init() throws {
        world = try World()
        group = try #require(Address("~5f0c2a91d3e4b687"))
        try world.register(carol)
        let readers = [world.alice, world.bob, carol]
        for reader in readers {
            for user in readers.map(\.user) { _ = try world.fetched(reader, user) }
        }
        let own = try #require(world.stores[world.alice]).own
        let start = MemberList(
            own: own.user, group: group, version: 1, isLinkOpen: false, members: [own.user], needsNoProof: true)
        var change = MemberList.Change(version: 2, added: [world.bob.user, carol.user])
        change.signer = try signer(world.alice, of: change, to: start)
        for reader in readers {
            let members = MemberList(
                own: reader.user, group: group, version: 2, isLinkOpen: false, members: readers.map(\.user),
                signer: change.signer)
            #expect(members.isAgreed)
            world.stores[reader]?[group] = GroupKeyring(members: members)
        }
    }

    private func signer(
        _ reader: Reader, of change: MemberList.Change, to members: MemberList
    ) throws -> MemberList.Signer {
        let store = try #require(world.stores[reader])
        return MemberList.Signer(
            chain: store.ownChain, device: reader.device, signature: try members.signature(of: change, by: store.own))
    }

    /// Sends the sender key to the devices that lack it, then the text.
    private mutating func speak(_ text: String, as writer: Reader) throws -> World.Sent {
        var store = try #require(world.stores[writer])
        let readers = store.readers(in: try #require(store.members(of: group)))
        let (missing, key) = try store.prepareSenderKey(
            for: group, readers: readers, now: world.now, random: &world.random)
        world.stores[writer] = store
        for reader in missing {
            let keys = GroupKeys(keys: [key])
            let sent = try world.send(.groupKeys(keys), from: writer, to: reader.user, only: [reader.device])
            guard case .groupKeys(let read) = try world.read(sent, by: reader).content else {
                throw Refused(.format, "no keys")
            }
            world.stores[reader]?.apply(read, from: writer.user, writer.device)
        }
        store = try #require(world.stores[writer])
        let sealed = try store.seal(try Content.text(text).json(), toGroup: group, random: &world.random)
        world.stores[writer] = store
        return World.Sent(route: Route(from: writer.user, device: writer.device, to: group), body: sealed.body)
    }

    private mutating func read(_ sent: World.Sent, by reader: Reader) throws -> KeyStore.Opened {
        var store = try #require(world.stores[reader])
        defer { world.stores[reader] = store }
        return try store.open(sent.body, fromGroup: sent.route)
    }

    @Test mutating func `members read a message once, and in order`() throws {
        let first = try speak("short", as: world.alice)
        #expect(first.body.count == 301)
        let second = try speak("second", as: world.alice)
        for reader in [world.bob, carol] {
            let opened = try read(second, by: reader)
            #expect(opened.content == .text("second"))
            #expect(opened.agreement == .same)
            for sent in [first, second] { #expect(code { _ = try read(sent, by: reader) } == .duplicate) }
        }
    }

    @Test mutating func `a member cannot write in another member's name`() throws {
        let sent = try speak("from alice", as: world.alice)
        for writer in [carol, Reader(user: world.alice.user, device: 2)] {
            let moved = World.Sent(route: Route(from: writer.user, device: writer.device, to: group), body: sent.body)
            #expect(code { _ = try read(moved, by: world.bob) } == .session)
        }
        // Carol tells bob that alice's key is her own.
        let key = try #require(world.stores[world.alice]?[group]?.ownKey?.key)
        let stolen = GroupKeys(keys: [.init(group: group, user: carol.user, device: carol.device, senderKey: key)])
        world.stores[world.bob]?.apply(stolen, from: carol.user, carol.device)
        let moved = World.Sent(route: Route(from: carol.user, device: carol.device, to: group), body: sent.body)
        #expect(code { _ = try read(moved, by: world.bob) } != nil)
        #expect(try read(sent, by: world.bob).content == .text("from alice"))
    }

    @Test mutating func `a new sender key follows when a reader goes, after 1,000 messages and after a week`() throws {
        var random = world.random
        let readers = [world.bob, carol]
        let (first, missing) = try OwnSenderKey.prepare(nil, for: readers, now: 0, random: &random)
        #expect(missing == readers)
        let (same, nobody) = try OwnSenderKey.prepare(first, for: readers, now: 1, random: &random)
        #expect(same.key == first.key && nobody.isEmpty)
        let tablet = Reader(user: carol.user, device: 22)
        let (more, new) = try OwnSenderKey.prepare(first, for: readers + [tablet], now: 1, random: &random)
        #expect(more.key == first.key && new == [tablet])
        let (fewer, all) = try OwnSenderKey.prepare(first, for: [carol], now: 1, random: &random)
        #expect(fewer.key.id != first.key.id && all == [carol])
        let week = OwnSenderKey.lifetime
        #expect(
            try OwnSenderKey.prepare(first, for: readers, now: first.madeAt + week, random: &random).key.key.id
                != first.key.id)
        let keys = try (0...1000).map { _ in
            _ = try speak("x", as: world.alice)
            return try #require(world.stores[world.alice]?[group]?.ownKey?.key.id)
        }
        #expect(Set(keys[..<1000]).count == 1 && keys[1000] != keys[0])
    }

    @Test mutating func `the server can add nobody, and only a member's signature can`() throws {
        let mallory = Reader(user: .test("mallory"), device: 31)
        try world.register(mallory)
        _ = try world.fetched(mallory, mallory.user)
        let members = try #require(world.stores[world.bob]?[group]).members
        let change = MemberList.Change(version: 3, added: [mallory.user], removed: [carol.user])
        var other = change
        other.isLinkOpen = true
        let genuine = try signer(world.alice, of: change, to: members)
        let wrong = [
            nil, try signer(mallory, of: change, to: members), try signer(world.alice, of: other, to: members),
            MemberList.Signer(chain: genuine.chain, device: 31, signature: genuine.signature),
            MemberList.Signer(chain: genuine.chain, device: 1, signature: flipped(genuine.signature, at: 0)),
        ]
        for signer in wrong {
            var (forged, list) = (change, members)
            forged.signer = signer
            #expect(try list.apply(forged) == [mallory.user])
            #expect(list.members == [world.alice.user, world.bob.user])
        }
        var (signed, list) = (change, members)
        signed.signer = genuine
        #expect(try list.apply(signed).isEmpty)
        #expect(list.members == [world.alice.user, world.bob.user, mallory.user])
        #expect(code { _ = try list.apply(signed) } == .members)
    }

    @Test mutating func `a new device gets the keys of all groups from an old one`() throws {
        let first = try speak("before", as: world.alice)
        _ = try read(first, by: world.bob)
        let keys = try #require(world.stores[world.bob]).groupKeysForNewDevice()
        let tablet = try world.link(12, by: world.bob)
        _ = try world.fetched(tablet, world.alice.user)
        let list = try #require(world.stores[world.bob]?[group]).members
        let shown = MemberList(
            own: tablet.user, group: group, version: 2, isLinkOpen: false, members: list.members)
        #expect(!shown.isAgreed)
        world.stores[tablet]?[group] = GroupKeyring(members: shown)
        for part in keys {
            let sent = try world.send(.groupKeys(part), from: world.bob, to: world.bob.user, only: [12])
            guard case .groupKeys(let read) = try world.read(sent, by: tablet).content else {
                throw Refused(.format, "no keys")
            }
            world.stores[tablet]?.apply(read, from: world.bob.user, world.bob.device)
        }
        #expect(world.stores[tablet]?[group]?.members.isAgreed == true)
        let second = try speak("after", as: world.alice)
        #expect(try read(second, by: tablet).content == .text("after"))
        #expect(code { _ = try read(first, by: tablet) } == .duplicate)
    }
}
