import NIOCore
import NIOEmbedded
import RoostCore
import RoostTransport
import Testing

@Suite("Hostile HTTP on a real socket")
struct HostileRequestsTests {
    private struct Attack: CustomTestStringConvertible, Sendable {
        let testDescription: String
        let bytes: String
        let status: Int
        let code: ErrorAnswer.Code
        var says = ""

        init(_ name: String, _ bytes: String, _ status: Int, _ code: ErrorAnswer.Code, says: String = "") {
            testDescription = name
            self.bytes = bytes
            self.status = status
            self.code = code
            self.says = says
        }
    }

    private static func upgrade(without header: String, instead: String = "") -> String {
        RawClient.upgrade().split(separator: "\r\n", omittingEmptySubsequences: false)
            .map { $0.hasPrefix(header) ? instead : String($0) }
            .filter { !$0.isEmpty }
            .joined(separator: "\r\n") + "\r\n\r\n"
    }

    private static let attacks: [Attack] = [
        Attack(
            "17 KiB of headers",
            "GET /livez HTTP/1.1\r\n" + String(repeating: "X-A: \(String(repeating: "a", count: 90))\r\n", count: 180),
            431, .headTooLarge),
        Attack(
            "one header of 17 KiB", "GET /livez HTTP/1.1\r\nX: \(String(repeating: "a", count: 17_000))", 431,
            .headTooLarge),
        Attack("a path of 17 KiB", "GET /\(String(repeating: "a", count: 17_000))", 431, .headTooLarge),
        Attack(
            "a header of endless spaces", "GET /livez HTTP/1.1\r\nX:\(String(repeating: " ", count: 500_000))",
            431,
            .headTooLarge),
        Attack("endless empty lines", String(repeating: "\r\n", count: 50_000), 431, .headTooLarge),
        Attack(
            "a body declared too long", "POST /v1/users HTTP/1.1\r\nContent-Length: 16385\r\n\r\n", 413, .bodyTooLarge),
        Attack(
            "a body declared absurdly long", "POST /v1/users HTTP/1.1\r\nContent-Length: 9223372036854775807\r\n\r\n",
            413,
            .bodyTooLarge),
        Attack(
            "a body of endless chunks",
            "POST /v1/users HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n"
                + String(repeating: "400\r\n\(String(repeating: "a", count: 1024))\r\n", count: 200), 413, .bodyTooLarge
        ),
        Attack(
            "an endless chunk extension",
            "POST /v1/users HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1;\(String(repeating: "a", count: 200_000))",
            431,
            .headTooLarge),
        Attack("no HTTP at all", "\u{1}\u{2}\u{3} hello there\r\n\r\n", 400, .badRequest),
        Attack("HTTP/2 prior knowledge", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", 400, .badRequest),
        Attack(
            "two lengths", "POST /v1/users HTTP/1.1\r\nContent-Length: 1\r\nContent-Length: 2\r\n\r\n", 400, .badRequest
        ),
        Attack("an unknown path", "GET /nowhere HTTP/1.1\r\nConnection: close\r\n\r\n", 404, .notFound),
        Attack(
            "a method that the path does not support", "PUT /v1/users HTTP/1.1\r\nConnection: close\r\n\r\n", 405,
            .methodNotAllowed, says: "Allow: POST, GET"),
        Attack(
            "POST to the WebSocket", "POST /v1/connect HTTP/1.1\r\n\r\n", 405, .methodNotAllowed, says: "Allow: GET"),
        Attack("the WebSocket without an upgrade", "GET /v1/connect HTTP/1.1\r\n\r\n", 426, .upgradeRequired),
        Attack(
            "an upgrade of HTTP/1.0", RawClient.upgrade().replacing("HTTP/1.1", with: "HTTP/1.0"), 426, .upgradeRequired
        ),
        Attack(
            "an upgrade to something else", upgrade(without: "Upgrade:", instead: "Upgrade: h2c"), 426, .upgradeRequired
        ),
        Attack(
            "version 8", upgrade(without: "Sec-WebSocket-Version", instead: "Sec-WebSocket-Version: 8"), 426,
            .upgradeRequired, says: "Sec-WebSocket-Version: 13"),
        Attack("no key", upgrade(without: "Sec-WebSocket-Key"), 400, .badUpgrade),
        Attack(
            "a short key", upgrade(without: "Sec-WebSocket-Key", instead: "Sec-WebSocket-Key: AAAA"), 400, .badUpgrade),
        Attack(
            "two keys",
            upgrade(
                without: "Sec-WebSocket-Key",
                instead:
                    "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ=="), 400,
            .badUpgrade),
        Attack(
            "an upgrade with a body", RawClient.upgrade(headers: "Content-Length: 5\r\n") + "12345", 400, .badUpgrade),
        Attack(
            "an unknown subprotocol", RawClient.upgrade("soap"), 400, .unknownSubprotocol,
            says: "roost.v1.json or roost.v1.proto"),
        Attack(
            "no subprotocol", upgrade(without: "Sec-WebSocket-Protocol"), 400, .unknownSubprotocol,
            says: "roost.v1.json or roost.v1.proto"),
        Attack(
            "a wrong upgrade after another request",
            "GET /nowhere HTTP/1.1\r\n\r\n" + upgrade(without: "Sec-WebSocket-Key"), 400, .badUpgrade,
            says: "HTTP/1.1 404 Not Found"),
        Attack("a path that is not ASCII", "GET /v1/users/é HTTP/1.1\r\n\r\n", 400, .badRequest),
    ]

    @Test(arguments: attacks)
    private func `hostile requests get an error and do not affect other clients`(_ attack: Attack) async throws {
        try await TestServer.run { server in
            let bystander = try await server.webSocket()
            let attacker = try await server.connect()
            attacker.send(attack.bytes)
            #expect(await bystander.echoes("during"))
            #expect(await attacker.waits { $0.isClosed })
            #expect(attacker.text.contains("HTTP/1.1 \(attack.status) "), "\(attacker.text)")
            #expect(
                attacker.text.contains(#"{"error":{"code":"\#(attack.code.rawValue)","text":""#), "\(attacker.text)")
            #expect(attacker.text.contains(attack.says), "\(attacker.text)")
            #expect(!attacker.wasReset)
            #expect(await bystander.echoes("after"))
        }
    }

    @Test(
        arguments: [
            "", "GET /li", "POST /v1/users HTTP/1.1\r\nContent-Length: 16000\r\n\r\n{",
            "GET /v1/connect HTTP/1.1\r\nUpgrade: websocket\r\nConnection: upgrade\r\n",
        ])
    func `silence, a slow head and a slow body get 408`(start: String) async throws {
        var configuration = ClientPortConfiguration.patient
        configuration.handshakeDeadline = .milliseconds(300)
        try await TestServer.run(configuration) { server in
            let attacker = try await server.connect()
            attacker.send(start)
            // An occasional byte does not extend the deadline.
            let isClosed = await attacker.waits { attacker in
                if !start.isEmpty { attacker.send(start.hasPrefix("POST") ? " " : "a") }
                return attacker.isClosed
            }
            #expect(isClosed)
            #expect(attacker.text.hasPrefix("HTTP/1.1 408 "), "\(attacker.text)")
            #expect(attacker.text.contains(ErrorAnswer.Code.requestTimeout.rawValue))
        }
    }

    @Test func `a request whose body ends during a restore is refused`() async throws {
        try await TestServer.run(.patient) { server in
            let client = try await server.connect()
            // The first answer shows that the node has read both heads.
            client.send(
                "GET /v1/nothing HTTP/1.1\r\nHost: a\r\n\r\n"
                    + "POST /v1/users HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\n{")
            #expect(await client.waits { $0.text.hasPrefix("HTTP/1.1 ") })
            server.health.set(["restoring"])
            client.send("}")
            #expect(await client.waits { $0.text.contains("being restored") }, "\(client.text)")
        }
    }

    @Test func `an idle kept-alive connection is closed`() throws {
        var configuration = ClientPortConfiguration.patient
        configuration.idleDeadline = .seconds(1)
        let port = EmbeddedPort(configuration)
        let client = try port.connect()
        for _ in 1...2 {
            #expect(try client.answer(to: "GET /livez HTTP/1.1\r\n\r\n".utf8).hasPrefix("HTTP/1.1 200 "))
            port.pass(milliseconds: 999)
            #expect(client.isActive)
        }
        port.pass(milliseconds: 1)
        #expect(!client.isActive)
    }

    @Test func `a connection with an open request is not idle`() async throws {
        var configuration = ClientPortConfiguration.patient
        configuration.idleDeadline = .milliseconds(100)
        try await TestServer.run(configuration) { server in
            server.passwords.setDelay(.milliseconds(500))
            let answer = try await server.ask("POST", "/v1/users", #"{"name":"ada","password":"correct horse"}"#)
            #expect(answer.status == 201)
        }
    }

    @Test func `an address that sends many requests at once is told to wait`() throws {
        var configuration = ClientPortConfiguration.patient
        configuration.work = Rate(burst: 1, interval: .seconds(1))
        let port = EmbeddedPort(configuration)
        let client = try port.connect()
        // The spare capacity is enough for about 150 of them.
        let answers = try client.answer(to: String(repeating: "GET /livez HTTP/1.1\r\n\r\n", count: 500).utf8)
        #expect(answers.hasPrefix("HTTP/1.1 200 ") && answers.contains("HTTP/1.1 429 "))
        #expect(!client.isActive)
    }

    @Test func `a target with scheme and host has the same path as one without`() async throws {
        try await TestServer.run { server in
            for (target, status) in [("http://x/livez", 200), ("http://x", 200), ("http://x/v1/connect", 426)] {
                let answer = try await server.ask("GET", target)
                #expect(answer.status == status, "\(target)")
            }
        }
    }

    @Test
    func `a client that closes its sending half still gets all responses, also to pipelined requests`() async throws {
        try await TestServer.run { server in
            let client = try await server.connect()
            let requests = String(repeating: "GET /livez HTTP/1.1\r\n\r\n", count: 50) + "GET /readyz HTTP/1.1\r\n\r\n"
            client.sendLast(Array(requests.utf8))
            #expect(await client.waits { $0.text.contains(#""ready":true"#) })
            #expect(client.text.split(separator: "HTTP/1.1 200 OK").count == 51)
        }
    }

    @Test(.serialized, arguments: 0..<40 as Range<UInt64>)
    func `random bytes never crash the port`(seed: UInt64) async throws {
        try await TestServer.run { server in
            var random = SeededRandom(seed: seed)
            var bytes = Array(
                (seed % 2 == 0 ? RawClient.upgrade() : "POST /v1/users HTTP/1.1\r\nContent-Length: 20\r\n\r\n{}").utf8)
            for _ in 0...random.below(5) { bytes[random.below(bytes.count)] = UInt8(random.below(256)) }
            bytes += (0..<random.below(500)).map { _ in UInt8(random.below(256)) }
            let attacker = try await server.connect()
            attacker.sendLast(bytes)
            #expect(await attacker.waits { $0.isClosed })
            let client = try await server.webSocket()
            #expect(await client.echoes("alive"))
        }
    }
}
