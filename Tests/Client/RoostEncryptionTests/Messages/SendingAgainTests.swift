import Foundation
import RoostCore
import RoostEncryption
import Testing

/// The server loses a message that it has confirmed.
@Suite struct SendingAgainTests {
    private let server = HostileServer()
    private let alice: HostileServer.Device
    private let bob: HostileServer.Device

    init() throws {
        alice = try server.logIn("alice")
        bob = try server.logIn("bob")
        try server.createGroup(by: alice)
        try add(bob)
    }

    private func add(_ new: HostileServer.Device) throws {
        try server.edit(.add([Address(new.user)]), by: alice, server.signature(of: alice, adding: new))
    }

    private func lose(_ content: Content = .text("lost"), to chat: Address) throws -> MessageID {
        bob.tamper = { _ in nil }
        try server.send(content, from: alice, to: chat)
        bob.tamper = { $0 }
        return try #require(alice.session.keptMessages.last).id
    }

    /// The device is killed as soon as it has heard of the restore.
    private func restore(_ id: MessageID, backlog: () throws -> Void = {}) throws {
        try server.pass(to: alice) { session, _, _ in session.sendAgain([id]).actions }
        try server.restart(alice, backlog: backlog)
        try server.wait(seconds: 1)
    }

    @Test(arguments: [false, true])
    func `it keeps its id, and comes before one that was on its way`(isInGroup: Bool) throws {
        let chat = isInGroup ? server.address : Address(bob.user)
        let lost = try lose(to: chat)
        server.confirms = false
        try server.send(.text("later"), from: alice, to: chat)
        let later = try #require(alice.posts.last).message
        try restore(lost)
        server.confirms = true
        try restore(lost)
        #expect(bob.actions.compactMap { if case .show(let shown) = $0 { shown.id } else { nil } } == [lost, later])
        #expect(alice.session.keptMessages.count { $0.id == lost } == 1 && bob.session.failures.isEmpty)
    }

    @Test(arguments: [false, true])
    func `the list of copies goes ahead of them, also after a restart`(isInGroup: Bool) throws {
        let lost = try lose(to: isInGroup ? server.address : Address(bob.user))
        let turns = SecondTurn.parts(of: [SecondTurn.Entry(id: lost, sentAtMs: 1, isDelivered: false)], restoredAtMs: 2)
        try server.pass(to: alice) { session, _, _ in session.sendAgain([lost], behind: turns).actions }
        try server.restart(alice) {}
        try server.wait(seconds: 1)
        let contents = bob.actions.compactMap { if case .show(let shown) = $0 { shown.content } else { nil } }
        #expect(contents == [.secondTurn(turns[0]), .text("lost")])
        // Release 0.7 passes over an unknown type only in a control message.
        #expect(contents.map(\.isControl) == [true, false])
    }

    @Test(arguments: [false, true])
    func `a text that a restored database encrypts again keeps its id`(isInGroup: Bool) throws {
        let chat = isInGroup ? server.address : Address(bob.user)
        alice.session.disconnected()
        for _ in 0..<2 { try server.send(.text("ok"), from: alice, to: chat) }
        let backup = alice.records
        let ids = try (0..<2).map { _ in
            alice.records = backup
            try server.restart(alice) {}
            try server.wait(seconds: 1)
            return alice.session.keptMessages.filter { $0.content == .text("ok") }.map(\.id)
        }
        #expect(Set(ids[0]).count == 2 && Set(ids[0]) == Set(ids[1]))
    }

    @Test(arguments: [false, true])
    func `one with two ticks goes only if the reader has had a further device`(hasFurther: Bool) throws {
        let lost = try lose(to: Address(bob.user))
        alice.session.disconnected()
        if hasFurther { _ = try server.link(by: bob) }
        let turns = SecondTurn.parts(of: [SecondTurn.Entry(id: lost, sentAtMs: 1, isDelivered: true)], restoredAtMs: 2)
        try server.pass(to: alice) { session, _, _ in session.sendAgain([lost], behind: turns).actions }
        try server.restart(alice) {}
        try server.wait(seconds: 1)
        #expect(bob.shown.contains(.text("lost")) == hasFurther && alice.session.draftCount == 0)
        #expect(!alice.actions.contains(.notSentAgain(lost, Address(bob.user))))
    }

    @Test func `only the own account tells of blocks`() throws {
        let blocks = Content.blocks(BlockTimes().noting("carol", isBlocked: true, at: 1))
        #expect(Content(try blocks.json()) == blocks)
        try server.send(blocks, from: alice, to: Address(bob.user))
        try server.send(.text("next"), from: alice, to: Address(bob.user))
        let contents = bob.actions.compactMap { if case .show(let shown) = $0 { shown.content } else { nil } }
        #expect(contents == [.text("next")])
    }

    @Test func `a device with a slower clock ends a block`() {
        let begun = BlockTimes().noting("bob", isBlocked: true, at: 10)
        let joined = BlockTimes(begun.noting("bob", isBlocked: false, at: 5).entries + begun.entries)
        #expect([9, 10, 20].map { joined.contains("bob", at: $0) } == [false, true, false])
    }

    @Test func `it gives up a number that the nodes have refused`() throws {
        let lost = try lose(to: Address(bob.user))
        server.confirms = false
        try restore(lost)
        let post = try #require(alice.posts.last { $0.message == lost })
        var session = alice.session
        let actions = session.stale([post.id], other: 0)
        #expect(actions.contains(.unplaced(lost)))
    }

    @Test func `a deletion in the backlog stops it`() throws {
        let lost = try lose(to: Address(bob.user))
        try restore(lost) { try server.pass(to: alice) { session, _, _ in session.forget(lost) } }
        #expect(bob.shown.isEmpty && alice.session.draftCount == 0)
    }

    @Test func `a later member does not get it`() throws {
        let lost = try lose(to: server.address)
        let carol = try server.logIn("carol")
        try add(carol)
        try restore(lost)
        #expect(carol.shown.isEmpty && alice.actions.contains(.notSentAgain(lost, server.address)))
    }

    @Test func `a deletion goes as a new message then`() throws {
        let deletion: Content = .deletion(try lose(to: server.address))
        let lost = try lose(deletion, to: server.address)
        try add(try server.logIn("carol"))
        try restore(lost)
        #expect(bob.shown.contains(deletion) && !alice.actions.contains(.notSentAgain(lost, server.address)))
        let kept: [KeptMessage] = alice.session.keptMessages.filter { $0.content == deletion }
        #expect(kept.count == 1 && kept.first?.id != lost)
    }

    @Test func `its sender is told if the nodes refuse that`() throws {
        let lost = try lose(.deletion(try lose(to: server.address)), to: server.address)
        try add(try server.logIn("carol"))
        server.confirms = false
        try restore(lost)
        var session = alice.session
        #expect(session.failed(try #require(alice.posts.last).id).contains(.notSentAgain(lost, server.address)))
    }

    @Test(arguments: [false, true], [false, true])
    func `nor does one whose name was released since`(isSince: Bool, isInGroup: Bool) throws {
        let chat: Address = isInGroup ? server.address : Address(bob.user)
        let lost = try lose(to: chat)
        let chain = try #require(server.chains[bob.user])
        alice.lie = { [server] request in
            guard case .fetchKeys(let user, let from) = request, user == chain.user,
                case .keys(var answer) = server.keys(chain, from: from)
            else { return nil }
            answer.releasedAt = isSince ? 1_900_000_000_000 : 1
            return .keys(answer)
        }
        try server.edit(.remove([Address(bob.user)]), by: alice)
        try add(bob)
        try restore(lost)
        #expect(alice.actions.contains(.notSentAgain(lost, chat)) == isSince)
    }

    @Test func `nor does one who joined before it was confirmed, after any number of restores`() throws {
        server.confirms = false
        try server.send(.text("lost"), from: alice, to: server.address)
        let posts = alice.posts
        let lost = try #require(posts.last).message
        let carol = try server.logIn("carol")
        try add(carol)
        alice.session = try EncryptedSession(alice.records)
        for post in posts { try server.pass(to: alice) { session, now, _ in session.sent(post.id, now: now) } }
        server.confirms = true
        for _ in 0..<2 { try restore(lost) }
        #expect(carol.shown.isEmpty && alice.actions.contains(.notSentAgain(lost, server.address)))
    }

    @Test(arguments: [false, true])
    func `a deletion in the step that ends the backlog stops it`(isInGroup: Bool) throws {
        let lost = try lose(to: isInGroup ? server.address : Address(bob.user))
        try server.pass(to: alice) { session, _, _ in session.sendAgain([lost]).actions }
        try server.restart(alice)
        try server.pass(to: alice) { session, _, _ in session.forget(lost) }
        try server.wait(seconds: 1)
        #expect(bob.shown.isEmpty && alice.session.draftCount == 0)
    }

    @Test func `it does not wait for the agreement to another identity`() throws {
        let lost = try lose(to: Address(bob.user))
        server.devices.removeAll { $0 === bob }
        server.chains[bob.user] = nil
        _ = try server.logIn("bob")
        server.restoredAt = 1
        try restore(lost)
        #expect(alice.session.isBlocked(bob.user) && alice.actions.contains(.notSentAgain(lost, Address(bob.user))))
    }

    @Test func `a new identity does not get it`() throws {
        let lost = try lose(to: Address(bob.user))
        server.devices.removeAll { $0 === bob }
        server.chains[bob.user] = nil
        let next = try server.logIn("bob")
        try restore(lost)
        #expect(next.shown.isEmpty && alice.actions.contains(.notSentAgain(lost, Address(bob.user))))
    }

    @Test func `the first formats of a copy with its seed and of its draft are read`() throws {
        let tests = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let samples: [SessionRecord: String] = [
            .copy(MessageID(ofPayload: [])): "seeded-copy", .draft(0): "second-turn",
        ]
        for (record, name) in samples {
            alice.records[record] = Array(try Data(contentsOf: tests.appending(path: "released/records/\(name)")))
        }
        let session = try EncryptedSession(alice.records)
        #expect(session.repeatCount == 1 && session.keptMessages.contains { $0.content == .text("lost") })
    }

    @Test func `the first format of a draft without a view is sent`() throws {
        let tests = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        alice.records[.draft(2)] = Array(
            try Data(contentsOf: tests.appending(path: "released/records/draft-without-view")))
        try server.restart(alice)
        #expect(bob.shown.last == .text("unsent"))
    }

    @Test(arguments: [
        "copy-with-latecomer", "draft-with-latecomer", "copy-with-left-out", "draft-with-left-out", "copy-with-note",
    ])
    func `the first formats with latecomers, members who were left out and a note are read`(name: String) throws {
        let tests = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        let sample = Array(try Data(contentsOf: tests.appending(path: "released/records/\(name)")))
        let isCopy = name.hasPrefix("copy")
        alice.records[isCopy ? .copy(MessageID(ofPayload: [])) : .draft(4)] = sample
        let session = try EncryptedSession(alice.records)
        let copies = session.keptMessages.map { SessionRecord.copy($0.id) }
        #expect((isCopy ? copies : [.draft(4), .draft(5)]).contains { session.bytes(of: $0) == sample })
    }
}
