import RoostCore
import RoostEncryption
import Testing

/// Member lists whose changes the server has lost, or whose signers are gone.
@Suite struct LostChangeTests {
    private let server = HostileServer()
    private let alice: HostileServer.Device
    private let bob: HostileServer.Device
    private let eve: HostileServer.Device
    private let secret = Content.text("secret")

    private var group: Address { server.address }

    /// The version of a restore at the start of the server's clock.
    private let today: GroupVersion = 222_163_200

    init() throws {
        alice = try server.logIn("alice")
        bob = try server.logIn("bob")
        eve = try server.logIn("eve")
        try server.createGroup(by: alice)
    }

    private func warning(of name: String) -> [UInt8] {
        let slot = [UInt8](repeating: 0, count: 105)
        return [[1, 1], slot, Array(name.utf8), [UInt8](repeating: 0x20, count: 176 - name.count)].flatMap(\.self)
    }

    private func agree(on device: HostileServer.Device) throws {
        try server.pass(to: device) { $0.agree(toMembersOf: server.address, now: $1, random: &$2) }
    }

    @Test(arguments: [true, false])
    func `a lost removal stops each device until its person agrees, also after a second restore`(hasLink: Bool) throws {
        for new in [bob, eve] {
            try server.edit(.add([Address(new.user)]), by: alice, server.signature(of: alice, adding: new))
        }
        if hasLink {
            let signed = try #require(try alice.session.signLink(of: group))
            let signature = GroupSignature(
                signed.signature, device: alice.id, version: signed.version, isInvitation: false)
            try server.edit(.makeLink(hash: SHA256.hash([])), by: alice, signature)
        }
        let saved = server.group
        try server.edit(.leave, by: eve, hiddenFrom: alice)
        try server.restore(saved, at: today)
        let warning = try #require(bob.posts.last).body
        #expect(warning == self.warning(of: "eve") && alice.wasTold(.membersReturned(group, [eve.user])))
        try server.restore(server.group, at: 222_164_200)
        try server.restart(bob)
        try server.send(.text("first"), from: alice, to: group)
        try server.send(secret, from: bob, to: group)
        #expect(eve.shown.isEmpty)

        try agree(on: alice)
        try server.deliver(warning, isControl: true, from: bob, to: group, on: alice)
        try server.send(.text("second"), from: alice, to: group)
        #expect(bob.shown == [.text("first"), .text("second")] && alice.shown.isEmpty)

        try server.edit(.remove([Address(eve.user)]), by: alice)
        try server.send(.text("third"), from: alice, to: group)
        #expect(alice.shown == [secret] && !eve.shown.contains(secret))
    }

    @Test func `a warning counts only after a restore, and only from a member`() throws {
        try server.edit(.add([Address(bob.user)]), by: alice, server.signature(of: alice, adding: bob))
        try server.edit(.leave, by: bob)
        try server.edit(.add([Address(bob.user)]), by: alice, server.signature(of: alice, adding: bob))
        let warning: [UInt8] = warning(of: "alice")
        try server.deliver(warning, isControl: true, from: alice, to: group, on: bob)
        try server.restore(server.group, at: today)
        try server.deliver(warning, isControl: true, from: eve, to: group, on: bob)
        #expect(!bob.wasTold(.membersReturned(group, [alice.user])))
        try server.deliver(warning, isControl: true, from: alice, to: group, on: bob)
        #expect(bob.wasTold(.membersReturned(group, [alice.user])))
    }

    @Test(arguments: [6, 8] as [UInt64])
    func `a warning holds messages only in the week after a restore`(days: UInt64) throws {
        try server.edit(.add([Address(bob.user)]), by: alice, server.signature(of: alice, adding: bob))
        try server.restore(server.group, at: GroupVersion(clamping: 222_163_200 - days * 86_400))
        try server.deliver(warning(of: "alice"), isControl: true, from: alice, to: group, on: bob)
        try server.send(secret, from: bob, to: group)
        #expect(bob.wasTold(.membersReturned(group, [alice.user])))
        #expect(alice.shown.isEmpty == (days == 6))
    }

    @Test func `only the person lets in whom an unknown device has added to a list of one`() throws {
        for new in [bob, eve] {
            let signature = GroupSignature(
                [UInt8](repeating: 1, count: 64), device: 777, version: server.members.version + 1, isInvitation: false)
            try server.edit(.add([Address(new.user)]), by: alice, signature)
        }
        try agree(on: bob)
        try server.send(.text("hello"), from: bob, to: group)
        try server.send(secret, from: alice, to: group)
        try server.wait(seconds: 35)
        #expect(alice.wasTold(.membersUnconfirmed(group)) && alice.shown == [.text("hello")] && bob.shown.isEmpty)
        try agree(on: alice)
        #expect(bob.shown == [secret] && eve.shown.contains(secret))
    }
}
