import RoostCore
import RoostEncryption
import Testing

/// Tests messages to people under hostile conditions.
@Suite struct PersonMessageTests {
    private var world: World

    init() throws {
        world = try World()
    }

    @Test mutating func `a short text has the promised size`() throws {
        try world.talk()
        let (alice, bob) = (world.alice, world.bob)
        #expect(try world.send("short", from: alice, to: bob.user).body.count == 283)
        let tablet = try world.link(2, by: alice)
        for device: DeviceID in [12, 13] { _ = try world.link(device, by: bob) }
        _ = try world.link(3, by: alice)
        for reader in [world.bob, tablet] { _ = try world.fetched(reader, alice.user, bob.user) }
        let first = try world.send("to five", from: alice, to: bob.user)
        for reader in world.stores.keys.sorted() where reader != alice {
            try world.read(first, by: reader)
            let answer = try world.send(.answer, from: reader, to: alice.user, only: [alice.device])
            try world.read(answer, by: alice)
        }
        #expect(try world.send("short", from: alice, to: bob.user).body.count == 703)
    }

    @Test mutating func `a message on a known session with any byte changed is refused and changes nothing`() throws {
        try world.talk()
        let sent = try world.send("genuine", from: world.alice, to: world.bob.user)
        for place in sent.body.indices {
            var changed = sent
            changed.body = flipped(sent.body, at: place, bit: UInt8(place % 8))
            #expect(try world.refusal(of: changed, by: world.bob) != nil, "byte \(place)")
        }
        #expect(try world.read(sent, by: world.bob).content == .text("genuine"))
    }

    @Test mutating func `truncated and lengthened messages are refused`() throws {
        try world.talk()
        let sent = try world.send("genuine", from: world.alice, to: world.bob.user)
        for count in stride(from: 0, to: sent.body.count, by: 7) {
            let cut = World.Sent(route: sent.route, body: Array(sent.body.prefix(count)))
            #expect(try world.refusal(of: cut, by: world.bob) == .format, "\(count) bytes")
        }
        for (more, code) in [(1, Refused.Code.format), (160, .tampered), (65_536, .format)] {
            let long = World.Sent(route: sent.route, body: sent.body + [UInt8](repeating: 0, count: more))
            #expect(try world.refusal(of: long, by: world.bob) == code, "\(more) bytes more")
        }
    }

    @Test mutating func `a message is read once, also after its session was forgotten`() throws {
        let sent = [
            try world.send("once", from: world.alice, to: world.bob.user),
            try world.send("twice", from: world.alice, to: world.bob.user),
        ]
        for message in sent {
            try world.read(message, by: world.bob)
            #expect(try world.refusal(of: message, by: world.bob) == .duplicate)
        }
        let chain = try world.fetched(world.bob, world.alice.user)[world.alice.user].chain
        world.stores[world.bob]?[world.alice.user] = Contact(chain: chain)
        for message in sent { #expect(try world.refusal(of: message, by: world.bob) == .replay) }
    }

    @Test mutating func `a message opens only for its sender, device and recipient`() throws {
        try world.talk()
        let carol = Reader(user: .test("carol"), device: 21)
        try world.register(carol)
        let tablet = try world.link(2, by: world.alice)
        let sent = try world.send("for bob", from: world.alice, to: world.bob.user)
        func moved(_ from: Reader, to: UserName) -> World.Sent {
            World.Sent(route: Route(from: from.user, device: from.device, to: Address(to)), body: sent.body)
        }
        #expect(try world.refusal(of: moved(carol, to: world.bob.user), by: world.bob) == .session)
        // The tablet has an opening in the message for itself, but bob knows no session with it.
        #expect(try world.refusal(of: moved(tablet, to: world.bob.user), by: world.bob) == .session)
        let unknown = Reader(user: world.alice.user, device: 99)
        #expect(try world.refusal(of: moved(unknown, to: world.bob.user), by: world.bob) == .device)
        #expect(try world.refusal(of: moved(world.alice, to: carol.user), by: world.bob) == .tampered)
        #expect(try world.refusal(of: sent, by: carol) == .noSlot)
        try world.read(sent, by: world.bob)
    }

    @Test mutating func `nobody can put another payload behind a slot`() throws {
        try world.talk()
        let one = try world.send("one", from: world.alice, to: world.bob.user)
        let two = try world.send("two", from: world.alice, to: world.bob.user)
        let swapped = World.Sent(route: one.route, body: Array(one.body[..<107] + two.body[107...]))
        #expect(try world.refusal(of: swapped, by: world.bob) == .tampered)
    }

    @Test mutating func `the server cannot change a lifetime`() throws {
        let marks = Content.Marks(lifetimeSeconds: 60)
        let sent = try world.send(.text("soon gone", marks), from: world.alice, to: world.bob.user)
        #expect(try world.refusal(of: sent, by: world.bob) == .tampered)
        #expect(try world.refusal(of: sent, by: world.bob, lifetimeSeconds: 1) == .tampered)
        #expect(try world.read(sent, by: world.bob, lifetimeSeconds: 60).content == .text("soon gone", marks))
    }

    @Test mutating func `bodies with too many, too few or equal slots are refused`() throws {
        try world.talk()
        let sent = try world.send("genuine", from: world.alice, to: world.bob.user)
        for count in [0, 2, 11, 12, 255] {
            let slots = (0..<count).flatMap { _ in sent.body[2..<107] }
            let body = [1, UInt8(count)] + slots + sent.body[107...]
            #expect(
                try world.refusal(of: World.Sent(route: sent.route, body: body), by: world.bob) == .format, "\(count)")
        }
    }

    @Test mutating func `numbers beyond a chain's end are refused before any work`() throws {
        try world.talk()
        let sent = try world.send("genuine", from: world.alice, to: world.bob.user)
        // The header's numbers follow format, count, device, flag, session and ratchet key.
        let start = 2 + 17 + 32
        for (before, number): (UInt32, UInt32) in [(0, 1000), (0, .max), (1001, 0), (.max, 0)] {
            var changed = sent
            let numbers = [before, number].flatMap { value in (0..<4).map { UInt8(value >> (24 - 8 * $0) & 255) } }
            changed.body.replaceSubrange(start..<start + 8, with: numbers)
            #expect(try world.refusal(of: changed, by: world.bob) == .format, "\(before), \(number)")
        }
    }

    @Test mutating func `a ratchet key of zeros is refused`() throws {
        let sent = try world.send("genuine", from: world.alice, to: world.bob.user)
        var changed = sent
        let header = sent.body.count - 176 - 48 - 40
        changed.body.replaceSubrange(header..<header + 32, with: [UInt8](repeating: 0, count: 32))
        #expect(try world.refusal(of: changed, by: world.bob) == .zeroSecret)
    }

    @Test mutating func `a prekey that the device has not signed is refused`() throws {
        let mallory = Reader(user: .test("mallory"), device: 31)
        try world.register(mallory)
        let genuine = try #require(world.prekeys[world.bob])
        world.prekeys[world.bob] = world.prekeys[mallory]
        #expect(code { _ = try world.send("hello", from: world.alice, to: world.bob.user) } == .signature)
        for place in stride(from: 0, to: genuine.count, by: 7) {
            world.prekeys[world.bob] = flipped(genuine, at: place)
            #expect(code { _ = try world.send("hello", from: world.alice, to: world.bob.user) } == .signature)
        }
        world.prekeys[world.bob] = Array(genuine.dropLast())
        #expect(code { _ = try world.send("hello", from: world.alice, to: world.bob.user) } == .format)
        world.prekeys[world.bob] = nil
        #expect(code { _ = try world.send("hello", from: world.alice, to: world.bob.user) } == .prekey)
    }

    @Test mutating func `messages arrive in any order, and the keys of lost ones are kept`() throws {
        try world.talk()
        var sent = try (0..<40).map { try world.send("\($0)", from: world.alice, to: world.bob.user) }
        var dice = SeededRandom(seed: 7)
        sent.shuffle(using: &dice)
        let late = sent.removeLast()
        for message in sent { try world.read(message, by: world.bob) }
        try world.talk()
        try world.talk()
        try world.read(late, by: world.bob)
        // Its chain has ended, so bob no longer knows that he has read it.
        #expect(try world.refusal(of: late, by: world.bob) == .tampered)
    }

    @Test mutating func `at most 2,000 keys of skipped messages are kept, and the oldest go first`() throws {
        try world.talk()
        var first: [World.Sent] = []
        for _ in 0..<3 {
            for number in 0..<999 {
                let sent = try world.send("", from: world.alice, to: world.bob.user)
                if number == 0 { first.append(sent) }
            }
            try world.read(try world.send("last", from: world.alice, to: world.bob.user), by: world.bob)
            try world.read(try world.send("turn", from: world.bob, to: world.alice.user), by: world.alice)
        }
        #expect(try world.refusal(of: first[0], by: world.bob) == .tampered)
        try world.read(first[2], by: world.bob)
    }

    @Test mutating func `a removed device reads nothing new, and is heard only until drained`() throws {
        try world.talk()
        let tablet = try world.link(2, by: world.alice)
        let early = try world.send("sent before", from: tablet, to: world.bob.user)
        let late = try world.send("held back by the server", from: tablet, to: world.bob.user)
        try world.remove(2, by: world.alice)
        try world.read(early, by: world.bob)
        let secret = try world.send("secret", from: world.bob, to: world.alice.user)
        #expect(try world.refusal(of: secret, by: tablet) == .noSlot)
        world.stores[world.bob]?.drained(now: world.now)
        #expect(try world.refusal(of: late, by: world.bob) == .device)
    }

    @Test mutating func `a sender who does not know a new device is told of it`() throws {
        try world.talk()
        let before = try world.send("to one device", from: world.alice, to: world.bob.user)
        let tablet = try world.link(12, by: world.bob)
        #expect(try world.refusal(of: before, by: tablet) == .noSlot)
        #expect(try world.read(before, by: world.bob).needsAnswer)
        let answer = try world.send(.answer, from: world.bob, to: world.alice.user, only: [world.alice.device])
        try world.read(answer, by: world.alice)
        let after = try world.send("to both", from: world.alice, to: world.bob.user)
        for reader in [tablet, world.bob] { #expect(try world.read(after, by: reader).content == .text("to both")) }
    }

    @Test mutating func `readers notice hidden and forked device chains`() throws {
        try world.talk()
        let entries = try #require(world.chains[world.alice.user])
        let aliceBefore = try #require(world.stores[world.alice])
        _ = try world.link(2, by: world.alice)
        let sent = try world.send("with a tablet", from: world.alice, to: world.bob.user)
        let genuine = world.chains[world.alice.user]
        world.chains[world.alice.user] = entries
        #expect(try world.read(sent, by: world.bob).agreement == .hidden)

        // A thief of alice's keys shows bob another second entry.
        let thief = aliceBefore.ownChain
        let forged = try thief.entry(adding: 3, aliceBefore.own.keys, by: aliceBefore.own)
        world.chains[world.alice.user] = entries + [forged]
        _ = try world.fetched(world.bob, world.alice.user)
        world.chains[world.alice.user] = genuine
        let next = try world.send("again", from: world.alice, to: world.bob.user)
        #expect(try world.read(next, by: world.bob).agreement == .fork)
    }

    @Test mutating func `two devices that begin at once agree on one session`() throws {
        let one = try world.send("one", from: world.alice, to: world.bob.user)
        let two = try world.send("two", from: world.bob, to: world.alice.user)
        try world.read(two, by: world.alice)
        try world.read(one, by: world.bob)
        for _ in 0..<3 { try world.talk() }
        func session(_ reader: Reader, with other: Reader) -> SessionID? {
            world.stores[reader]?[other.user].sessions(with: other.device).toSend(now: world.now)?.id
        }
        #expect(session(world.alice, with: world.bob) == session(world.bob, with: world.alice))
    }

    @Test mutating func `sessions are replaced after two weeks`() throws {
        try world.talk()
        world.now = world.now + .days(14)
        let renewed = try world.send("after two weeks", from: world.alice, to: world.bob.user)
        #expect(renewed.body.count == 283 + Handshake.openingBytes)
        #expect(try world.read(renewed, by: world.bob).needsAnswer)
        try world.talk()
        var last = renewed
        for _ in 0...101 { last = try world.send("one-way", from: world.alice, to: world.bob.user) }
        #expect(last.body.count == 283)
        #expect(try world.read(last, by: world.bob).needsAnswer)
    }

    @Test mutating func `ordinary messages move to a renewed session only after its answer`() throws {
        try world.talk()
        let renewal = try world.send(.answer, from: world.alice, to: world.bob.user, renews: true)
        #expect(try world.send("on the old session", from: world.alice, to: world.bob.user).body.count == 283)
        #expect(try world.read(renewal, by: world.bob).needsAnswer)
        try world.read(try world.send(.answer, from: world.bob, to: world.alice.user), by: world.alice)
        let next = try world.send("on the new one", from: world.alice, to: world.bob.user)
        #expect(next.body[11..<19] == renewal.body[11..<19])
    }

    @Test mutating func `old prekeys are deleted a week after their replacement`() throws {
        let late = try world.send("late", from: world.alice, to: world.bob.user)
        world.now = world.now + .days(7)
        #expect(world.stores[world.bob]?.prekeys.isDue(now: world.now) == true)
        try world.replacePrekey(of: world.bob)
        #expect(world.stores[world.bob]?.prekeys.isDue(now: world.now) == false)
        world.now = world.now + .days(7) - .milliseconds(1)
        world.stores[world.bob]?.drained(now: world.now)
        #expect(world.stores[world.bob]?.prekeys.all.map(\.id) == [1, 2])
        world.now = world.now + .milliseconds(1)
        world.stores[world.bob]?.drained(now: world.now)
        #expect(world.stores[world.bob]?.prekeys.all.map(\.id) == [2])
        #expect(try world.refusal(of: late, by: world.bob) == .prekey)
    }

    /// A client that was restored from a copy is at the same place in the ratchet, but uses other keys.
    @Test mutating func `a sender who was rolled back repeats no key`() throws {
        try world.talk()
        try world.read(try world.send("this begins a chain", from: world.alice, to: world.bob.user), by: world.bob)
        let copy = world.stores[world.alice]
        let left = try world.send("left", from: world.alice, to: world.bob.user)
        world.stores[world.alice] = copy
        let right = try world.send("right", from: world.alice, to: world.bob.user)
        #expect(left.body[19..<59] == right.body[19..<59])
        #expect(left.body[59..<107] != right.body[59..<107])
        try world.read(left, by: world.bob)
        #expect(try world.refusal(of: right, by: world.bob) == .duplicate)
    }

    @Test mutating func `descriptions show no secret`() throws {
        try world.talk()
        let store = try #require(world.stores[world.alice])
        var text = ""
        dump(store, to: &text)
        text += "\(store)" + String(reflecting: store)
        let session = store[world.bob.user].sessions(with: world.bob.device).all[0]
        for secret in [session.ratchet.root, session.ratchet.sendChain].compactMap(\.self) {
            #expect(!text.contains(secret.bytes.prefix(4).map(String.init).joined(separator: ", ")))
        }
        #expect(text.contains("a secret"))
    }
}
