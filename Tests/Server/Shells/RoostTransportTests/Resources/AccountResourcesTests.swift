import Foundation
import RoostCore
import RoostRegisters
import RoostTransport
import Testing

@Suite("The HTTP resources")
struct AccountResourcesTests {
    private static let ada = #"{"name":"ada","password":"correct horse"}"#

    @Test func `a node creates a user once`() async throws {
        try await TestServer.run { server in
            let first = try await server.ask("POST", "/v1/users", Self.ada)
            #expect(first.status == 201)
            #expect(first.body == #"{"user":"ada"}"#)
            let second = try await server.ask("POST", "/v1/users", Self.ada)
            #expect(second.status == 409)
            #expect(second["code"] == "NAME_TAKEN")
            #expect(server.passwords.hashes == 1)
        }
    }

    @Test func `a node creates a user with a valid session, even with a dot in the name`() async throws {
        try await TestServer.run { server in
            let answer = try await server.ask(
                "POST", "/v1/users", #"{"name":"a.d-a_9","password":"correct horse","session":true}"#)
            #expect(answer.status == 201)
            #expect(answer["user"] == "a.d-a_9")
            let token = try #require(AccessToken(answer["token"]))
            #expect(String(token.device) == answer["device"])
            guard case .value(let value) = await server.registers.perform(.read(Address(token.user))) else {
                Issue.record("no account")
                return
            }
            #expect(try Account(decoding: value).allows(token))
        }
    }

    @Test(
        arguments: [
            (#"{"name":"","password":"12345678"}"#, "BAD_USER_NAME"),
            (#"{"name":"Ada","password":"12345678"}"#, "BAD_USER_NAME"),
            (#"{"name":"a/b","password":"12345678"}"#, "BAD_USER_NAME"),
            (#"{"name":"\#(String(repeating: "a", count: 65))","password":"12345678"}"#, "BAD_USER_NAME"),
            (#"{"name":"ada","password":"1234567"}"#, "PASSWORD_TOO_SHORT"),
            (#"{"name":"ada","password":"\#(String(repeating: "a", count: 1025))"}"#, "PASSWORD_TOO_LONG"),
            (#"{"name":"ada"}"#, "BAD_REQUEST"), (#"{"name":7,"password":"12345678"}"#, "BAD_REQUEST"),
            ("[]", "BAD_REQUEST"), ("", "BAD_REQUEST"), ("{", "BAD_REQUEST"), ("null", "BAD_REQUEST"),
            (String(repeating: "[", count: 10_000), "BAD_REQUEST"),
        ])
    func `a node refuses an invalid name or password`(body: String, code: String) async throws {
        try await TestServer.run { server in
            let answer = try await server.ask("POST", "/v1/users", body)
            #expect(answer.status == 400)
            #expect(answer["code"] == code)
            #expect(server.passwords.hashes == 0)
        }
    }

    @Test func `a login treats an unknown user like a wrong password`() async throws {
        try await TestServer.run { server in
            _ = try await server.ask("POST", "/v1/users", Self.ada)
            let good = try await server.ask("POST", "/v1/sessions", Self.ada)
            #expect(good.status == 201)
            #expect(AccessToken(good["token"]) != nil)
            let before = server.passwords.hashes
            let wrong = try await server.ask("POST", "/v1/sessions", #"{"name":"ada","password":"wrong horse"}"#)
            let stranger = try await server.ask("POST", "/v1/sessions", #"{"name":"eve","password":"wrong horse"}"#)
            // No account can have this name. That is no secret, so it costs no hash.
            let nobody = try await server.ask("POST", "/v1/sessions", #"{"name":"E V E","password":"x"}"#)
            for answer in [wrong, stranger, nobody] {
                #expect(answer.status == 401)
                #expect(answer.body == wrong.body)
                #expect(answer["code"] == "WRONG_CREDENTIALS")
            }
            #expect(server.passwords.hashes == before + 2)
        }
    }

    @Test func `a node gives a known device a new token, and invalidates the old one`() async throws {
        try await TestServer.run { server in
            _ = try await server.ask("POST", "/v1/users", Self.ada)
            let first = try await server.ask("POST", "/v1/sessions", Self.ada)
            let again = #"{"name":"ada","password":"correct horse","device":"\#(first["device"])"}"#
            let second = try await server.ask("POST", "/v1/sessions", again)
            #expect(second["device"] == first["device"])
            #expect(second["token"] != first["token"])
            #expect(try await server.ask("DELETE", "/v1/sessions", token: first["token"]).status == 401)
            #expect(try await server.ask("DELETE", "/v1/sessions", token: second["token"]).status == 204)

            let gone = try await server.ask("POST", "/v1/sessions", again)
            #expect(gone.status == 404)
            #expect(gone["code"] == "UNKNOWN_DEVICE")
            let odd = try await server.ask(
                "POST", "/v1/sessions", #"{"name":"ada","password":"correct horse","device":"-1"}"#)
            #expect(odd.status == 400)
        }
    }

    @Test func `a node enforces the device limit until a device is removed`() async throws {
        try await TestServer.run { server in
            _ = try await server.ask("POST", "/v1/users", Self.ada)
            var last = ""
            for _ in 0..<Limits.devicesMax {
                last = try await server.ask("POST", "/v1/sessions", Self.ada)["token"]
            }
            let more = try await server.ask("POST", "/v1/sessions", Self.ada)
            #expect(more.status == 409)
            #expect(more["code"] == "TOO_MANY_DEVICES")
            #expect(try await server.ask("DELETE", "/v1/sessions", token: last).status == 204)
            #expect(try await server.ask("POST", "/v1/sessions", Self.ada).status == 201)
        }
    }

    @Test(
        arguments: [
            nil, "", "x", "ada.0000000000000001.short", "ada.0000000000000001.\(String(repeating: "A", count: 43))",
        ])
    func `a node ends a session only with its token`(token: String?) async throws {
        try await TestServer.run { server in
            _ = try await server.ask("POST", "/v1/users", Self.ada)
            let answer = try await server.ask("DELETE", "/v1/sessions", token: token)
            #expect(answer.status == 401)
            #expect(answer["code"] == "UNAUTHENTICATED")
            #expect(answer.headers.contains("WWW-Authenticate: Bearer"))
        }
    }

    @Test func `a node says when to retry if the owners do not answer or too many requests wait`() async throws {
        try await TestServer.run { server in
            for fault in [RegisterAnswer.unavailable, .outcomeUnknown] {
                server.registers.fail(with: fault)
                let answer = try await server.ask("POST", "/v1/users", Self.ada)
                #expect(answer.status == 503)
                #expect(answer["code"] == "UNAVAILABLE")
                #expect(answer.headers.contains("Retry-After: 2"))
            }
            server.registers.fail(with: nil)
            server.passwords.setOverloaded(true)
            let answer = try await server.ask("POST", "/v1/users", Self.ada)
            #expect(answer.status == 503)
            #expect(answer["code"] == "OVERLOADED")
            #expect(answer.headers.contains("Retry-After: 1"))
        }
    }

    @Test func `a node reports its health`() async throws {
        try await TestServer.run { server in
            #expect(try await server.ask("GET", "/livez").status == 200)
            let ready = try await server.ask("GET", "/readyz")
            #expect(ready.status == 200)
            #expect(ready.body.contains(#""cluster":"00000000-0000-0001-0000-000000000002""#))
            server.health.set(["the ring is not known yet"])
            let unready = try await server.ask("GET", "/readyz")
            #expect(unready.status == 503)
            #expect(unready.body.contains("the ring is not known yet"))
            #expect(try await server.ask("GET", "/livez").status == 200)
            server.health.set(["a loop is stuck"])
            #expect(try await server.ask("GET", "/livez").status == 503)
        }
    }
}
