import Foundation
import RoostAPI
import RoostCore
import RoostMessages
import RoostRegisters
import RoostTransport
import Testing

/// Unread messages and message status over HTTP.
@Suite struct MailboxResourcesTests {
    private func device(_ token: String) throws -> DeviceID {
        try #require(AccessToken(token)).device
    }

    @Test func `unread messages are counted by conversation and in total`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let (bob, group) = (try #require(Address("bob")), try #require(Address("~5f0c2a91d3e4b687")))
            server.mailboxes.answer(.unread([.init(with: bob, unread: 3), .init(with: group, unread: 1)]))
            let answer = try await server.ask("GET", "/v1/unread", token: ada)
            #expect(answer.status == 200)
            for part in [#""total":4"#, #""with":"bob""#, #""unread":3"#, #""with":"~5f0c2a91d3e4b687""#] {
                #expect(answer.body.contains(part), "\(answer.body)")
            }
            #expect(server.mailboxes.asked == [.unread(try #require(Address("ada")))])
            server.mailboxes.answer(.unavailable)
            #expect(try await server.ask("GET", "/v1/unread", token: ada)["code"] == "UNAVAILABLE")
        }
    }

    @Test func `a sender sees who has received and read a message`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let bob = try #require(Address("bob"))
            let progress = ReceiptProgress(
                deliveredUpTo: 4, readUpTo: 2, deliveredAt: 17, readAt: 19)
            server.mailboxes.answer(.status(.init(readers: [.init(bob, number: 2, progress)])))
            let device = try device(ada)
            let id = "bob:\(device):1:2"
            let answer = try await server.ask("GET", "/v1/messages/\(id)", token: ada)
            #expect(answer.status == 200)
            let parts = [
                #""id":"\#(id)""#, #""to":"bob""#, #""user":"bob""#, #""delivered":true"#, #""deliveredByMs":"17""#,
                #""read":true"#, #""readByMs":"19""#,
            ]
            for part in parts { #expect(answer.body.contains(part), "\(part) in \(answer.body)") }
            let name = MessageName(
                sender: try #require(Address("ada")), to: bob, key: StreamKey(device: device, stream: 1), number: 2)
            #expect(server.mailboxes.asked == [.status(name)])

            _ = try await server.ask("PATCH", "/v1/me", #"{"privacy":{"readReceipts":false}}"#, token: ada)
            let hidden = try await server.ask("GET", "/v1/messages/\(id)", token: ada)
            #expect(hidden.body.contains(#""read":false"#) && !hidden.body.contains("readByMs"))
            #expect(hidden.body.contains(#""delivered":true"#))
        }
    }

    @Test func `an unknown message, or one from another sender, is not found`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            server.mailboxes.answer(.status(nil))
            let own = try await server.ask("GET", "/v1/messages/bob:\(try device(ada)):1:2", token: ada)
            #expect(own.status == 404 && own["code"] == "UNKNOWN_MESSAGE")
            let bob = try #require(Address("bob"))
            server.mailboxes.answer(.status(.init(readers: [.init(bob, number: 2, .init(deliveredUpTo: 4))])))
            let asked = server.mailboxes.asked.count
            let others = try await server.ask("GET", "/v1/messages/bob:5:1:2", token: ada)
            #expect(others["code"] == "UNKNOWN_MESSAGE")
            #expect(server.mailboxes.asked.count == asked)
        }
    }

    private struct Status: Decodable {
        struct Reader: Decodable {
            let user: String
            let delivered: Bool
            let read: Bool
        }

        let readers: [Reader]
    }

    @Test func `each group member sees the progress of the message's other recipients`() async throws {
        try await TestServer.run { server in
            var tokens: [String: String] = [:]
            for name in ["ada", "bob", "dan", "eve", "fay"] { tokens[name] = try await server.register(name) }
            let (ada, bob) = (try #require(Address("ada")), try #require(Address("bob")))
            let (dan, eve) = (try #require(Address("dan")), try #require(Address("eve")))
            // Dan joins with the third message. Eve was removed, but that change is not ordered yet.
            let group = Address(group: 2748)
            var list = try Group.create(by: ada, name: "hens", with: [bob, eve], id: 1, at: 1).get()
            try list.make(.add([dan]), by: ada, id: 2, at: 1)
            list.markPublished([(version: 1, number: 1), (version: 2, number: 3)])
            try list.make(.remove([eve]), by: ada, id: 3, at: 1)
            _ = await server.registers.perform(.change(group, .group(.create(list))))
            server.mailboxes.answer(
                .readers([
                    .init(user: bob, since: 1, progress: .init(deliveredUpTo: 2, readUpTo: 1)),
                    .init(user: eve, since: 1, progress: .init(deliveredUpTo: 3)),
                    // This is from an earlier membership.
                    .init(user: dan, since: 1, progress: .init(deliveredUpTo: 9)),
                ]))
            func ask(_ number: Int, device: String = "2748", by name: String = "ada") async throws -> HTTPReply {
                try await server.ask("GET", "/v1/messages/\(group):\(device):1:\(number)", token: tokens[name])
            }
            func readers(_ number: Int, by name: String = "ada") async throws -> [String] {
                let status = try JSONDecoder().decode(
                    Status.self, from: Data(try await ask(number, by: name).body.utf8))
                return status.readers.map { "\($0.user) \($0.read ? "read" : $0.delivered ? "has" : "waits")" }
            }
            #expect(try await readers(1) == ["bob read"])
            #expect(try await readers(2) == ["bob has"])
            #expect(try await readers(3) == ["bob waits", "dan waits"])
            #expect(try await readers(3, by: "dan") == ["ada waits", "bob waits"])
            _ = try await server.ask("PATCH", "/v1/me", #"{"privacy":{"readReceipts":false}}"#, token: tokens["ada"])
            #expect(try await readers(1) == ["bob has"])

            let asked = server.mailboxes.asked
            #expect(asked.allSatisfy { $0 == .readers(group) } && !asked.isEmpty)
            #expect(try await ask(4)["code"] == "UNKNOWN_MESSAGE", "no number yet")
            #expect(try await ask(1, device: "5")["code"] == "UNKNOWN_MESSAGE")
            for name in ["eve", "fay"] { #expect(try await ask(1, by: name)["code"] == "UNKNOWN_GROUP") }
            #expect(server.mailboxes.asked.count == asked.count)
            server.mailboxes.answer(.unavailable)
            #expect(try await ask(1)["code"] == "UNAVAILABLE")
        }
    }

    @Test(arguments: [
        "bob", "bob:1:2", "bob:1:2:0", "bob:x:1:1", "Bob:1:1:1", "bob:1:1:1:1", "bob:1::1",
        "@0123456789abcdef0123456789abcdef:1:1:1",
    ])
    func `an invalid message id is refused`(id: String) async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let answer = try await server.ask("GET", "/v1/messages/\(id)", token: ada)
            #expect(answer.status == 400 && answer["code"] == "BAD_MESSAGE_ID")
        }
    }

    @Test func `erasing a conversation succeeds, even if there is none`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            server.mailboxes.answer(.erased)
            #expect(try await server.ask("DELETE", "/v1/conversations/bob", token: ada).status == 204)
            let (one, two) = (try #require(Address("ada")), try #require(Address("bob")))
            #expect(server.mailboxes.asked == [.erase(user: one, other: two)])
            for name in ["Bob", "~5f0c2a91d3e4b687", "@0123456789abcdef0123456789abcdef"] {
                let answer = try await server.ask("DELETE", "/v1/conversations/\(name)", token: ada)
                #expect(answer.status == 400 && answer["code"] == "BAD_USER_NAME", "\(name)")
            }
            #expect(server.mailboxes.asked.count == 1)
            server.mailboxes.answer(.unavailable)
            #expect(try await server.ask("DELETE", "/v1/conversations/bob", token: ada)["code"] == "UNAVAILABLE")
        }
    }

    @Test(arguments: [("GET", "/v1/unread"), ("GET", "/v1/messages/bob:1:1:1"), ("DELETE", "/v1/conversations/bob")])
    func `requests need a token, and are rate-limited`(method: String, path: String) async throws {
        var rates = RequestRates()
        rates[.mailbox] = Rate(burst: 2, interval: .seconds(3600))
        try await TestServer.run(rates: rates) { server in
            let ada = try await server.register("ada")
            #expect(try await server.ask(method, path).status == 401)
            for _ in 0..<2 { #expect(try await server.ask(method, path, token: ada).status != 429) }
            #expect(try await server.ask(method, path, token: ada)["code"] == "RATE_LIMITED")
        }
    }
}
