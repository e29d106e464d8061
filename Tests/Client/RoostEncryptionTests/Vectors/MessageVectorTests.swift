import RoostCore
import RoostEncryption
import Testing

/// Tests whole messages with the published vectors.
@Suite struct MessageVectorTests {
    private let vectors: Vectors

    init() throws {
        vectors = try Vectors.all.get()
    }

    private func route(_ vector: Vectors.Body) -> Route {
        Route(from: vector.from.user, device: vector.device, to: Address(vector.to.user))
    }

    private func chains(_ vector: Vectors.Body) -> [UserName: Int] {
        [vector.from.user: vector.view.senderEntries, vector.to.user: vector.view.otherEntries]
    }

    @Test func `bodies are built as published`() throws {
        for vector in vectors.bodies {
            let view = ChainView(
                of: try vectors.chain(vector.from.user, vector.view.senderEntries),
                try vectors.chain(vector.to.user, vector.view.otherEntries))
            #expect(view.bytes == vector.view.bytes.bytes)
            let payload = Payload(view: view, content: Array(vector.content.utf8))
            let sealed = payload.sealed(key: vector.payloadKey.secret, route: route(vector))
            #expect(sealed == vector.payload.bytes)
            #expect(MessageID(ofPayload: sealed).bytes == vector.messageId.bytes)
            #expect(try Payload(opening: sealed, key: vector.payloadKey.secret, route: route(vector)) == payload)

            let body = try PersonBody(vector.body.bytes)
            #expect(body.payload == sealed)
            var slots: [KeySlot] = []
            for slot in vector.slots {
                let read = try #require(body.slots.first { $0.device == slot.reader.device })
                #expect(read.bytes == slot.slot.bytes)
                let key = try read.payloadKey(messageKey: slot.messageKey.secret, payload: sealed)
                #expect(key == vector.payloadKey.secret)
                slots.append(
                    KeySlot(
                        for: read.device, session: read.session, opening: read.opening, header: read.header,
                        messageKey: slot.messageKey.secret, payload: sealed, payloadKey: key))
            }
            #expect(try PersonBody(slots: slots, payload: sealed).bytes == vector.body.bytes)
        }
    }

    @Test func `each reader opens the published bodies`() throws {
        for vector in vectors.bodies {
            let hasOpenings = try PersonBody(vector.body.bytes).slots.allSatisfy { $0.opening != nil }
            for slot in vector.slots {
                var store = try vectors.keyStore(slot.reader, chains: chains(vector))
                guard hasOpenings else {
                    #expect(code { _ = try store.open(vector.body.bytes, route: route(vector), now: 0) } == .session)
                    continue
                }
                let opened = try store.open(vector.body.bytes, route: route(vector), now: 0)
                #expect(opened.content == Content(Array(vector.content.utf8)))
                #expect(opened.content != .unknown)
                #expect(opened.agreement == .same)
                #expect(opened.id.bytes == vector.messageId.bytes)
                #expect(code { _ = try store.open(vector.body.bytes, route: route(vector), now: 0) } == .duplicate)
            }
        }
    }

    @Test func `a published body with any byte changed is refused and changes nothing`() throws {
        let vector = vectors.bodies[0]
        var store = try vectors.keyStore(vector.slots[0].reader, chains: chains(vector))
        let before = store
        let body = vector.body.bytes
        for place in body.indices {
            let changed = flipped(body, at: place, bit: UInt8(place % 8))
            #expect(code { _ = try store.open(changed, route: route(vector), now: 0) } != nil, "byte \(place)")
        }
        for count in stride(from: 0, to: body.count, by: 13) {
            let cut = Array(body.prefix(count))
            #expect(code { _ = try store.open(cut, route: route(vector), now: 0) } == .format, "\(count) bytes")
        }
        #expect(store == before)
        _ = try store.open(body, route: route(vector), now: 0)
    }

    @Test func `groups work as published`() throws {
        let vector = vectors.group
        let group = try #require(Address(vector.group))
        let (alice, bob) = (vector.members[0].user, vector.members[1].user)
        let chains = [alice: try vectors.chain(alice, 2), bob: try vectors.chain(bob, 3)]
        let signer = MemberList.Signer(
            chain: try #require(chains[vector.signer.user]), device: vector.signer.device,
            signature: vector.signature.bytes)
        var members = MemberList(
            own: bob, group: group, version: vector.version, isLinkOpen: vector.openLink,
            members: vector.members.map(\.user), signer: signer)
        #expect(members.hash(of: vector.version) == vector.membersHash.bytes)
        #expect(members.isAgreed)

        var writer = KeyStore(own: try vectors.own(alice, 1))
        var reader = KeyStore(own: try vectors.own(bob, 11))
        for (user, chain) in chains {
            writer[user] = Contact(chain: chain)
            reader[user] = Contact(chain: chain)
        }
        writer[group] = GroupKeyring(members: members)
        reader[group] = GroupKeyring(members: members)
        writer[group]?.ownKey = try OwnSenderKey(
            chain: vector.senderKey.chain.secret, signing: vector.senderKey.secret.secret, madeAt: 0)
        let key = SenderKey(chain: vector.senderKey.chain.secret, next: 0, publicKey: vector.senderKey.public.bytes)
        #expect(writer[group]?.ownKey?.key == key)
        reader.apply(
            GroupKeys(keys: [GroupKeys.Key(group: group, user: alice, device: 1, senderKey: key)]), from: alice, 1)
        let route = Route(from: alice, device: 1, to: group)
        for message in vector.messages {
            var random = ScriptedRandomness([message.payloadKey])
            let sealed = try writer.seal(Array(message.content.utf8), toGroup: group, random: &random)
            #expect(sealed.body == message.body.bytes)
            #expect(sealed.id.bytes == message.messageId.bytes)
            #expect(sealed.view.bytes == message.view.bytes)
            for place in message.body.bytes.indices {
                let changed = flipped(message.body.bytes, at: place)
                #expect(code { _ = try reader.open(changed, fromGroup: route) } != nil, "byte \(place)")
            }
            let opened = try reader.open(message.body.bytes, fromGroup: route)
            #expect(opened.content == Content(Array(message.content.utf8)))
            #expect(opened.agreement == .same)
            #expect(code { _ = try reader.open(message.body.bytes, fromGroup: route) } == .duplicate)
        }

        for event in vector.events {
            var change = MemberList.Change(
                version: event.version, added: event.added.map(\.user), removed: event.removed.map(\.user),
                isLinkOpen: event.openLink)
            if let by = event.signer, let signature = event.signature {
                change.signer = MemberList.Signer(
                    chain: try #require(chains[by.user]), device: by.device, signature: signature.bytes)
                let own = try vectors.own(by.user, by.device)
                #expect(try members.signature(of: change, by: own) == signature.bytes)
            }
            #expect(try members.apply(change) == event.notLetIn.map(\.user))
            #expect(members.members == event.membersAfter.map(\.user))
            #expect(members.isLinkOpen == event.openLinkAfter)
            #expect(members.hash(of: event.version) == event.hashAfter.bytes)
        }
    }

    @Test func `whole devices write and read the published conversation`() throws {
        var stores: [UserName: KeyStore] = [:]
        var published: [Reader: [UInt8]] = [:]
        var seeds: [UserName: SecretBytes] = [:]
        for client in vectors.conversation.clients {
            var random = ScriptedRandomness(client.random)
            var store = KeyStore(own: try OwnDevice(user: client.user.user, device: client.device, random: &random))
            let prekey = try store.prekeys.create(for: store.own, random: &random)
            #expect(prekey.published == client.prekey.bytes)
            let chain = DeviceChain(user: client.user.user)
            #expect(try chain.entry(adding: client.device, store.own.keys, by: store.own) == client.entry.bytes)
            published[Reader(user: client.user.user, device: client.device)] = prekey.published
            seeds[client.user.user] = client.random[3].secret
            stores[client.user.user] = store
        }
        for user in stores.keys {
            for client in vectors.conversation.clients {
                try stores[user]?.append([client.entry.bytes], to: client.user.user)
            }
        }
        func read(_ step: Vectors.Conversation.Step) throws {
            let sender = try #require(stores[step.from.user]).own
            var store = try #require(stores[step.to.user])
            let route = Route(from: sender.user, device: sender.device, to: Address(step.to.user))
            let opened = try store.open(step.body.bytes, route: route, now: 0)
            #expect(opened.content == Content(Array(step.content.utf8)))
            #expect(opened.content != .unknown)
            #expect(opened.agreement == .same)
            stores[step.to.user] = store
        }
        for step in vectors.conversation.steps {
            var random = ScriptedRandomness(step.random)
            if let opening = try PersonBody(step.body.bytes).slots.first?.opening {
                let ciphertext = Array(opening[36...])
                let secret = try Primitives.decapsulate(ciphertext, seed: #require(seeds[step.to.user]))
                random.encapsulations = [Encapsulation(secret: secret, ciphertext: ciphertext)]
            }
            let sealed = try stores[step.from.user]?.seal(
                Array(step.content.utf8), to: step.to.user, prekeys: published, now: 0, random: &random)
            #expect(sealed?.body == step.body.bytes)
            #expect(random.values.isEmpty)
            if step.read == "at once" { try read(step) }
        }
        for step in vectors.conversation.steps where step.read != "at once" { try read(step) }
    }
}

extension Vectors {
    /// All keys of a device when the bodies were written.
    func keyStore(_ reader: Party, chains: [UserName: Int]) throws -> KeyStore {
        var store = KeyStore(own: try own(reader.user, reader.device))
        store.prekeys = OwnPrekeys([try prekey(store.own)])
        for (user, count) in chains { store[user] = Contact(chain: try chain(user, count)) }
        return store
    }
}
