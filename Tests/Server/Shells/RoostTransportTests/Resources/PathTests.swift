import RoostCore
import RoostTransport
import Testing

/// Paths that a client reads differently from a browser, a proxy or the node.
@Suite struct PathTests {
    @Test func `a name cannot consist of dots only`() async throws {
        try await TestServer.run { server in
            for name in [".", "..", "..."] {
                let answer = try await server.ask(
                    "POST", "/v1/users", #"{"name":"\#(name)","password":"correct horse"}"#)
                #expect(answer.status == 400 && answer["code"] == "BAD_USER_NAME")
            }
        }
    }

    /// The forms that a browser, a proxy or a client with an empty variable gives a request to remove a member.
    @Test(arguments: [
        "/members/..", "/members/%2e%2E", "/members/.%2e", "/members/", "/members//", "/", "", "//", "/.",
    ])
    func `no malformed request to remove a member dissolves the group`(path: String) async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let group = try await server.ask("POST", "/v1/groups", #"{"name":"hens"}"#, token: ada)["group"]
            let answer = try await server.ask("DELETE", "/v1/groups/\(group)\(path)", token: ada)
            #expect(answer.status == (path.isEmpty ? 405 : 404))
            #expect(try await server.ask("GET", "/v1/groups/\(group)", token: ada)["name"] == "hens")
        }
    }

    @Test(arguments: [
        "//livez", "/livez/", "/./livez", "/x/../livez", "/%2E%2E/livez", "/x%2F..%2Flivez", "/livez%", "/livez%4",
        "/x%5C..%5Clivez", "/live\u{301}z", "livez",
        // Health checks bypass the router, which would ignore empty segments.
        "//v1/me", "/v1//me", "/v1/me/",
    ])
    func `an ambiguous path is refused`(path: String) async throws {
        try await TestServer.run { server in
            let answer = try await server.ask("GET", path)
            #expect(answer.status == 404 || answer.status == 400)
            #expect(try await server.ask("GET", "/livez").status == 200)
        }
    }

    @Test func `path segments may be percent-encoded`() async throws {
        try await TestServer.run { server in
            let ada = try await server.register("ada")
            let group = try await server.ask("POST", "/v1/groups", #"{"name":"hens"}"#, token: ada)["group"]
            let path = "/v1/groups/%7e\(group.dropFirst())"
            #expect(try await server.ask("GET", path, token: ada)["name"] == "hens")
            #expect(try await server.ask("GET", "/v1/users/%61da", token: ada)["user"] == "ada")
            #expect(try await server.ask("GET", "/v1/users/%2561da", token: ada)["code"] == "BAD_USER_NAME")
        }
    }
}
