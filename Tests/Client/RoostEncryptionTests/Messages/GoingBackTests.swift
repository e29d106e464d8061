import Foundation
import RoostCore
import RoostEncryption
import Testing

/// The server loses the identity of erin, and shows the one that she had before.
@Suite struct GoingBackTests {
    private typealias Device = HostileServer.Device

    private let server = HostileServer()
    private let alice: Device
    private let former: Device
    private let erin: UserName = .test("erin")
    private let secret: Content = .text("secret")

    init() throws {
        alice = try server.logIn("alice")
        former = try server.logIn("erin")
    }

    @discardableResult
    private func beginIdentity() throws -> Device {
        server.devices.removeAll { $0.user == erin }
        server.chains[erin] = nil
        return try server.logIn("erin")
    }

    /// Writes on a new connection, which asks for the keys.
    private func write(_ content: Content, from device: Device) throws {
        try server.restart(device)
        try server.send(content, from: device, to: Address(erin))
    }

    private func goBack(restoredAt: WallTime = 1000) throws {
        server.devices.removeAll { $0.user == erin }
        server.devices.append(former)
        server.chains[erin] = former.session.keys.ownChain
        server.restoredAt = restoredAt
        try server.restart(former)
    }

    private func expectWaitUntilAgreed(on device: Device) throws {
        try server.wait(seconds: 15)
        try server.restart(device)
        #expect(device.wasTold(.newIdentity(erin, mustAgree: true)) && device.session.hasGoneBack(erin))
        #expect(!former.shown.contains(secret))
        try server.pass(to: device) { $0.agree(to: erin, now: $1, random: &$2) }
        #expect(former.shown.contains(secret))
        try write(.text("later"), from: device)
        #expect(former.shown.last == .text("later") && !device.session.hasGoneBack(erin))
    }

    @Test(arguments: [false, true])
    func `an identity that was known before waits, also if no restore is told`(isVerified: Bool) throws {
        try write(.text("to the first"), from: alice)
        if isVerified { try server.pass(to: alice) { session, _, _ in session.verify(erin) } }
        try beginIdentity()
        try write(.text("to the second"), from: alice)
        try goBack(restoredAt: 0)
        try write(secret, from: alice)
        try expectWaitUntilAgreed(on: alice)
    }

    @Test func `an unknown identity waits if it is the first one after a restore`() throws {
        server.restoredAt = 500
        try beginIdentity()
        try write(.text("to the second"), from: alice)
        try goBack()
        try write(secret, from: alice)
        try expectWaitUntilAgreed(on: alice)
    }

    @Test(arguments: [false, true])
    func `the next holder of a name that a restore has freed waits`(isReleased: Bool) throws {
        try write(.text("to the first"), from: alice)
        var questions = 0
        alice.lie = { [erin] request in
            guard case .fetchKeys(erin, _) = request else { return nil }
            questions += 1
            return .refused(code: "UNKNOWN_USER", text: "")
        }
        server.restoredAt = 1000
        for _ in 0..<2 { try server.restart(alice) }
        #expect(questions == 1)
        let stranger = try beginIdentity()
        alice.lie = { [server, erin] request in
            guard case .fetchKeys(erin, let from) = request, let chain = server.chains[erin],
                case .keys(var answer) = server.keys(chain, from: from)
            else { return nil }
            answer.releasedAt = isReleased ? 1_900_000_000_000 : 0
            return .keys(answer)
        }
        try server.send(secret, from: alice, to: Address(erin))
        try server.wait(seconds: 15)
        #expect(stranger.shown.isEmpty)
        #expect(alice.session.hasNewHolder(erin) == isReleased && alice.session.hasGoneBack(erin) != isReleased)
    }

    @Test func `the former holder cannot end the wait with a new identity`() throws {
        try beginIdentity()
        try write(.text("to the second"), from: alice)
        try goBack()
        try server.restart(alice)
        let third: Device = try beginIdentity()
        try write(secret, from: alice)
        #expect(alice.session.hasGoneBack(erin) && third.shown.isEmpty)
    }

    @Test func `the wait ends when the server has the lost identity again`() throws {
        let second: Device = try beginIdentity()
        try write(.text("to the second"), from: alice)
        try goBack()
        try write(secret, from: alice)
        server.chains[erin] = second.session.keys.ownChain
        server.devices.append(second)
        try server.restart(alice)
        #expect(second.shown.last == secret && former.shown.isEmpty && !alice.session.isBlocked(erin))
    }

    @Test func `a new identity after a restore does not wait, although nothing was written in between`() throws {
        try write(.text("to the first"), from: alice)
        try goBack()
        try server.restart(alice)
        let second: Device = try beginIdentity()
        try write(secret, from: alice)
        #expect(second.shown == [secret] && alice.wasTold(.newIdentity(erin, mustAgree: false)))
    }

    @Test func `a device that has missed the lost identity learns of it from its backlog`() throws {
        let tablet: Device = try server.link(by: alice)
        try write(.text("to the first"), from: tablet)
        server.devices.removeAll { $0 === tablet }
        try beginIdentity()
        try write(.text("to the second"), from: alice)
        try goBack()
        let count: Int = alice.posts.count
        try server.restart(alice)
        server.devices.append(tablet)
        try server.restart(tablet) {
            try server.send(secret, from: tablet, to: Address(erin))
            for post in alice.posts[count...] {
                try server.deliver(post.body, isControl: post.isControl, from: alice, to: post.to, on: tablet)
            }
        }
        try expectWaitUntilAgreed(on: tablet)
    }

    @Test(arguments: [(true, 0), (false, 0), (true, 16)])
    func `a glimpse of the lost identity does not make the former one new`(isVerified: Bool, invented: Int) throws {
        let tablet: Device = try server.link(by: alice)
        try write(.text("to the first"), from: tablet)
        if isVerified { try server.pass(to: tablet) { session, _, _ in session.verify(erin) } }
        let lost: Device = try beginIdentity()
        try server.pass(to: alice) { session, _, _ in session.refreshKeys(of: erin) }
        try goBack()
        try server.restart(alice)
        try #require(tablet.session.hasGoneBack(erin))
        server.chains[erin] = lost.session.keys.ownChain
        try server.restart(tablet)
        for _ in 0..<invented {
            try beginIdentity()
            try server.restart(tablet)
        }
        try goBack()
        try write(secret, from: tablet)
        #expect(tablet.session.hasGoneBack(erin) && !former.shown.contains(secret))
    }

    @Test func `a device that is linked later waits too`() throws {
        try beginIdentity()
        try write(.text("to the second"), from: alice)
        try goBack()
        try server.restart(alice)
        let tablet: Device = try server.link(by: alice)
        try write(secret, from: tablet)
        try expectWaitUntilAgreed(on: tablet)
    }

    @Test func `a group leaves the former holder out, also of repairs`() throws {
        let tablet: Device = try server.link(by: alice)
        try server.createGroup(by: alice)
        try server.edit(.add([Address(erin)]), by: alice, try server.signature(of: alice, adding: former))
        try server.send(.text("to all"), from: tablet, to: server.address)
        try #require(former.shown == [.text("to all")])
        server.devices.removeAll { $0 === tablet }
        try beginIdentity()
        try write(.text("to the second"), from: alice)
        try goBack()
        server.devices.append(tablet)
        for device in [tablet, alice] { try server.restart(device) }
        for device in [tablet, alice] { try server.send(secret, from: device, to: server.address) }
        try server.wait(seconds: 15)
        #expect(!former.shown.contains(secret) && alice.shown.contains(secret) && tablet.shown.contains(secret))
    }

    @Test(arguments: [false, true])
    func `an agreement covers only the identity that was shown`(hasGoneBack: Bool) throws {
        try write(.text("to the first"), from: alice)
        if !hasGoneBack { try server.pass(to: alice) { session, _, _ in session.verify(erin) } }
        try beginIdentity()
        try server.pass(to: alice) { session, _, _ in session.refreshKeys(of: erin) }
        if hasGoneBack { try goBack() }
        try write(secret, from: alice)
        let shown = alice.session.safetyNumber(with: erin)
        let third: Device = try beginIdentity()
        alice.actions = []
        try server.pass(to: alice) { $0.agree(to: erin, now: $1, random: &$2) }
        try server.restart(alice)
        #expect(third.shown.isEmpty && alice.wasTold(.newIdentity(erin, mustAgree: true)))
        #expect(alice.session.safetyNumber(with: erin) != shown)
        try server.pass(to: alice) { $0.agree(to: erin, now: $1, random: &$2) }
        #expect(third.shown == [secret])
    }

    @Test func `a device that has written to the former holder raises no alarm, and is told`() throws {
        let tablet: Device = try server.link(by: alice)
        try write(.text("to the first"), from: tablet)
        server.devices.removeAll { $0 === tablet }
        try beginIdentity()
        try write(.text("to the second"), from: alice)
        try goBack()
        server.devices.removeAll { $0 === alice }
        server.devices.append(tablet)
        let count: Int = tablet.posts.count
        try write(.text("before the warning"), from: tablet)
        let missed: [EncryptedSession.Post] = Array(tablet.posts[count...])
        server.devices.append(alice)
        try server.restart(alice) {
            for post in missed {
                try server.deliver(post.body, isControl: post.isControl, from: tablet, to: post.to, on: alice)
            }
            // The answer about the own account may come after that about erin.
            try server.pass(to: alice) { session, _, _ in session.refreshKeys(of: session.user) }
        }
        #expect(!alice.wasTold(.chainsDiffer(alice.user)))
        try write(secret, from: tablet)
        try expectWaitUntilAgreed(on: tablet)
    }

    @Test func `a group's message from an identity that waits is repaired right after the agreement`() throws {
        try server.createGroup(by: alice)
        try server.edit(.add([Address(erin)]), by: alice, try server.signature(of: alice, adding: former))
        try write(.text("to the first"), from: alice)
        try server.pass(to: alice) { session, _, _ in session.verify(erin) }
        let second: Device = try beginIdentity()
        try server.pass(to: alice) { session, _, _ in session.refreshKeys(of: erin) }
        try server.wait(seconds: 2)
        try server.pass(to: second) { $0.agree(toMembersOf: server.address, now: $1, random: &$2) }
        try server.send(secret, from: second, to: server.address)
        try server.wait(seconds: 30)
        try #require(!second.posts.isEmpty && !alice.shown.contains(secret))
        try server.pass(to: alice) { $0.agree(to: erin, now: $1, random: &$2) }
        try server.wait(seconds: 30)
        #expect(alice.shown.contains(secret))
    }

    @Test func `a backup keeps the identities that the server has lost`() throws {
        let second: Device = try beginIdentity()
        try write(.text("to the second"), from: alice)
        try goBack()
        try server.restart(alice)
        guard case .lostIdentities(let lost)? = alice.session.trustForBackup.first else {
            Issue.record("the backup has no lost identity")
            return
        }
        #expect(lost.map(\.user) == [erin] && lost.first?.identity == second.session.keys.ownChain.identity)
    }

    @Test(arguments: [2, 3])
    func `the lost identity of the latest backup counts`(backups: Int) throws {
        let second: Device = try beginIdentity()
        try goBack(restoredAt: 0)
        let latestFirst: [Content] = [second, former, second].prefix(backups).map {
            Self.loss(of: $0.session.keys.ownChain.identity ?? [])
        }
        var random = HostileServer.Random(SeededRandom(seed: 2))
        var chain: DeviceChain = alice.session.keys.ownChain
        let code: RecoveryKeys = try RecoveryCode(random: &random).keys(of: alice.user, identity: chain.identity ?? [])
        try chain.append(try chain.entry(adding: code.own.device, code.own.keys, by: alice.session.keys.own))
        server.chains[alice.user] = chain
        try server.pass(to: alice) { session, _, _ in session.refreshKeys(of: session.user) }
        try server.pass(to: alice) { session, now, _ in session.recover(with: code, trust: latestFirst, now: now) }
        try write(secret, from: alice)
        try expectWaitUntilAgreed(on: alice)
    }

    @Test func `taking a verification back sends nothing that waits`() throws {
        try write(.text("to the first"), from: alice)
        try server.pass(to: alice) { session, _, _ in session.verify(erin) }
        let tablet: Device = try server.link(by: alice)
        let second: Device = try beginIdentity()
        try write(secret, from: tablet)
        try server.pass(to: tablet) { session, _, _ in session.verify(erin, isVerified: false) }
        try server.restart(tablet)
        #expect(second.shown.isEmpty && tablet.session.isBlocked(erin))
    }

    @Test func `nobody else can say that an identity is lost`() throws {
        try write(.text("to the first"), from: alice)
        let content: Content = Self.loss(of: [UInt8](repeating: 0, count: 32))
        try #require(content != .unknown)
        try server.send(content, from: former, to: Address(alice.user))
        #expect(!alice.session.isBlocked(erin))
    }

    private static func loss(of identity: [UInt8]) -> Content {
        let person: String = #"{"user":"erin","identity":"\#(Data(identity).base64EncodedString())"}"#
        return Content(Array(#"{"type":"lost identities","people":[\#(person)]}"#.utf8))
    }

    @Test(arguments: [[], [1, 1, 7, 9, 1]] as [[UInt8]])
    func `a person's record keeps its bytes, with and without identities`(end: [UInt8]) throws {
        let bytes: [UInt8] = [1, 0, 0, 0, 0, 5, 0] + end
        var records: [SessionRecord: [UInt8]] = alice.records
        records[.person(erin)] = bytes
        let session = try EncryptedSession(records)
        #expect(session.hasAccepted(erin) && session.bytes(of: .person(erin)) == bytes)
    }
}
