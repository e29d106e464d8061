import RoostCore
import RoostEncryption
import Testing

/// Tests whole clients: people with one to three devices who talk, lose messages and are killed between any two steps.
@Suite struct EncryptedSessionTests {
    private static let day: UInt64 = 24 * 3600 * 1000

    /// Lets people with several devices write at random moments, with pauses of at most `pause` milliseconds.
    private func talk(
        _ conversation: inout Conversation, _ readers: [Reader], texts: Int, seed: UInt64, pause: UInt64 = 60_000
    ) throws {
        var dice = SeededRandom(seed: seed)
        for number in 0..<texts {
            let writer = readers[dice.below(readers.count)]
            let to = readers[dice.below(readers.count)].user
            try conversation.write("text \(seed) \(number)", from: writer, to: to)
            for _ in 0..<dice.below(12) { try conversation.step(readers[dice.below(readers.count)]) }
            // Messages do not lie around for days between clients that are online.
            if pause > EncryptedSessionTests.day { try conversation.rest() }
            conversation.now += UInt64(dice.below(Int(pause)))
        }
    }

    @Test func `two people talk, and nothing fails`() throws {
        var conversation = Conversation(seed: 1)
        let alice = try conversation.register("alice", 1)
        let bob = try conversation.register("bob", 11)
        try talk(&conversation, [alice, bob], texts: 60, seed: 1)
        try conversation.runUntilIdle()
        conversation.checkEverythingWasRead()
        for client in conversation.clients.values { #expect(client.allFailures.isEmpty) }
    }

    @Test(arguments: 1...6 as ClosedRange<UInt64>)
    func `people with one to three devices talk, and nothing fails`(seed: UInt64) throws {
        var conversation = Conversation(seed: seed)
        var readers = [try conversation.register("alice", 1), try conversation.register("bob", 11)]
        readers.append(try conversation.link(2, by: readers[0]))
        try talk(&conversation, readers, texts: 20, seed: seed)
        readers.append(try conversation.link(12, by: readers[1]))
        readers.append(try conversation.link(13, by: readers[3]))
        try talk(&conversation, readers, texts: 40, seed: seed + 100)
        try conversation.runUntilIdle()
        conversation.checkEverythingWasRead()
        for (reader, client) in conversation.clients { #expect(client.allFailures.isEmpty, "\(reader)") }
    }

    @Test(arguments: 1...8 as ClosedRange<UInt64>)
    func `a device that is linked while people talk can read at once`(seed: UInt64) throws {
        var conversation = Conversation(seed: seed)
        var readers = [try conversation.register("alice", 1), try conversation.register("bob", 11)]
        try talk(&conversation, readers, texts: 10, seed: seed)
        for device: DeviceID in [12, 13] {
            readers.append(try conversation.beginLink(device, by: readers[1]))
            try talk(&conversation, readers, texts: 20, seed: seed + 100 * device, pause: 300)
        }
        try conversation.runUntilIdle()
        conversation.checkEverythingWasRead()
        for (reader, client) in conversation.clients { #expect(client.allFailures.isEmpty, "\(reader)") }
    }

    @Test(arguments: 1...8 as ClosedRange<UInt64>)
    func `clients that are killed between any two steps lose nothing`(seed: UInt64) throws {
        var conversation = Conversation(seed: seed)
        var readers = [try conversation.register("alice", 1), try conversation.register("bob", 11)]
        readers.append(try conversation.link(2, by: readers[0]))
        conversation.killedPercent = 15
        try talk(&conversation, readers, texts: 60, seed: seed)
        try conversation.runUntilIdle()
        conversation.checkEverythingWasRead()
        for (reader, client) in conversation.clients { #expect(client.allFailures.isEmpty, "\(reader)") }
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `months pass, sessions and prekeys are renewed, and nothing fails`(seed: UInt64) throws {
        var conversation = Conversation(seed: seed)
        var readers = [try conversation.register("alice", 1), try conversation.register("bob", 11)]
        readers.append(try conversation.link(12, by: readers[1]))
        conversation.killedPercent = 5
        for month: UInt64 in 1...4 {
            try talk(&conversation, readers, texts: 15, seed: seed + 100 * month, pause: 4 * EncryptedSessionTests.day)
            try conversation.runUntilIdle()
        }
        conversation.checkEverythingWasRead()
        for (reader, client) in conversation.clients {
            #expect(client.allFailures.isEmpty, "\(reader)")
            #expect((2...3).contains(client.session.keys.prekeys.all.count))
        }
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `lost messages do not stop the others`(seed: UInt64) throws {
        var conversation = Conversation(seed: seed)
        let readers = [try conversation.register("alice", 1), try conversation.register("bob", 11)]
        conversation.lostPercent = 30
        try talk(&conversation, readers, texts: 60, seed: seed)
        try conversation.runUntilIdle()
        conversation.checkEverythingWasRead()
        for (reader, client) in conversation.clients { #expect(client.allFailures.isEmpty, "\(reader)") }
    }

    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `changed messages are sent again`(seed: UInt64) throws {
        var conversation = Conversation(seed: seed)
        var readers = [try conversation.register("alice", 1), try conversation.register("bob", 11)]
        readers.append(try conversation.link(12, by: readers[1]))
        (conversation.changedPercent, conversation.killedPercent) = (25, 5)
        try talk(&conversation, readers, texts: 40, seed: seed)
        conversation.changedPercent = 0
        try conversation.runUntilIdle(hours: 6)
        conversation.checkEverythingWasRead()
        #expect(Set(conversation.clients.values.flatMap(\.allFailures.keys)) == [.tampered])
        for (reader, client) in conversation.clients { #expect(client.lost.isEmpty, "\(reader)") }
    }

    @Test func `a removed device reads nothing that is written later`() throws {
        var conversation = Conversation(seed: 1)
        let (alice, bob) = (try conversation.register("alice", 1), try conversation.register("bob", 11))
        let tablet = try conversation.link(12, by: bob)
        try conversation.write("to both", from: alice, to: bob.user)
        try conversation.runUntilIdle()
        try conversation.remove(12, by: bob)
        try conversation.write("to the telephone", from: alice, to: bob.user)
        try conversation.runUntilIdle()
        #expect(conversation.clients[bob]?.shown.map(\.content) == [.text("to both"), .text("to the telephone")])
        #expect(conversation.clients[tablet]?.shown.map(\.content) == [.text("to both")])
    }

    @Test func `a message to somebody without keys waits`() throws {
        var conversation = Conversation(seed: 1)
        let alice = try conversation.register("alice", 1)
        try conversation.write("hello", from: alice, to: .test("bob"))
        try conversation.runUntilIdle()
        #expect(conversation.clients[alice]?.notices == [.hasNoKeys(.test("bob"))])
        #expect(conversation.clients[alice]?.outbound.isEmpty == true)
        let bob = try conversation.register("bob", 11)
        try conversation.runUntilIdle(hours: 1)
        #expect(conversation.clients[bob]?.shown.map(\.content) == [.text("hello")])
    }

    @Test(arguments: [false, true])
    func `a new identity is told, and a verified one needs consent`(isVerified: Bool) throws {
        var conversation = Conversation(seed: 1)
        let (alice, bob) = (try conversation.register("alice", 1), try conversation.register("bob", 11))
        try conversation.write("to the old one", from: alice, to: bob.user)
        try conversation.runUntilIdle()
        if isVerified { try conversation.pass(to: alice) { session, _, _ in session.verify(bob.user) } }
        conversation.forget(bob.user)
        let new = try conversation.register("bob", 15)
        try conversation.restart(alice)
        try conversation.write("to the new one", from: alice, to: bob.user)
        try conversation.runUntilIdle()
        #expect(conversation.clients[alice]?.notices == [.newIdentity(bob.user, mustAgree: isVerified)])
        #expect(conversation.clients[new]?.shown.isEmpty == isVerified)
        if isVerified {
            try conversation.pass(to: alice) { session, now, random in
                session.agree(to: bob.user, now: now, random: &random)
            }
            try conversation.runUntilIdle()
        }
        #expect(conversation.clients[new]?.shown.map(\.content) == [.text("to the new one")])
    }

    /// Otherwise the server could invent an identity to read messages that have not arrived yet.
    @Test func `a message to lost devices is not sent again to a new identity`() throws {
        var conversation = Conversation(seed: 1)
        let (alice, bob) = (try conversation.register("alice", 1), try conversation.register("bob", 11))
        try conversation.write("to the old one", from: alice, to: bob.user)
        try conversation.runUntilIdle()
        conversation.forget(bob.user)
        let new = try conversation.register("bob", 15)
        try conversation.write("for old eyes only", from: alice, to: bob.user)
        try conversation.runUntilIdle(hours: 6)
        #expect(conversation.clients[alice]?.notices == [.newIdentity(bob.user, mustAgree: false)])
        #expect(conversation.clients[new]?.shown.isEmpty == true)
        #expect(conversation.clients[new]?.lost.count == 1)
    }

    @Test func `nothing is sent to a contact whose chain the server has changed`() throws {
        var conversation = Conversation(seed: 1)
        let (alice, bob) = (try conversation.register("alice", 1), try conversation.register("bob", 11))
        try conversation.write("before", from: alice, to: bob.user)
        try conversation.runUntilIdle()
        _ = try conversation.link(12, by: bob)
        try conversation.write("to both", from: alice, to: bob.user)
        try conversation.runUntilIdle()
        let genuine = try #require(conversation.cluster.chains[bob.user])
        var shorter = DeviceChain(user: bob.user)
        try shorter.append(genuine.entries[0])
        conversation.cluster.forge(bob.user, shorter)
        try conversation.write("secret", from: alice, to: bob.user)
        try conversation.runUntilIdle()
        #expect(conversation.clients[alice]?.notices == [.chainsDiffer(bob.user)])
        #expect(conversation.clients[bob]?.shown.count == 2)
        conversation.cluster.forge(bob.user, genuine)
        try conversation.runUntilIdle(hours: 2)
        #expect(conversation.clients[bob]?.shown.last?.content == .text("secret"))
    }

    @Test func `a server that was restored from a backup gets the missing entries`() throws {
        var conversation = Conversation(seed: 1)
        let (alice, bob) = (try conversation.register("alice", 1), try conversation.register("bob", 11))
        let tablet = try conversation.link(12, by: bob)
        let genuine = try #require(conversation.cluster.chains[bob.user])
        for count in [0, 1] {
            var old = DeviceChain(user: bob.user)
            try old.append(contentsOf: genuine.entries.prefix(count))
            conversation.cluster.forge(bob.user, old)
            for reader in [bob, tablet] { try conversation.restart(reader) }
            try conversation.runUntilIdle()
            #expect(conversation.cluster.chains[bob.user] == genuine)
            for reader in [bob, tablet] { #expect(conversation.cluster.prekeys[reader] != nil) }
        }
        try conversation.write("hello", from: alice, to: bob.user)
        try conversation.runUntilIdle()
        conversation.checkEverythingWasRead()
    }

    @Test func `an answer that was on its way before a change is asked for again`() throws {
        var conversation = Conversation(seed: 1)
        let (alice, bob) = (try conversation.register("alice", 1), try conversation.register("bob", 11))
        try conversation.write("before", from: alice, to: bob.user)
        try conversation.runUntilIdle()
        var random = GeneratedRandomness(SeededRandom(seed: 9))
        var session = try #require(conversation.clients[alice]).session
        let now = conversation.now
        let composed = try #require(try session.compose(.text("x"), to: Address(bob.user), now: now, random: &random))
        #expect(session.agree(to: bob.user, now: now, random: &random).contains(.fetchKeys(bob.user, from: 1)))
        let old = try #require(conversation.cluster.keys(of: bob.user, from: 1))
        #expect(!session.stale(composed.id, other: 2).contains(.fetchKeys(bob.user, from: 1)))
        #expect(session.apply(old, now: now, random: &random) == [.fetchKeys(bob.user, from: 1)])
    }

    @Test func `the server cannot give a new device a false account`() throws {
        var random = GeneratedRandomness(SeededRandom(seed: 9))
        let evil = try OwnDevice(user: .test("bob"), device: 9, random: &random)
        let own = try OwnDevice(user: .test("bob"), device: 12, random: &random)
        var chain = DeviceChain(user: evil.user)
        try chain.append(try chain.entry(adding: 9, evil.keys, by: evil))
        try chain.append(try chain.entry(adding: 12, own.keys, by: evil))
        var session = EncryptedSession(own: own)
        let code = session.startLinking(random: &random).code
        for (guessed, isLinked) in [(LinkCode(random: &random), false), (code, true)] {
            _ = session.connected(now: 0, random: &random)
            _ = session.linkAnswered(tag: guessed.answer(to: chain.head))
            let keys = KeysAnswer(
                user: own.user, identity: chain.heads[1], length: 2, from: 0, entries: chain.entries, prekeys: [:])
            // The second answer is for the question that came with the tag.
            let actions = session.apply(keys, now: 0, random: &random) + session.apply(keys, now: 0, random: &random)
            #expect(session.isListed == isLinked)
            #expect(actions.contains(.notice(.linkForged)) == !isLinked)
        }
    }

    @Test func `the server cannot add a device with a code that it does not know`() throws {
        var conversation = Conversation(seed: 1)
        let alice = try conversation.register("alice", 1)
        var random = GeneratedRandomness(SeededRandom(seed: 9))
        let evil = try OwnDevice(user: alice.user, device: 9, random: &random)
        let (real, guessed) = (LinkCode(random: &random), LinkCode(random: &random))
        #expect(throws: Refused.self) {
            try conversation.pass(to: alice) { session, _, _ in
                try session.add(evil.party, tag: guessed.request(from: evil.party), code: real)
            }
        }
        try conversation.runUntilIdle()
        #expect(conversation.cluster.devices(of: alice.user) == [1])
    }
}
