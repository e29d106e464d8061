import RoostCore
import RoostEncryption
import Testing

/// A first message to a group of people with the longest names, through a node that divides messages.
@Suite struct DividedKeyTests {
    private let server = HostileServer()
    private let hello = Content.text("hello")

    /// Returns the speaker, whose messages the server has not taken, and the other members.
    private func speak(to count: Int) throws -> (HostileServer.Device, [HostileServer.Device]) {
        let all = try (0...count).map { try server.logIn(String(repeating: "a", count: 62) + "\(10 + $0)") }
        let (speaker, others) = (all[0], Array(all[1...]))
        try server.createGroup(by: speaker)
        for start in stride(from: 0, to: count, by: Limits.groupMembersAtOnce) {
            let users = others[start...].prefix(Limits.groupMembersAtOnce).map(\.user)
            let signed = try #require(try speaker.session.signAdding(users, to: server.address))
            let proof = GroupSignature(
                signed.signature, device: speaker.id, version: signed.version, isInvitation: false)
            try server.edit(.add(users.map { Address($0) }), by: speaker, proof)
        }
        try server.pass(to: speaker) { $0.connected(hasLargeGroups: true, now: $1, random: &$2) }
        try server.pass(to: speaker) { $0.drained(now: $1, random: &$2) }
        server.confirms = false
        speaker.actions = []
        try server.send(hello, from: speaker, to: server.address)
        return (speaker, others)
    }

    @Test func `the fullest body fits, and readers drop a blank without a failure`() throws {
        let (speaker, others) = try speak(to: 49)
        #expect(speaker.posts.compactMap { DividedBody($0.body[...])?.parts.count } == [48, 1])
        for post in speaker.posts {
            #expect(post.body.count <= Limits.bodyBytesMax)
            let (own, rest) = MessageContent(MessageHeader(kind: .control), body: post.body).forMembers
            for reader in others {
                let body = (own[Address(reader.user)] ?? rest).body
                try server.deliver(body, isControl: post.isControl, from: speaker, to: server.address, on: reader)
            }
        }
        for reader in others { #expect(reader.shown == [hello] && reader.session.failures.isEmpty) }
    }

    @Test func `keys that were taken back go out undivided through a node that does not divide`() throws {
        let (speaker, others) = try speak(to: 12)
        let ids = Set(speaker.posts.map(\.id))
        speaker.session.disconnected()
        try server.pass(to: speaker) { session, _, _ in session.stale(ids, other: 0) }
        server.confirms = true
        try server.restart(speaker)
        for reader in others { #expect(reader.shown == [hello]) }
    }
}
