import Foundation
import RoostCore
import RoostEncryption
import Testing

/// The server shows a chain of bob that does not continue the stored one.
@Suite struct ForkTests {
    private let server = HostileServer()
    private let alice: HostileServer.Device
    private let bob: HostileServer.Device
    private let start: DeviceChain
    private let devices: [OwnDevice]

    init() throws {
        var random = HostileServer.Random(SeededRandom(seed: 2))
        alice = try server.logIn("alice", device: 99)
        bob = try server.logIn("bob", device: 1)
        start = bob.session.keys.ownChain
        let others = try (2...UInt64(40)).map {
            try OwnDevice(user: .test("bob"), device: DeviceID($0), random: &random)
        }
        devices = [bob.session.keys.own] + others
    }

    private var readers: String { alice.session.keys[bob.user].chain.readers.map { "\($0.id)" }.joined() }

    /// Device 1 has begun the chain. In "1+2 2-1", it adds device 2, which then removes it.
    private func show(_ steps: String) throws {
        var chain = start
        for step in steps.split(separator: " ") {
            let pair = step.split { !$0.isNumber }.compactMap { Int($0) }.map { devices[$0 - 1] }
            try chain.append(
                step.contains("+")
                    ? chain.entry(adding: pair[1].device, pair[1].keys, by: pair[0])
                    : chain.entry(removing: pair[1].device, by: pair[0]))
        }
        server.chains[bob.user] = chain
        try server.restart(alice)
        try server.pass(to: alice) { session, _, _ in session.refreshKeys(of: start.user) }
    }

    @Test(arguments: [
        ("1+2", "1+3", "13"), ("1+2 1+4", "1+3", "13"), ("1+2", "1+3 3+4", "134"),
        ("1+2 2-1 2+3", "1+2 2+4 2-1", "24"), ("1+2", (4...37).map { "1+\($0) 1-\($0) " }.joined() + "1+3", "13"),
    ])
    func `a fork that undoes no removal is taken, and told`(known: String, shown: String, after: String) throws {
        try show(known)
        try show(shown)
        #expect(readers == after && alice.wasTold(.chainReplaced(bob.user)) && !alice.session.isBlocked(bob.user))
        #expect(alice.session.keys[bob.user].chain.removed.allSatisfy { $0.keys == nil })
    }

    @Test(arguments: [
        ("1+2 1-2", "1+2 1+3", false), ("1+2 1-2", "1+2 2+3 3-2", false), ("1+2 2-1", "", false), ("1+2", "1+3", true),
    ])
    func `a fork that undoes a removal waits, like a verified contact's`(
        known: String, shown: String, isVerified: Bool
    ) throws {
        try show(known)
        let before = readers
        try server.pass(to: alice) { session, _, _ in session.verify(bob.user, isVerified: isVerified) }
        try show(shown)
        try server.send(.text("secret"), from: alice, to: Address(bob.user))
        try server.pass(to: alice) { session, _, _ in session.verify(bob.user) }
        try server.restart(alice)
        #expect(alice.actions.count { $0 == .notice(.chainsDiffer(bob.user)) } == 1)
        #expect(readers == before && alice.posts.isEmpty)
        #expect(alice.session.forkUndoesRemoval(of: bob.user) == !isVerified)
        try server.pass(to: alice) { $0.agree(to: start.user, now: $1, random: &$2) }
        try server.wait(seconds: 11)
        #expect(bob.shown == [.text("secret")])
    }

    @Test func `a device whose loss the person has agreed to counts as removed`() throws {
        try show("1+2")
        try server.pass(to: alice) { session, _, _ in session.verify(bob.user) }
        try show("")
        try server.pass(to: alice) { $0.agree(to: start.user, now: $1, random: &$2) }
        try show("1+2")
        #expect(readers == "1" && alice.session.forkUndoesRemoval(of: bob.user) == true)
    }

    @Test func `a removed device does not come back in two steps`() throws {
        for steps in ["1+2 1-2", "", "1+2"] { try show(steps) }
        #expect(readers == "1" && alice.session.forkUndoesRemoval(of: bob.user) == true)
    }

    /// The sample is alice's record of bob at the end of the test above.
    @Test func `the first format of a waiting chain is read`() throws {
        let tests = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let sample = try Data(contentsOf: tests.appending(path: "released/records/waiting-chain"))
        alice.records[.person(bob.user)] = Array(sample)
        #expect(try EncryptedSession(alice.records).forkUndoesRemoval(of: bob.user) == true)
    }

    @Test func `the first format of a name's new holder is read`() throws {
        let tests = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let sample = Array(try Data(contentsOf: tests.appending(path: "released/records/new-holder")))
        alice.records[.person(bob.user)] = sample
        let session = try EncryptedSession(alice.records)
        #expect(session.hasNewHolder(bob.user) && session.bytes(of: .person(bob.user)) == sample)
    }

    @Test func `an assumed holder is read, and is new to an older conversation until the person agrees`() throws {
        let tests = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let sample = Array(try Data(contentsOf: tests.appending(path: "released/records/assumed-holder")))
        alice.records[.person(bob.user)] = sample
        var session = try EncryptedSession(alice.records)
        session.meet(bob.user, at: 1_700_000_060_000)
        #expect(!session.hasNewHolder(bob.user) && session.bytes(of: .person(bob.user)) == sample)
        session.meet(bob.user, at: 1_700_000_000_000)
        #expect(session.hasNewHolder(bob.user))
        _ = session.verify(bob.user)
        session.meet(bob.user, at: 1_700_000_000_000)
        #expect(!session.hasNewHolder(bob.user))
    }

    @Test func `a lost end is awaited until a device writes without it`() throws {
        try show("1+2")
        let padded = KeysAnswer(
            user: bob.user, identity: start.head, length: 2, from: 2, entries: [], prekeys: [:], head: start.head)
        alice.lie = { $0 == .fetchKeys(padded.user, from: 2) ? .keys(padded) : nil }
        try show("")
        #expect(readers == "12" && !alice.session.isBlocked(bob.user))
        try server.send(.text("hello"), from: bob, to: Address(alice.user))
        try server.send(.text("answer"), from: alice, to: Address(bob.user))
        #expect(readers == "1" && bob.shown == [.text("answer")] && !bob.session.isBlocked(alice.user))
    }

    @Test(arguments: [("1+2 1+3", "13"), ("1+2 2+3", "1")])
    func `a device repeats a lost removal, unless the removed one has signed`(shown: String, after: String) throws {
        for steps in ["1+2 1-2", shown] {
            try show(steps)
            try server.restart(bob)
        }
        try server.wait(seconds: 3)
        #expect(readers == after && alice.session.isBlocked(bob.user) == (after == "1"))
        #expect(bob.wasTold(.chainsDiffer(bob.user)) && bob.session.keys.ownChain.devices.count == 1)
        try server.pass(to: bob) { $0.agree(to: start.user, now: $1, random: &$2) }
        #expect(bob.session.keys.ownChain.head == server.chains[bob.user]?.head && bob.wasTold(.deviceAdded(3)))
    }
}
