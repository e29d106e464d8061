import RoostCore
import RoostEncryption
import Testing

@Suite struct RemovedWriterTests {
    private let server = HostileServer()

    @Test func `a removed device's message opens although it still waits for keys at drained`() throws {
        let (alice, bob) = (try server.logIn("alice"), try server.logIn("bob"))
        let laptop = try server.link(by: alice)
        try server.createGroup(by: alice)
        try server.edit(.add([Address(bob.user)]), by: alice, server.signature(of: alice, adding: bob))
        var backlog: [Incoming] = []
        bob.tamper = { incoming in
            guard incoming.place.to.isGroup else { return incoming }
            backlog.append(incoming)
            return nil
        }
        try server.send(.text("last"), from: laptop, to: server.address)
        try server.pass(to: alice) { session, _, _ in try session.removeDevice(laptop.id) }
        try server.send(.text("removed"), from: alice, to: Address(bob.user))
        try #require(bob.session.keys[alice.user].chain.removed.count == 1)

        // The announcement of the removal makes the others wait for a new answer.
        bob.lie = { if case .fetchKeys(.test("alice"), _) = $0 { .unavailable } else { nil } }
        try server.restart(bob) {
            for incoming in backlog.filter({ $0.body.count == 1 }) + backlog.filter({ $0.body.count > 1 }) {
                try server.pass(to: bob) { $0.receive(incoming, now: $1, random: &$2) }
            }
        }
        try #require(!bob.shown.contains(.text("last")))
        bob.lie = { _ in nil }
        try server.wait(seconds: 30)
        #expect(bob.shown.contains(.text("last")))
        try server.restart(bob)
        #expect(bob.session.keys[alice.user].chain.removed.allSatisfy { $0.keys == nil })
    }
}
