import RoostAPI
import RoostCore
import RoostTransport
import Testing

/// The cost of refused changes, and the rate limit for changes.
@Suite struct ChangeTests {
    @Test func `a refused change writes nothing at the owners`() async throws {
        try await TestServer.run { server in
            let (ada, bob) = (try await server.register("ada"), try await server.register("bob"))
            let group = try await server.ask("POST", "/v1/groups", #"{"name":"hens"}"#, token: ada)["group"]
            #expect(try await server.ask("PUT", "/v1/me/email", #"{"email":"a@b"}"#, token: ada).status == 200)
            let before = server.registers.changes
            let refused: [(method: String, path: String, body: String, status: Int)] = [
                ("PATCH", "/v1/groups/~00000000000000ff", #"{"name":"x"}"#, 404),
                ("POST", "/v1/groups/~00000000000000ff/dissolve", "", 404),
                ("DELETE", "/v1/groups/~00000000000000ff/members/bob", "", 404),
                ("PUT", "/v1/groups/~00000000000000ff/admins/bob", "", 404),
                ("POST", "/v1/groups/~00000000000000ff/link", "", 404),
                ("POST", "/v1/groups/\(group)/join", #"{"secret":"x"}"#, 403),
                ("PATCH", "/v1/groups/\(group)", #"{"name":"x"}"#, 404),
                ("PUT", "/v1/groups/\(group)/members/bob", "", 404),
                ("DELETE", "/v1/devices/17", "", 404), ("PATCH", "/v1/devices/17", #"{"name":"x"}"#, 404),
                ("DELETE", "/v1/contacts/ada", "", 204), ("PUT", "/v1/me/email", #"{"email":"a@b"}"#, 409),
            ]
            for (method, path, body, status) in refused {
                let answer = try await server.ask(method, path, body, token: bob)
                #expect(answer.status == status, "\(method) \(path)")
                #expect(server.registers.changes == before, "\(method) \(path)")
            }
            // The same holds for a change by an admin that the group does not allow.
            #expect(try await server.ask("PUT", "/v1/groups/\(group)/members/ada", token: ada).status == 409)
            #expect(server.registers.changes == before)
        }
    }

    @Test func `all kinds of changes share one rate limit`() async throws {
        var rates = RequestRates.standard
        rates[.change] = Rate(burst: 4, interval: .seconds(3600))
        try await TestServer.run(rates: rates) { server in
            let (ada, bob) = (try await server.register("ada"), try await server.register("bob"))
            for path in ["/v1/contacts/bob", "/v1/contacts/eve", "/v1/groups/~00000000000000ff/admins/bob"] {
                #expect(try await server.ask("PUT", path, token: ada).status != 429)
            }
            #expect(try await server.ask("PATCH", "/v1/me", #"{"avatar":"p"}"#, token: ada).status == 200)
            #expect(try await server.ask("DELETE", "/v1/contacts/bob", token: ada)["code"] == "RATE_LIMITED")
            #expect(try await server.ask("POST", "/v1/groups", #"{"name":"x"}"#, token: ada).status == 429)
            #expect(try await server.ask("GET", "/v1/me", token: ada).status == 200)
            #expect(try await server.ask("PUT", "/v1/contacts/ada", token: bob).status == 204)
        }
    }
}
