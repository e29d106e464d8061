import Foundation
import RoostCore
import RoostEncryption
import Testing

/// The messages of fay wait for bob while her name is given out again.
@Suite final class FormerHolderTests {
    private typealias Device = HostileServer.Device

    private let server = HostileServer()
    private let bob: Device
    private let fay = UserName.test("fay")
    private var former: [(chain: DeviceChain, releasedAt: WallTime)] = []
    private var releasedAt: WallTime = 0
    private var waiting: [Incoming] = []
    private var isCutOff = false

    init() throws {
        bob = try server.logIn("bob")
        bob.tamper = { [unowned self] in
            waiting.append($0)
            return nil
        }
        bob.lie = { [unowned self] in
            guard case .fetchKeys(fay, let from) = $0 else { return nil }
            return answer(from: from, bob.session.formerDevices(of: fay))
        }
    }

    private func answer(from: Int, _ devices: [DeviceID]) -> EncryptedSession.Answer {
        if isCutOff, !devices.isEmpty { return .unavailable }
        let kept = former.first { $0.chain.devices.contains { devices.contains($0.id) } }
        guard let chain = devices.isEmpty ? server.chains[fay] : kept?.chain,
            case .keys(var shown) = server.keys(chain, from: devices.isEmpty ? from : 0)
        else { return .refused(code: "NO_KEYS", text: "") }
        (shown.releasedAt, shown.isDeleted) = (kept?.releasedAt ?? releasedAt, kept != nil)
        return .keys(shown)
    }

    /// A new holder of the name writes to bob.
    @discardableResult
    private func write(_ text: String) throws -> Device {
        if server.chains[fay] != nil { try release() }
        let holder = try server.logIn("fay")
        try server.send(.text(text), from: holder, to: Address(bob.user))
        return holder
    }

    private func release() throws {
        former.append((try #require(server.chains[fay]), releasedAt))
        server.chains[fay] = nil
        releasedAt = releasedAt + .seconds(1)
        server.devices.removeAll { $0.user == fay }
    }

    private func deliver(_ messages: some Sequence<Incoming>) throws {
        for message in messages { try server.pass(to: bob) { $0.receive(message, now: $1, random: &$2) } }
    }

    @Test(arguments: [[0, 1, 2], [2, 0, 1]])
    func `each holder is read, and the last one is new`(order: [Int]) throws {
        let texts = ["first", "second", "third"]
        for text in texts { try write(text) }
        try server.restart(bob) { try deliver(order.map { waiting[$0] }) }
        #expect(bob.shown == texts.map { Content.text($0) })
        #expect(bob.session.hasNewHolder(fay) && !bob.session.hasGoneBack(fay) && bob.session.failures.isEmpty)
    }

    @Test func `a message that the server holds back leads no device back`() throws {
        try write("first")
        try write("second")
        try deliver(waiting.suffix(1))
        let identity = bob.session.keys[fay].chain.identity
        try release()
        try deliver(waiting.prefix(1))
        #expect(bob.shown == [.text("second")] && bob.session.keys[fay].chain.identity == identity)
        #expect(!bob.session.hasGoneBack(fay))
    }

    @Test func `a former holder does not replace a verified identity without the person`() throws {
        try write("first")
        try deliver(waiting)
        try server.pass(to: bob) { session, _, _ in session.verify(fay) }
        try write("second")
        try release()
        try deliver(waiting.suffix(1))
        #expect(bob.shown == [.text("first")] && bob.wasTold(.newIdentity(fay, mustAgree: true)))
        try server.pass(to: bob) { $0.agree(to: fay, now: $1, random: &$2) }
        #expect(bob.shown == [.text("first"), .text("second")] && bob.session.failures.isEmpty)
    }

    @Test(arguments: [false, true])
    func `the question about a holder stays until its messages are read`(isRestored: Bool) throws {
        try write("first")
        try deliver(waiting)
        if isRestored { server.restoredAt = 1000 }
        if !isRestored { try server.pass(to: bob) { session, _, _ in session.verify(fay) } }
        waiting = []
        for text in ["second", "third"] { try write(text) }
        try server.restart(bob) { try deliver(waiting) }
        try server.restart(bob)
        try server.pass(to: bob) { session, _, _ in session.refreshKeys(of: fay) }
        try server.send(.text("secret"), from: bob, to: Address(fay))
        try server.wait(seconds: 90)
        #expect(bob.shown == [.text("first")] && bob.session.awaitsIdentity(of: fay))

        // One failed request, long after the first one, gives nothing up.
        isCutOff = true
        try server.pass(to: bob) { $0.agree(to: fay, now: $1, random: &$2) }
        isCutOff = false
        try server.wait(seconds: 5)
        #expect(bob.shown == ["first", "second", "third"].map { Content.text($0) })
        #expect(bob.session.hasNewHolder(fay) && !bob.posts.contains { !$0.isControl })
    }

    @Test func `a group goes on during the question, and the agreement opens the rest`() throws {
        try write("first")
        try deliver(waiting)
        try server.pass(to: bob) { session, _, _ in session.verify(fay) }
        bob.tamper = { $0 }
        let carol = try server.logIn("carol")
        try server.createGroup(by: carol)
        try server.edit(.add([Address(bob.user)]), by: carol, server.signature(of: carol, adding: bob))
        try release()
        let second = try server.logIn("fay")
        try server.edit(.add([Address(fay)]), by: carol, server.signature(of: carol, adding: second))
        try server.send(.text("second"), from: second, to: server.address)
        try server.edit(.remove([Address(fay)]), by: carol)
        try write("third")
        try server.send(.text("of carol"), from: carol, to: server.address)
        #expect(bob.shown == [.text("first"), .text("of carol")])

        try server.pass(to: bob) { $0.agree(to: fay, now: $1, random: &$2) }
        try server.wait(seconds: 3)
        #expect(bob.shown == ["first", "of carol", "second", "third"].map { Content.text($0) })
    }

    @Test func `a chain that cannot be fetched holds the next holder back only for a time`() throws {
        for text in ["first", "second"] { try write(text) }
        isCutOff = true
        try server.restart(bob) { try deliver(waiting) }
        try server.wait(seconds: 50)
        #expect(bob.shown.isEmpty)
        try server.wait(seconds: 40)
        #expect(bob.shown == [.text("second")])
    }

    @Test func `nothing is encrypted for a former holder, also after a restart`() throws {
        let holder = try write("first")
        try release()
        try deliver(waiting)
        try server.restart(bob)
        try server.createGroup(by: bob)
        try server.edit(.add([Address(fay)]), by: bob, server.signature(of: bob, adding: holder))
        for to in [Address(fay), server.address] { try server.send(.text("secret"), from: bob, to: to) }
        try server.wait(seconds: 3)
        #expect(bob.shown == [.text("first")])
        #expect(bob.posts.contains { !$0.isControl && $0.to == server.address })
        #expect(!bob.posts.contains { $0.body.first == 1 })
    }

    @Test func `the first format of a former holder is read`() throws {
        let file = URL(filePath: #filePath).appending(path: "../../../../released/records/former-holder")
        let sample = Array(try Data(contentsOf: file.standardized))
        bob.records[.person(fay)] = sample
        #expect(try EncryptedSession(bob.records).bytes(of: .person(fay)) == sample)
    }
}
