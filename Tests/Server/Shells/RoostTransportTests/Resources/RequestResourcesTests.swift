import Foundation
import RoostAPI
import RoostCore
import RoostMessages
import RoostRegisters
import RoostServerCore
import RoostTransport
import Testing

/// Message requests and group invitations over HTTP.
@Suite struct RequestResourcesTests {
    private func run(
        _ names: [String], _ body: (TestServer, [String: String]) async throws -> Void
    ) async throws {
        try await TestServer.run { server in
            var tokens: [String: String] = [:]
            for name in names { tokens[name] = try await server.register(name) }
            try await body(server, tokens)
        }
    }

    private func set(_ privacy: String, of token: String?, _ server: TestServer) async throws {
        let answer = try await server.ask("PATCH", "/v1/me", #"{"privacy":{\#(privacy)}}"#, token: token)
        #expect(answer.status == 200)
        #expect(answer.body.contains(privacy))
    }

    private func request(from name: String, messages: Int = 1) throws -> MessageRequest {
        MessageRequest(
            key: StreamKey(device: 9, stream: 1), sender: Address(try #require(UserName(name))), first: 1,
            sentAt: 1_700_000_000_000, messages: messages)
    }

    @Test func `only senders who need permission are listed`() async throws {
        try await run(["ada", "bob", "eve", "mal"]) { server, tokens in
            try await set(#""firstMessages":"contacts""#, of: tokens["ada"], server)
            #expect(try await server.ask("PUT", "/v1/contacts/bob", token: tokens["ada"]).status == 204)
            // An owner that missed a change may list people who need no permission, or who were declined.
            server.mailboxes.answer(.requests([try request(from: "bob"), try request(from: "eve", messages: 2)]))
            let list = try await server.ask("GET", "/v1/requests", token: tokens["ada"])
            #expect(list.body.contains(#""from":"eve""#) && list.body.contains(#""messages":2"#))
            #expect(!list.body.contains("bob"))
            #expect(try await server.ask("PUT", "/v1/requests/eve", token: tokens["ada"]).status == 204)
            let rest = try await server.ask("GET", "/v1/requests", token: tokens["ada"])
            #expect(!rest.body.contains("eve"))
        }
    }

    @Test func `a request is shown as the frames that will deliver it`() async throws {
        try await run(["ada", "eve"]) { server, tokens in
            try await set(#""firstMessages":"nobody""#, of: tokens["ada"], server)
            let message = GatewayReply.Fetched.Message(
                number: 1, sentAt: 1_700_000_000_000, body: MessageContent(body: Array("hi".utf8)).bytes)
            server.mailboxes.answer(.request(try request(from: "eve"), [message]))
            let shown = try await server.ask("GET", "/v1/requests/eve", token: tokens["ada"])
            let frame = #"{"from":"eve","device":"9","stream":"1","n":"1","body":"aGk=","sentAtMs":"1700000000000"}"#
            #expect(shown.body == #"{"from":"eve","messages":1,"first":[{"message":\#(frame)}]}"#)
            server.mailboxes.answer(.request(nil, []))
            let none = try await server.ask("GET", "/v1/requests/eve", token: tokens["ada"])
            #expect(none.status == 404 && none["code"] == "UNKNOWN_REQUEST")
        }
    }

    @Test func `declining deletes waiting messages, but does not affect permitted senders`() async throws {
        try await run(["ada", "eve"]) { server, tokens in
            server.mailboxes.answer(.erased)
            let friend = try await server.ask("DELETE", "/v1/requests/eve", token: tokens["ada"])
            #expect(friend.status == 404 && friend["code"] == "UNKNOWN_REQUEST")
            try await set(#""firstMessages":"contacts""#, of: tokens["ada"], server)
            #expect(try await server.ask("DELETE", "/v1/requests/eve", token: tokens["ada"]).status == 204)
            let (ada, eve) = (Address(try #require(UserName("ada"))), Address(try #require(UserName("eve"))))
            #expect(server.mailboxes.asked.last == .drop(user: ada, from: eve))
            guard case .value(let value) = await server.registers.perform(.read(ada.part(People.part))) else {
                Issue.record("the list is missing")
                return
            }
            let now = WallTime(clamping: UInt64(Date().timeIntervalSince1970 * 1000))
            let name = try #require(eve.user)
            #expect(try People(decoding: value).refuses(name, at: now + .days(29)))
            #expect(try People(decoding: value).refuses(name, at: now + .days(31)) == false)
        }
    }

    @Test func `a user who does not want to be added to groups is invited, and only the author sees it`() async throws {
        try await run(["ada", "bob", "eve"]) { server, tokens in
            server.mailboxes.answer(.requests([]))
            try await set(#""groups":"contacts""#, of: tokens["bob"], server)
            let made = try await server.ask(
                "POST", "/v1/groups", #"{"name":"hens","members":["bob","eve"]}"#, token: tokens["ada"])
            #expect(made.status == 201 && made.body.contains(#""invited":["bob"]"#))
            let group = made["group"]
            let seen = try await server.ask("GET", "/v1/groups/\(group)", token: tokens["eve"])
            #expect(seen.status == 200 && !seen.body.contains("bob") && !seen.body.contains("invited"))
            #expect(try await server.ask("GET", "/v1/groups/\(group)", token: tokens["bob"]).status == 404)
            let list = try await server.ask("GET", "/v1/requests", token: tokens["bob"])
            #expect(list.body.contains(#""name":"hens""#) && list.body.contains(#""from":"ada""#))
            let joined = try await server.ask("PUT", "/v1/requests/\(group)", token: tokens["bob"])
            #expect(joined.status == 200 && joined.body.contains(#""user":"bob""#))
            #expect(try await server.ask("PUT", "/v1/requests/\(group)", token: tokens["bob"]).status == 404)
            #expect(try await server.ask("GET", "/v1/groups", token: tokens["bob"]).body.contains(group))
        }
    }

    @Test func `a block, a declined invitation and a waiting one look the same to the author`() async throws {
        try await run(["ada", "bob", "dan", "kim"]) { server, tokens in
            server.mailboxes.answer(.erased)
            #expect(try await server.ask("PUT", "/v1/blocks/ada", token: tokens["dan"]).status == 204)
            for name in ["bob", "kim"] { try await set(#""groups":"nobody""#, of: tokens[name], server) }
            func add(_ name: String) async throws -> String {
                let group = try await server.ask("POST", "/v1/groups", #"{"name":"x"}"#, token: tokens["ada"])["group"]
                let answer = try await server.ask("PUT", "/v1/groups/\(group)/members/\(name)", token: tokens["ada"])
                #expect(answer.status == 200)
                if name == "kim" {
                    let declined = try await server.ask("DELETE", "/v1/requests/\(group)", token: tokens["kim"])
                    #expect(declined.status == 204 || declined.status == 404)
                }
                // The fields of an object come in any order.
                let body = answer.body.replacing(group, with: "GROUP").replacing(name, with: "NAME")
                let object = try JSONSerialization.jsonObject(with: Data(body.utf8))
                let sorted = try JSONSerialization.data(withJSONObject: object, options: .sortedKeys)
                return String(decoding: sorted, as: UTF8.self)
            }
            let waiting = try await add("bob")
            #expect(waiting.contains(#""invited":["NAME"]"#))
            #expect(try await add("dan") == waiting)
            #expect(try await add("kim") == waiting)
            #expect(try await add("kim") == waiting, "after she has declined")
            server.mailboxes.answer(.requests([]))
            for name in ["dan", "kim"] {
                let list = try await server.ask("GET", "/v1/requests", token: tokens[name])
                #expect(list.body.contains(#""invitations":[]"#))
            }
        }
    }

    @Test func `an invitation ends with its author's right to invite`() async throws {
        try await run(["ada", "bob", "eve"]) { server, tokens in
            try await set(#""groups":"nobody""#, of: tokens["bob"], server)
            let group = try await server.ask(
                "POST", "/v1/groups", #"{"name":"hens","members":["bob","eve"]}"#, token: tokens["ada"])["group"]
            let handed = try await server.ask(
                "POST", "/v1/groups/\(group)/hand-over", #"{"to":"eve"}"#, token: tokens["ada"])
            #expect(handed.status == 200)
            let late = try await server.ask("PUT", "/v1/requests/\(group)", token: tokens["bob"])
            #expect(late.status == 404 && late["code"] == "UNKNOWN_REQUEST")
            #expect(try await server.ask("GET", "/v1/groups", token: tokens["bob"]).body == #"{"groups":[]}"#)
        }
    }

    @Test func `an admin withdraws an invitation, and does not learn whether there was one`() async throws {
        try await run(["ada", "bob", "eve"]) { server, tokens in
            try await set(#""groups":"nobody""#, of: tokens["bob"], server)
            let group = try await server.ask(
                "POST", "/v1/groups", #"{"name":"hens","members":["bob","eve"]}"#, token: tokens["ada"])["group"]
            func withdraw(_ name: String, by user: String) async throws -> HTTPReply {
                try await server.ask("DELETE", "/v1/groups/\(group)/invitations/\(name)", token: tokens[user])
            }
            #expect(try await withdraw("bob", by: "eve")["code"] == "NOT_AN_ADMIN")
            #expect(try await withdraw("bob", by: "bob")["code"] == "UNKNOWN_GROUP")
            #expect(try await withdraw("nobody", by: "ada")["code"] == "UNKNOWN_USER")
            for _ in 0..<2 { #expect(try await withdraw("bob", by: "ada").status == 204) }
            #expect(try await withdraw("eve", by: "ada").status == 204)
            #expect(try await withdraw("eve?announce=true", by: "ada")["code"] == "ALREADY_IN_GROUP")
            #expect(try await server.ask("GET", "/v1/groups/\(group)", token: tokens["ada"])["version"] == "1")
            #expect(try await withdraw("bob?announce=true", by: "ada")["version"] == "2")
            let late = try await server.ask("PUT", "/v1/requests/\(group)", token: tokens["bob"])
            #expect(late.status == 404 && late["code"] == "UNKNOWN_REQUEST")
        }
    }

    @Test func `guessing names through groups is rate-limited`() async throws {
        var rates = RequestRates()
        rates[.lookup] = Rate(burst: 2, interval: .seconds(3600))
        try await TestServer.run(rates: rates) { server in
            let (ada, bob) = (try await server.register("ada"), try await server.register("bob"))
            let group = try await server.ask("POST", "/v1/groups", #"{"name":"x"}"#, token: ada)["group"]
            func add(_ name: String) async throws -> HTTPReply {
                try await server.ask("PUT", "/v1/groups/\(group)/members/\(name)", token: ada)
            }
            for name in ["nobody", "noone"] { #expect(try await add(name)["code"] == "UNKNOWN_USER") }
            #expect(try await add("bob")["code"] == "RATE_LIMITED", "the answer does not reveal which users exist")
            let other = try await server.ask("POST", "/v1/groups", #"{"name":"x","members":["ada"]}"#, token: bob)
            #expect(other.status == 201, "bob has a limit of his own")
        }
    }
}
