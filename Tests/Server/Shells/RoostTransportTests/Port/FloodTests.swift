import NIOCore
import NIOPosix
import RoostCore
import RoostTransport
import Testing

@Suite("Floods on the client port")
struct FloodTests {
    private static var configuration: ClientPortConfiguration {
        var configuration = ClientPortConfiguration()
        configuration.work = Rate(burst: 100, interval: .seconds(1))
        return configuration
    }

    /// Uses up the spare capacity and the share of the client's address.
    private func flood(with client: RawClient) async {
        client.send((0..<1000).flatMap { _ in ClientFrames.text("work") })
        #expect(await client.waits { $0.frames.count >= 2 })
    }

    @Test(arguments: ["127.0.0.1", "::1"])
    func `an address that drops waiting connections is blocked for a while, and no other is`(host: String) async throws
    {
        try await TestServer.run(Self.configuration, host: "::") { server in
            let port = server.listener.localAddress?.port ?? 0
            let busy = try await RawClient.connect(host: host, port: port, group: server.group)
            busy.send(RawClient.upgrade())
            #expect(await busy.waits { $0.isUpgraded })
            await flood(with: busy)

            var tries = 0
            while tries < 3000, await connects(to: host, port, server) { tries += 1 }
            #expect((100..<3000).contains(tries) && server.log.seen.events.contains(.addressBlocked))
            #expect(await connects(to: "127.0.0.1", port, server, from: "127.0.0.2"))
            let echoes = busy.frames.count
            #expect(await busy.waits { $0.frames.count > echoes })
            #expect(await connects(to: host, port, server, seconds: 20))
        }
    }

    @Test func `a request through a proxy waits for the share of its client`() async throws {
        var configuration = Self.configuration
        configuration.work = Rate(burst: 1, interval: .seconds(1))
        configuration.proxies = TrustedProxies([AddressRange("127.0.0.1")].compactMap { $0 })
        try await TestServer.run(configuration) { server in
            let forwarded = "X-Forwarded-For: 203.0.113.9\r\n"
            await flood(with: try await server.webSocket(headers: forwarded))
            let (client, start) = (try await server.connect(), ContinuousClock.now)
            let body = #"{"name":"ada","password":"correct horse"}"#
            client.send(
                "POST /v1/users HTTP/1.1\r\n\(forwarded)Content-Type: application/json\r\n"
                    + "Content-Length: \(body.utf8.count)\r\n\r\n\(body)")
            #expect(await client.waits { $0.text.hasPrefix("HTTP/1.1 201 ") })
            #expect(ContinuousClock.now - start > .milliseconds(100))
        }
    }

    @Test(arguments: [("due receipt", false), ("receipt", true)])
    func `receipts cost work only without a message`(command: String, isDelayed: Bool) async throws {
        try await TestServer.run(Self.configuration) { server in
            let client = try await server.webSocket()
            client.send((0..<20_000).flatMap { _ in ClientFrames.text(command) })
            let log = server.log
            #expect(await client.waits { _ in log.seen.bytes == 20_000 * command.count || !log.seen.events.isEmpty })
            #expect(log.seen.events.contains(.delayed) == isDelayed)
        }
    }

    @Test func `the work of a login counts against the address, even if it succeeds at once`() async throws {
        var configuration = Self.configuration
        // Enough for one login, so only a client that pays for all of them has to wait.
        configuration.work = Rate(burst: 100_000, interval: .seconds(1))
        try await TestServer.run(configuration) { server in
            var clients: [RawClient] = []
            for _ in 0..<20 { clients.append(try await server.webSocket()) }
            for client in clients { client.send(ClientFrames.text("work and log in")) }
            let log = server.log
            #expect(await clients[0].waits { _ in log.seen.events.contains(.delayed) })
        }
    }

    @Test(arguments: [(0, true), (2100, false)])
    func `only connections that end at once cost their address extra work`(
        milliseconds: Int, isDelayed: Bool
    ) async throws {
        var configuration = Self.configuration
        configuration.work = Rate(burst: 1000, interval: .milliseconds(50))
        try await TestServer.run(configuration) { server in
            let (watcher, log) = (try await server.webSocket(), server.log)
            var clients: [RawClient] = []
            for _ in 0..<40 { clients.append(try await server.webSocket()) }
            try await Task.sleep(for: .milliseconds(milliseconds))
            for client in clients { client.close() }
            let wasDelayed = await watcher.waits(seconds: isDelayed ? 10 : 1) { _ in
                log.seen.events.contains(.delayed)
            }
            #expect(wasDelayed == isDelayed)
        }
    }

    /// Opens a connection and closes it at once. Returns false if the server does not accept it in time.
    private func connects(
        to host: String, _ port: Int, _ server: TestServer, from source: String? = nil, seconds: Int64 = 2
    ) async -> Bool {
        do {
            try await ClientBootstrap(group: server.group).connectTimeout(.seconds(seconds))
                .bind(to: SocketAddress(ipAddress: source ?? host, port: 0))
                .connect(to: SocketAddress(ipAddress: host, port: port)).flatMap { $0.close() }.get()
            return true
        } catch {
            return false
        }
    }
}
