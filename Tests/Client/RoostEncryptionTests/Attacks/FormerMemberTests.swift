import Foundation
import RoostCore
import RoostEncryption
import Testing

/// Bob lacks the sender key of alice's message, and then the group no longer connects them.
@Suite struct FormerMemberTests {
    private let server = HostileServer()
    private let alice: HostileServer.Device
    private let bob: HostileServer.Device
    private let text = Content.text("hello")

    private var directPosts: Int { bob.posts.count { !$0.to.isGroup } }

    init() throws {
        alice = try server.logIn("alice")
        bob = try server.logIn("bob")
        try server.createGroup(by: alice)
        try server.edit(.add([Address(bob.user)]), by: alice, server.signature(of: alice, adding: bob))
        try server.edit(.promote(Address(bob.user)), by: alice)
        bob.tamper = { $0.isControl ? nil : $0 }
        try server.send(text, from: alice, to: server.address)
        bob.tamper = { $0 }
    }

    @Test(arguments: [Group.Edit.dissolve, .leave])
    func `the reader asks the author directly`(edit: Group.Edit) throws {
        try server.edit(edit, by: alice)
        try server.restart(bob)
        try server.wait(seconds: 15)
        #expect(bob.shown == [text])
    }

    @Test(arguments: [Group.Edit.dissolve, .leave])
    func `a question that is open in the group is repeated at once`(edit: Group.Edit) throws {
        alice.tamper = { $0.place.to.isGroup ? nil : $0 }
        try server.wait(seconds: 15)
        #expect(bob.shown.isEmpty)
        try server.edit(edit, by: alice)
        try server.wait(seconds: 2)
        #expect(bob.shown == [text])
    }

    @Test func `the first format of a message that is asked for directly is read`() throws {
        let tests = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let record = try #require(bob.records.keys.first { if case .unread = $0 { true } else { false } })
        try server.edit(.dissolve, by: alice)
        bob.records[record] = Array(try Data(contentsOf: tests.appending(path: "released/records/asked-directly")))
        try server.restart(bob)
        try server.wait(seconds: 15)
        #expect(directPosts == 1)
    }

    @Test func `a removed author is not asked, also after a dissolution`() throws {
        try server.edit(.remove([Address(alice.user)]), by: bob)
        try server.edit(.dissolve, by: bob)
        try server.wait(seconds: 15)
        #expect(directPosts == 0 && bob.shown.isEmpty)
    }

    @Test func `a removed reader gets no answer`() throws {
        try server.edit(.remove([Address(bob.user)]), by: alice, hiddenFrom: bob)
        let event = #"{"version":4,"event":"dissolved","by":"alice"}"#
        let news = try GroupNews(event: Array(event.utf8), in: server.address)
        try server.pass(to: bob) { $0.takeNews(news, now: $1, random: &$2) }
        try server.wait(seconds: 15)
        #expect(directPosts == 1 && alice.posts.allSatisfy(\.to.isGroup) && bob.shown.isEmpty)
    }

    @Test(arguments: [EncryptedSession.Answer.privacy(isOpen: false), .unavailable])
    func `no question accepts an author who would have to ask`(answer: EncryptedSession.Answer) throws {
        bob.lie = { $0 == .fetchPrivacy ? answer : nil }
        try server.edit(.leave, by: alice)
        try server.wait(seconds: 15)
        #expect(directPosts == 0)
        try server.send(.text("what did you write?"), from: bob, to: Address(alice.user))
        try server.wait(seconds: 3600)
        #expect(bob.shown == [text])
    }
}
