import Foundation
import RoostCore
import RoostTransport
import Testing

/// Texts that take quadratic time to compare or hash as a `String`: long runs of combining marks that are not in normal
/// order.
@Suite struct HostileTextTests {
    /// As long as the limit for heads or bodies allows.
    private static func marks(_ count: Int) -> String {
        "a" + String(repeating: "\u{301}", count: count / 2) + String(repeating: "\u{323}", count: count / 2)
    }

    @Test(arguments: ["Authorization", "Upgrade", "Connection", "Expect", "Content-Type", "X-Other"])
    func `any header is compared quickly`(field: String) async throws {
        try await TestServer.run { server in
            let line = "\(field): \(Self.marks(7000))\r\n"
            // Other tests can hold up the event loops, so the fastest of a few tries counts.
            for _ in 0..<5 {
                let client = try await server.connect()
                let start = ContinuousClock.now
                // One comparison takes 30 ms, so fewer requests would stay below the limit.
                client.send(String(repeating: "GET /v1/me HTTP/1.1\r\n\(line)\r\n", count: 150))
                client.send("GET /livez HTTP/1.1\r\nConnection: close\r\n\r\n")
                #expect(await client.waits(seconds: 20) { $0.isClosed })
                if .now - start < .seconds(2) { return }
            }
            Issue.record("150 requests always took more than 2 seconds")
        }
    }

    @Test(arguments: [
        #"{"\#(marks(7000))":1}"#, #"{"a\u0301\u0323":1}"#, #"{"password" : {"\u00e4" : 1}}"#,
    ])
    func `a field name must be plain ASCII`(body: String) async throws {
        try await TestServer.run { server in
            let answer = try await server.ask("POST", "/v1/sessions", body)
            #expect(answer.status == 400 && answer["text"].contains("plain ASCII"))
        }
    }

    @Test func `a field name must be plain ASCII in any encoding of JSON`() async throws {
        try await TestServer.run { server in
            let json = #"{"name":"ada","password":"correct horse"}"#
            let client = try await server.connect()
            let body = try #require(json.data(using: .utf16LittleEndian))
            client.send("POST /v1/users HTTP/1.1\r\nConnection: close\r\nContent-Length: \(body.count)\r\n\r\n")
            client.send(Array(body))
            #expect(await client.waits { $0.isClosed })
            #expect(client.text.contains("plain ASCII"))
        }
    }

    @Test func `a value may contain any text`() async throws {
        try await TestServer.run { server in
            let body = #"{"name":"ada","password":"a:\"b\\","deviceName":"Büro: \u00e4"}"#
            let answer = try await server.ask("POST", "/v1/sessions", body)
            #expect(answer["code"] == "WRONG_CREDENTIALS")
        }
    }

    /// Returns how long it takes to refuse a name.
    private static func login(_ name: String, at server: TestServer) async throws -> Duration {
        let start = ContinuousClock.now
        let answer = try await server.ask("POST", "/v1/sessions", #"{"name":"\#(name)","password":"wrong horse"}"#)
        #expect(answer["code"] == "WRONG_CREDENTIALS")
        return .now - start
    }

    /// 400 such names held the lock of all rate limits for 6.7 s, a time that doubled whenever its table grew.
    @Test func `impossible names cost no more time than others`() async throws {
        try await TestServer.run { server in
            // A busy machine only adds time, so the shortest times count.
            var (plain, impossible, hashing) = (Duration.seconds(60), Duration.seconds(60), Duration.seconds(60))
            var keys: Set<Int> = []
            for number in 0..<12 {
                let name = "\(Self.marks(7600))\(number)"
                plain = min(plain, try await Self.login(String(repeating: "ж", count: 7600), at: server))
                impossible = min(impossible, try await Self.login(name, at: server))
                hashing = min(hashing, ContinuousClock().measure { keys.insert(name.hashValue) })
            }
            #expect(keys.count == 12)
            #expect(impossible - plain < hashing / 2, "the node must not hash the name even once")
        }
    }
}
