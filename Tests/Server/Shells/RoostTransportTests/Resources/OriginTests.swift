import RoostAPI
import RoostTransport
import Testing

/// The checks that browsers make before a page of one site may use another.
@Suite struct OriginTests {
    private let origins = AllowedOrigins(["https://chat.example"])

    private func ask(_ server: TestServer, _ head: String) async throws -> String {
        let client = try await server.connect()
        client.send("\(head)\r\nConnection: close\r\n\r\n")
        #expect(await client.waits { $0.isClosed })
        return client.text
    }

    @Test func `a page of an allowed origin may use all methods, and read errors`() async throws {
        try await TestServer.run(allowedOrigins: origins) { server in
            let preflight = try await ask(
                server,
                "OPTIONS /v1/me HTTP/1.1\r\nOrigin: https://chat.example\r\nAccess-Control-Request-Method: PATCH")
            #expect(preflight.hasPrefix("HTTP/1.1 204 "))
            #expect(preflight.contains("Access-Control-Allow-Origin: https://chat.example\r\n"))
            #expect(preflight.contains("PATCH") && preflight.contains("Authorization") && preflight.contains("Vary"))
            let answer = try await ask(server, "GET /v1/me HTTP/1.1\r\nOrigin: https://chat.example")
            #expect(answer.hasPrefix("HTTP/1.1 401 "))
            #expect(answer.contains("Access-Control-Allow-Origin: https://chat.example\r\n"))
        }
    }

    @Test func `a page of any other origin may not`() async throws {
        try await TestServer.run(allowedOrigins: origins) { server in
            for origin in ["https://evil.example", "null", "http://chat.example", "https://chat.example.evil"] {
                let preflight = try await ask(
                    server, "OPTIONS /v1/me HTTP/1.1\r\nOrigin: \(origin)\r\nAccess-Control-Request-Method: GET")
                #expect(!preflight.contains("Access-Control-Allow-Origin"), "\(origin)")
            }
        }
    }

    @Test func `every path with GET also supports HEAD, without a body`() async throws {
        try await TestServer.run { server in
            for path in ["/livez", "/readyz"] {
                let answer = try await ask(server, "HEAD \(path) HTTP/1.1")
                #expect(answer.hasPrefix("HTTP/1.1 200 ") && answer.hasSuffix("\r\n\r\n"), "\(answer)")
            }
            let answer = try await ask(server, "HEAD /v1/me HTTP/1.1")
            #expect(answer.hasPrefix("HTTP/1.1 401 ") && answer.hasSuffix("\r\n\r\n"), "\(answer)")
            #expect(try await ask(server, "HEAD /v1/sessions HTTP/1.1").hasPrefix("HTTP/1.1 405 "))
        }
    }
}
