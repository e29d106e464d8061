import RoostAPI
import RoostCore
import RoostServerCore
import RoostTransport
import Testing

/// Connections through proxies. The tests connect from 127.0.0.1, which some configurations trust.
@Suite struct ProxyTests {
    private static func trusting(_ proxy: String = "127.0.0.1") -> ClientPortConfiguration {
        var configuration = ClientPortConfiguration.patient
        configuration.proxies = TrustedProxies([AddressRange(proxy)].compactMap { $0 })
        return configuration
    }

    /// A PROXY protocol header, version 2, for a TCP connection from `source`.
    static func header(_ source: [UInt8], command: UInt8 = 1) -> [UInt8] {
        let family: UInt8 = source.count == 4 ? 0x11 : 0x21
        let addresses = source + [UInt8](repeating: 9, count: source.count) + [1, 2, 3, 4]
        return [0x0D, 0x0A, 0x0D, 0x0A, 0x00, 0x0D, 0x0A, 0x51, 0x55, 0x49, 0x54, 0x0A, 0x20 | command, family, 0]
            + [UInt8(addresses.count)] + addresses
    }

    @Test func `a trusted proxy reports the address of a WebSocket client`() async throws {
        try await TestServer.run(Self.trusting()) { server in
            let client = try await server.webSocket(headers: "X-Forwarded-For: 1.1.1.1, 203.0.113.9\r\n")
            #expect(await client.echoes("through"))
            #expect(server.log.seen.clients == [IPAddress("203.0.113.9")])
        }
    }

    @Test func `an address reported by anybody else is ignored`() async throws {
        try await TestServer.run(Self.trusting("10.0.0.1")) { server in
            let client = try await server.webSocket(headers: "X-Forwarded-For: 203.0.113.9\r\n")
            #expect(await client.echoes("through"))
            #expect(server.log.seen.clients == [IPAddress("127.0.0.1")])
            let liar = try await server.connect()
            liar.send(Self.header([203, 0, 113, 9]) + Array(RawClient.upgrade().utf8))
            #expect(await liar.waits { $0.isClosed })
            #expect(liar.text.hasPrefix("HTTP/1.1 400 "))
        }
    }

    @Test func `a PROXY protocol header is read in pieces of any size`() async throws {
        try await TestServer.run(Self.trusting()) { server in
            let client = try await server.connect()
            let header = Self.header([0x20, 0x01, 0x0D, 0xB8] + [UInt8](repeating: 0, count: 11) + [7])
            for byte in header {
                client.send([byte])
                try await Task.sleep(for: .milliseconds(1))
            }
            client.send(RawClient.upgrade())
            #expect(await client.waits { $0.isUpgraded })
            #expect(await client.echoes("through"))
            let second = try await server.connect()
            second.send(Self.header([203, 0, 113, 9]) + Array(RawClient.upgrade().utf8))
            #expect(await second.waits { $0.isUpgraded })
            #expect(await second.echoes("through as well"))
            #expect(server.log.seen.clients == [IPAddress("2001:db8::7"), IPAddress("203.0.113.9")])
        }
    }

    @Test func `a proxy's own request is answered, and a broken header ends the connection`() async throws {
        try await TestServer.run(Self.trusting()) { server in
            let check = try await server.connect()
            check.send(Self.header([0, 0, 0, 0], command: 0) + Array("GET /readyz HTTP/1.1\r\n\r\n".utf8))
            #expect(await check.waits { $0.text.contains(#""ready":true"#) })
            let broken = try await server.connect()
            broken.send(Self.header([1, 2, 3, 4], command: 7))
            #expect(await broken.waits { $0.isClosed })
        }
    }

    @Test func `a connection to a proxy is closed if a later upgrade on it would fail`() async throws {
        try await TestServer.run(Self.trusting()) { server in
            let proxy = try await server.connect()
            proxy.send("GET /v1/me HTTP/1.1\r\n\r\n")
            #expect(await proxy.waits { $0.isClosed })
            #expect(proxy.text.lowercased().contains("connection: close"))
            let check = try await server.connect()
            check.send("GET /readyz HTTP/1.1\r\n\r\n" + RawClient.upgrade())
            #expect(await check.waits { $0.text.contains("HTTP/1.1 101 ") })
        }
    }

    @Test func `clients behind one proxy each have their own login attempts`() async throws {
        var rates = RequestRates()
        rates[.login] = Rate(burst: 2, interval: .seconds(3600))
        try await TestServer.run(Self.trusting(), rates: rates) { server in
            _ = try await server.register("ada")
            func logIn(_ password: String, from address: String) async throws -> Int {
                let client = try await server.connect()
                let body = #"{"name":"ada","password":"\#(password)"}"#
                client.send(
                    "POST /v1/sessions HTTP/1.1\r\nConnection: close\r\nX-Forwarded-For: \(address)\r\n"
                        + "Content-Length: \(body.utf8.count)\r\n\r\n\(body)")
                #expect(await client.waits { $0.isClosed })
                return client.text.split(separator: " ").dropFirst().first.flatMap { Int($0) } ?? 0
            }
            for _ in 1...2 { #expect(try await logIn("wrong horse", from: "198.51.100.1") == 401) }
            #expect(try await logIn("wrong horse", from: "198.51.100.1") == 429)
            #expect(try await logIn("correct horse", from: "203.0.113.9") == 201)
        }
    }

    @Test func `a new client gets in when one address holds every connection`() async throws {
        var configuration = Self.trusting()
        configuration.connections = ConnectionBounds(all: 6, perAddress: 4, reserved: 2)
        try await TestServer.run(configuration) { server in
            func webSocket(from address: String) async throws -> RawClient {
                try await server.webSocket(headers: "X-Forwarded-For: \(address)\r\n")
            }
            let honest = try await webSocket(from: "203.0.113.9")
            #expect(await honest.echoes("log in"))
            var greedy: [RawClient] = []
            for _ in 1...8 { greedy.append(try await webSocket(from: "198.51.100.1")) }
            for client in greedy.prefix(4) { #expect(await client.waits { $0.isClosed }) }
            #expect(await greedy[7].echoes("the latest of them stays"))
            let late = try await webSocket(from: "192.0.2.1")
            #expect(await late.echoes("I am in"))
            #expect(await honest.echoes("so am I"))
        }
    }

    @Test func `a node full of logged-in clients still answers health checks, and refers new clients to other nodes`()
        async throws
    {
        var configuration = Self.trusting()
        configuration.connections = ConnectionBounds(all: 4, perAddress: 4, reserved: 2)
        try await TestServer.run(configuration) { server in
            for _ in 1...2 {
                let client = try await server.webSocket()
                #expect(await client.echoes("log in"))
            }
            let third = try await server.connect()
            third.send(RawClient.upgrade())
            #expect(await third.waits { $0.isClosed })
            #expect(third.text.hasPrefix("HTTP/1.1 503 ") && third.text.contains("another node"))
            #expect(try await server.ask("GET", "/readyz").status == 200)
        }
    }
}
