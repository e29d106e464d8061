import Glibc
import NIOCore
import NIOEmbedded
import NIOPosix
import RoostCore
import RoostTransport
import Testing

@Suite("Floods on the client port")
struct FloodTests {
    private static var configuration: ClientPortConfiguration {
        var configuration = ClientPortConfiguration.patient
        configuration.work = Rate(burst: 100, interval: .seconds(1))
        return configuration
    }

    /// Uses up the spare capacity and the share of the client's address.
    private func flood(with client: RawClient) async {
        client.send((0..<1000).flatMap { _ in ClientFrames.text("work") })
        #expect(await client.waits { $0.frames.count >= 2 })
    }

    /// Opens and drops connections from `host` until the server blocks it. Returns a WebSocket from that address.
    private func getBlocked(_ host: String, by server: TestServer) async throws -> RawClient {
        let busy = try await server.connect(host: host)
        busy.send(RawClient.upgrade())
        try #require(await busy.waits { $0.isUpgraded })
        await flood(with: busy)
        var tries = 0
        let isBlocked = try await eventually {
            if server.log.seen.events.contains(.addressBlocked) { return true }
            // Without this wait, a slow loop would get ever more connections. Other tests share it.
            let attempts = try (0..<10).map { _ in try connect(to: host, server, timeout: .milliseconds(500)) }
            _ = try await EventLoopFuture.whenAllSucceed(attempts, on: server.group.next()).get()
            tries += 10
            return false
        }
        try #require(isBlocked && tries >= 100)
        return busy
    }

    @Test(.enabled(if: geteuid() == 0, "some kernels let only root filter a socket"), arguments: ["127.0.0.1", "::1"])
    func `an address that drops waiting connections is blocked, and no other is`(host: String) async throws {
        var configuration = Self.configuration
        configuration.addressBlockDuration = .seconds(600)
        try await TestServer.run(configuration, host: "::") { server in
            let busy = try await getBlocked(host, by: server)
            #expect(try await !connect(to: host, server, timeout: .milliseconds(300)).get())
            #expect(try await connect(to: "127.0.0.1", server, from: "127.0.0.2").get())
            let echoes = busy.frames.count
            #expect(await busy.waits { $0.frames.count > echoes })
        }
    }

    @Test func `a block ends`() async throws {
        var configuration = Self.configuration
        configuration.addressBlockDuration = .milliseconds(100)
        try await TestServer.run(configuration) { server in
            _ = try await getBlocked("127.0.0.1", by: server)
            #expect(try await connect(to: "127.0.0.1", server).get())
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
    func `receipts cost work only without a message`(command: String, isDelayed: Bool) throws {
        let port = EmbeddedPort(Self.configuration)
        try port.webSocket().answer(to: (0..<3000).flatMap { _ in ClientFrames.text(command) })
        #expect(port.log.seen.events.contains(.delayed) == isDelayed)
        #expect((port.log.seen.senders.count < 3000) == isDelayed)
    }

    @Test func `the work of a login counts against the address, even if it succeeds at once`() throws {
        var configuration = Self.configuration
        // Enough for one login, so only a client that pays for all of them has to wait.
        configuration.work = Rate(burst: 100_000, interval: .seconds(1))
        let port = EmbeddedPort(configuration)
        for client in try (0..<20).map({ _ in try port.webSocket() }) {
            try client.answer(to: ClientFrames.text("work and log in"))
        }
        #expect(port.log.seen.events.contains(.delayed))
    }

    /// Enough for forty connections without extra work.
    private static var fortyConnections: ClientPortConfiguration {
        var configuration = Self.configuration
        configuration.work = Rate(burst: 1000, interval: .seconds(1))
        return configuration
    }

    @Test func `connections that end at once cost their address extra work`() throws {
        let port = EmbeddedPort(Self.fortyConnections)
        for _ in 0..<40 {
            let client = try port.connect()
            try client.answer(to: RawClient.upgrade().utf8)
            client.close(promise: nil)
        }
        #expect(port.log.seen.events.contains(.delayed))
    }

    @Test func `connections that have lasted for two seconds cost no extra work`() async throws {
        try await TestServer.run(Self.fortyConnections) { server in
            var clients: [RawClient] = []
            for _ in 0..<40 { clients.append(try await server.webSocket()) }
            try await Task.sleep(for: .milliseconds(2100))
            for client in clients { client.close() }
            #expect(await eventually { server.log.seen.closed.count == 40 })
            #expect(server.log.seen.events == [])
        }
    }

    /// Opens a connection and closes it at once. The result is false if the server does not accept it in time.
    private func connect(
        to host: String, _ server: TestServer, from source: String? = nil, timeout: TimeAmount = .seconds(60)
    ) throws -> EventLoopFuture<Bool> {
        try ClientBootstrap(group: server.group).connectTimeout(timeout)
            .bind(to: SocketAddress(ipAddress: source ?? host, port: 0))
            .connect(to: SocketAddress(ipAddress: host, port: server.listener.localAddress?.port ?? 0))
            .flatMap { $0.close() }.map { true }.recover { _ in false }
    }
}
