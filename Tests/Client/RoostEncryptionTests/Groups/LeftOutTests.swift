import RoostCore
import RoostEncryption
import Testing

/// A group's message leaves while bob's keys cannot be fetched. Nothing that bob asks reaches alice.
@Suite struct LeftOutTests {
    private let server = HostileServer()
    private let alice: HostileServer.Device
    private let bob: HostileServer.Device

    init() throws {
        alice = try server.logIn("alice")
        bob = try server.logIn("bob")
        alice.lie = { if case .fetchKeys(.test("bob"), _) = $0 { .unavailable } else { nil } }
        alice.tamper = { _ in nil }
        try server.createGroup(by: alice)
        try addBob()
        try server.send(.text("first"), from: alice, to: server.address)
        try server.wait(seconds: 8)
        try #require(alice.session.keptMessages.count == 1 && bob.shown.isEmpty)
    }

    private func addBob() throws {
        try server.edit(.add([Address(bob.user)]), by: alice, server.signature(of: alice, adding: bob))
    }

    private func endSilence() throws {
        alice.lie = { _ in nil }
        try server.wait(seconds: 30)
    }

    @Test(arguments: [false, true])
    func `the member gets the messages once, without asking`(restarts: Bool) throws {
        try server.send(.text("second"), from: alice, to: server.address)
        if restarts { try server.restart(alice) }
        try endSilence()
        #expect(bob.shown == [.text("first"), .text("second")] && bob.session.failures.isEmpty)
        let count = alice.posts.count
        try server.restart(alice)
        try server.wait(seconds: 3)
        #expect(alice.posts.count == count)
    }

    @Test func `a member who was removed meanwhile gets nothing, even when added again`() throws {
        alice.session.disconnected()
        try server.edit(.remove([Address(bob.user)]), by: alice)
        try addBob()
        try server.restart(alice)
        let count = alice.posts.count
        try endSilence()
        #expect(alice.posts.count == count)
    }

    @Test func `a deletion in the backlog stops it`() throws {
        let id = try #require(alice.session.keptMessages.first).id
        alice.lie = { _ in nil }
        try server.restart(alice) {
            try server.wait(seconds: 3)
            try server.pass(to: alice) { session, _, _ in session.forget(id) }
        }
        try endSilence()
        #expect(bob.shown.isEmpty)
    }
}
