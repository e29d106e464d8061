import Foundation
import RoostAPI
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

    /// The processor time of one hash of such a text.
    private static let hashing: TimeSpan = {
        let texts = (0..<4).map { "\(marks(7000))\($0)" }
        var hashes: Set<Int> = []
        let time = processorTime { hashes = Set(texts.map(\.hashValue)) }
        return TimeSpan(nanoseconds: time.nanoseconds / UInt64(hashes.count))
    }()

    /// Compares the server's processor time for requests with such a text, and with a harmless one of the same length.
    private func expectNoHash(in request: (TestServer, _ text: String) async throws -> Void) async throws {
        var rates = RequestRates.standard
        rates[.login] = Rate(burst: 100, interval: .seconds(1))
        try await ServerThread.run { thread in
            try await TestServer.run(rates: rates, on: thread) { server in
                let (harmless, hostile) = ("a" + String(repeating: "ж", count: 7000), Self.marks(7000))
                var (harmlessTime, hostileTime): (UInt64, UInt64) = (0, 0)
                try await request(server, harmless)
                for _ in 1...10 {
                    harmlessTime += try await thread.processorTime { try await request(server, harmless) }.nanoseconds
                    hostileTime += try await thread.processorTime { try await request(server, hostile) }.nanoseconds
                }
                // Half a hash for each request.
                #expect(hostileTime < harmlessTime + 5 * Self.hashing.nanoseconds)
            }
        }
    }

    @Test(arguments: ["Authorization", "Upgrade", "Connection", "Expect", "Content-Type", "X-Other"])
    func `any header is compared quickly`(field: String) async throws {
        try await expectNoHash { server, text in
            let client = try await server.connect()
            client.send("GET /v1/me HTTP/1.1\r\n\(field): \(text)\r\n\r\n")
            let isAnswered = await client.waits { $0.text.hasPrefix("HTTP/1.1 401 ") }
            try #require(isAnswered)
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

    /// The hash would be computed under the lock of a rate limit.
    @Test func `impossible names cost no more time than others`() async throws {
        try await expectNoHash { server, name in
            let answer = try await server.ask("POST", "/v1/sessions", #"{"name":"\#(name)","password":"wrong horse"}"#)
            #expect(answer["code"] == "WRONG_CREDENTIALS")
        }
    }
}
