import RoostCore
import RoostDevice
import RoostEncryption
import RoostFrames
import Testing

/// Orders of frames and answers that simulated nodes produce rarely or never.
@Suite struct DeviceMachineTests {
    private var alice: ScriptedDevice
    private var bob: ScriptedDevice

    init() throws {
        (alice, bob) = (try ScriptedDevice("alice", 1), try ScriptedDevice("bob", 11))
    }

    private mutating func send(_ texts: [String]) throws -> [ClientFrame.Send] {
        try alice.write(texts, to: bob)
        try alice.learn(bob)
        let sends = alice.takeSends()
        try #require(sends.count == texts.count)
        return sends
    }

    // MARK: Sending

    @Test mutating func `a stale message and those behind it are encrypted again under their numbers`() throws {
        let old = try send(["a", "b", "c"])
        alice.refuse(old[1], .staleKeys)
        alice.refuse(old[2], .givenUp)
        try alice.learn(bob)
        let new = alice.takeSends()
        try #require(new.map(\.number) == [2, 3])
        #expect(zip(old[1...], new).allSatisfy { $0.content != $1.content && !$1.isRetry && $1.seen != nil })
        // A late error about the old body must not take back the new one.
        alice.refuse(old[2], .staleKeys)
        #expect(alice.requests.isEmpty)
        for send in [old[0]] + new { bob.receive(.message(alice.message(send))) }
        try bob.learn(alice)
        #expect(bob.shown == [.text("a"), .text("b"), .text("c")])
    }

    @Test mutating func `a stale message keeps its id, so readers drop a second delivery`() throws {
        let old = try send(["a"])
        alice.refuse(old[0], .staleKeys)
        try alice.learn(bob)
        var ids: [MessageID] = []
        for case .encrypted(_, let id, _, _) in alice.history { ids.append(id) }
        #expect(ids.count >= 2 && Set(ids).count == 1)
    }

    @Test mutating func `a message that is taken back within its step is not written`() throws {
        let first = try send(["a"])[0]
        _ = try alice.machine.compose(.text("b"), to: Address(bob.user), now: alice.now)
        alice.refuse(first, .staleKeys)
        #expect(alice.takeSends().isEmpty)
    }

    @Test mutating func `a message that was retried keeps its body after STALE_KEYS`() throws {
        let old = try send(["a", "b"])
        alice.refuse(old[0], .unavailable)
        alice.wait(seconds: 1)
        alice.refuse(old[1], .staleKeys)
        try alice.learn(bob)
        alice.wait(seconds: 1)
        #expect(alice.takeSends().map(\.content) == (old + old).map(\.content))
    }

    @Test mutating func `a message waits for its reader's keys, also if the clock is set back by a day`() throws {
        try alice.write(["a"], to: bob)
        try alice.answer(.refused(code: "NO_KEYS", text: ""))
        #expect(alice.history.last == .notice(.hasNoKeys(bob.user)) && alice.frames.isEmpty)
        alice.now.wallTime = alice.now.wallTime - .days(1)
        alice.wait(seconds: 2)
        try alice.learn(bob)
        #expect(alice.takeSends().count == 1)
    }

    @Test mutating func `a message to nobody is refused`() throws {
        try alice.write(["a"], to: bob)
        try alice.answer(.refused(code: "UNKNOWN_USER", text: ""))
        #expect(alice.history.last == .refused(1, .unknownUser, text: "no account named bob"))
        #expect(alice.machine.unsentCount == 0)
    }

    @Test mutating func `a forgotten message leaves the records`() throws {
        let sent = try send(["burn this"])[0]
        alice.receive(.sent(to: Address(bob.user), stream: sent.stream, upTo: 1))
        let isKept = { (device: ScriptedDevice) in device.records.values.contains { $0.contains("burn this".utf8) } }
        #expect(isKept(alice))
        for case .sent(_, let id, _) in alice.history { alice.machine.forget(id) }
        alice.commit()
        #expect(!isKept(alice))
    }

    // MARK: Receiving

    @Test mutating func `a message request can be read first, and a stranger gets no answer`() throws {
        let message = try send(["may I?"]).map(alice.message)
        #expect(bob.machine.preview(message, keys: alice.keys).map(\.content) == [.text("may I?")])
        bob.receive(.message(message[0]))
        try bob.learn(alice)
        #expect(bob.shown == [.text("may I?")] && bob.machine.unsentCount == 0)
    }

    @Test mutating func `a long backlog stays on the nodes until its author's keys are there`() throws {
        let messages = try send((1...110).map { "\($0)" }).map(alice.message)
        for message in messages { bob.receive(.message(message)) }
        #expect(bob.frames.isEmpty)
        try bob.learn(alice)
        #expect(bob.frames.last == .ack(messages[0].key, upTo: 110) && bob.shown.count == 110)
    }

    @Test mutating func `a read mark of another device can precede the message`() throws {
        let messages = try send(["a", "b"]).map(alice.message)
        bob.receive(.read(from: messages[0].from, messages[0].key, upTo: 1))
        for message in messages { bob.receive(.message(message)) }
        try bob.learn(alice)
        #expect(bob.history.compactMap { if case .show(_, let isRead) = $0 { isRead } else { nil } } == [true, false])
    }

    @Test mutating func `dropped messages are told, and do not stop the next one`() throws {
        var message = try send(["a", "b", "c"]).map(alice.message)[2]
        message.lostFrom = 1
        bob.receive(.message(message))
        try bob.learn(alice)
        #expect(bob.history.contains(.missed(in: message.from, count: 2)) && bob.shown == [.text("c")])
    }

    @Test mutating func `the end of a gap is missed, and cannot be read`() throws {
        let (other, key, count) = (try #require(Address("alice")), StreamKey(device: 9, stream: 1), bob.history.count)
        bob.receive(.message(.init(from: other, key: key, number: 1, content: .expired, lostFrom: 1, sentAt: 1)))
        #expect(Array(bob.history.dropFirst(count)) == [.missed(in: other, count: 1)])
    }

    // MARK: A hostile server

    @Test mutating func `a repair that waits does not go to a new identity with the same device id`() throws {
        var message = try send(["secret"]).map(alice.message)[0]
        message.content = MessageContent(MessageHeader(lifetimeSeconds: 1), body: message.body)
        bob.receive(.message(message))
        try bob.learn(alice)
        bob.receive(.drained)
        bob.wait(seconds: 10)
        for send in bob.takeSends() { alice.receive(.message(bob.message(send))) }
        try alice.learn(bob)
        alice.refuse(try #require(alice.takeSends().first), .staleKeys)
        try alice.learn(try ScriptedDevice("bob", 11, seed: 1))
        #expect(alice.history.last == .notice(.newIdentity(bob.user, mustAgree: false)) && alice.takeSends().isEmpty)
    }

    @Test mutating func `nothing is sent to a contact whose chain has become shorter`() throws {
        let chain = bob.machine.encryption.keys.ownChain
        let entry = try chain.entry(adding: 12, alice.own.keys, by: bob.own)
        alice.machine.refreshKeys(of: bob.user)
        alice.machine.refreshKeys(of: bob.user)
        try alice.write(["secret"], to: bob)
        try alice.answer(.keys(ScriptedDevice.keys(of: bob.user, chain.entries + [entry])))
        try alice.learn(bob)
        #expect(alice.history.last == .notice(.chainsDiffer(bob.user)) && alice.frames.isEmpty)
        alice.machine.agree(to: Address(bob.user), now: alice.now)
        alice.commit()
        try alice.learn(bob)
        #expect(alice.takeSends().count == 1)
    }

    @Test(arguments: [false, true])
    func `a new device trusts a chain only with the tag of its code`(isGenuine: Bool) throws {
        var tablet = try ScriptedDevice(new: "bob", 12)
        try tablet.answer(.keys(bob.keys))
        let shown = tablet.machine.startLinking(now: tablet.now)
        let code = isGenuine ? shown : try LinkCode(typed: "AAAA AAAA AAAA AAAA AAAA")
        var chain = bob.machine.encryption.keys.ownChain
        try chain.append(try chain.entry(adding: 12, tablet.own.keys, by: bob.own))
        tablet.commit()
        try tablet.answer(.done)
        tablet.wait(seconds: 1)
        try tablet.answer(.link(device: 12, keys: [], request: [], answer: code.answer(to: chain.head)))
        try tablet.answer(.keys(ScriptedDevice.keys(of: bob.user, chain.entries)))
        #expect(tablet.machine.encryption.isListed == isGenuine)
        #expect(tablet.history.contains(.notice(.linkForged)) == !isGenuine)
    }
}
