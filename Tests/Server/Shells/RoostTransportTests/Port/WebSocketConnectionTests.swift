import NIOCore
import NIOEmbedded
import RoostCore
import RoostTransport
import Testing

@Suite("A WebSocket of the client port")
struct WebSocketConnectionTests {
    @Test func `a connection upgrades with the RFC's own example, and passes the token on`() async throws {
        try await TestServer.run { server in
            let client = try await server.webSocket(headers: "Authorization: Bearer some.token\r\n")
            #expect(client.text.contains("s3pPLMBiTxaQ9kYGzzhZRbK+xOo="))
            #expect(client.text.lowercased().contains("sec-websocket-protocol: roost.v1.json\r\n"))
            #expect(await client.echoes("hello"))
            #expect(server.log.seen.opened.map(\.token) == ["some.token"])
        }
    }

    @Test(
        arguments: [
            ("roost.v1.proto", 0x2), ("soap, roost.v1.proto, roost.v1.json", 0x2), ("roost.v9, roost.v1.json", 0x1),
        ] as [(String, UInt8)])
    func `a WebSocket uses the first subprotocol that the node knows`(offer: String, opcode: UInt8) async throws {
        try await TestServer.run { server in
            let client = try await server.webSocket(offer)
            client.send(ClientFrames.frame(opcode, [1, 2, 3]))
            #expect(await client.waits { $0.frames == [.init(opcode: opcode, payload: [1, 2, 3])] })
        }
    }

    @Test func `a WebSocket reads frames that arrive in one packet with the upgrade`() async throws {
        try await TestServer.run { server in
            let client = try await server.connect()
            client.send(Array(RawClient.upgrade().utf8) + ClientFrames.text("eager") + ClientFrames.text("beaver"))
            #expect(await client.waits { $0.frames == [.text("eager"), .text("beaver")] })
        }
    }

    @Test func `a WebSocket reads an upgrade and frames byte by byte`() async throws {
        try await TestServer.run { server in
            let client = try await server.connect()
            for byte in Array(RawClient.upgrade().utf8) + ClientFrames.text("drip") {
                client.send([byte])
                await Task.yield()
            }
            #expect(await client.waits { $0.frames == [.text("drip")] })
        }
    }

    @Test(arguments: [0, 125, 126, 65_535, 65_536, Limits.clientFrameBytesMax])
    func `a WebSocket encodes lengths in the fewest bytes`(count: Int) async throws {
        try await TestServer.run { server in
            let client = try await server.webSocket()
            let text = String(repeating: "a", count: count)
            let before = client.byteCount
            #expect(await client.echoes(text))
            #expect(client.byteCount - before == count + (count <= 125 ? 2 : count <= 65_535 ? 4 : 10))
        }
    }

    @Test func `a WebSocket answers pings with their payload, and ignores pongs`() async throws {
        try await TestServer.run { server in
            let client = try await server.webSocket()
            client.send(
                ClientFrames.frame(0xA, [7]) + ClientFrames.frame(0x9, [1, 2]) + ClientFrames.text("a")
                    + ClientFrames.frame(0x9, []))
            #expect(
                await client.waits {
                    $0.frames == [
                        .init(opcode: 0xA, payload: [1, 2]), .text("a"), .init(opcode: 0xA, payload: []),
                    ]
                })
        }
    }

    @Test func `a WebSocket echoes a close, ends the connection, and reports it once`() async throws {
        try await TestServer.run { server in
            let client = try await server.webSocket()
            client.send(ClientFrames.close(1000, Array("bye".utf8)) + ClientFrames.text("too late"))
            #expect(await client.waits { $0.isClosed })
            #expect(client.frames == [.close(1000)])
            #expect(await eventually { !server.log.seen.closed.isEmpty })
            #expect(server.log.seen.closed.map(\.reason) == [.byClient(code: 1000)])
        }
    }

    @Test func `a WebSocket reports a lost socket to the delegate once`() async throws {
        try await TestServer.run { server in
            let client = try await server.webSocket()
            client.close()
            #expect(await client.waits { _ in !server.log.seen.closed.isEmpty })
            #expect(server.log.seen.closed.map(\.reason) == [.lost])
        }
    }

    @Test func `a WebSocket closes with the session's code, and a reason cut to fit the frame`() async throws {
        try await TestServer.run { server in
            let client = try await server.webSocket()
            client.send(ClientFrames.text("close"))
            #expect(await client.waits { $0.isClosed })
            #expect(client.closeCode == 4001)
            #expect(client.frames.last?.payload.count == 2 + 122)
            #expect(!client.wasReset)
            #expect(await client.waits { _ in !server.log.seen.closed.isEmpty })
            #expect(server.log.seen.closed.map(\.reason) == [.byNode(code: 4001)])
        }
    }

    @Test func `a WebSocket stops reading from a client until the client reads again`() async throws {
        try await TestServer.run { server in
            let client = try await server.webSocket()
            try await client.setReading(false)
            client.send(ClientFrames.text("flood"))
            #expect(await client.waits { _ in server.log.seen.writability.first == false })

            // More than the kernel's buffers hold, while the server reads only a limited part of it.
            let part = ClientFrames.frame(0x1, [UInt8](repeating: 65, count: 50_000))
            for _ in 0..<400 { client.send(part) }
            try await Task.sleep(for: .milliseconds(300))
            #expect(server.log.seen.bytes < 1_000_000)

            try await client.setReading(true)
            #expect(await client.waits { _ in server.log.seen.bytes == 5 + 400 * 50_000 })
            #expect(server.log.seen.writability.prefix(2) == [false, true])
        }
    }

    @Test func `a busy client waits for its share of work, loses nothing, and delays nobody else`() async throws {
        var configuration = ClientPortConfiguration.patient
        configuration.work = Rate(burst: 1000, interval: TimeSpan(nanoseconds: 50_000))
        try await TestServer.run(configuration) { server in
            let (busy, calm) = (try await server.webSocket(), try await server.webSocket())
            #expect(await busy.echoes("log in"))
            #expect(await calm.echoes("log in"))
            let start = ContinuousClock.now
            let messages = (1...1000).map { "to a group \($0)" }
            let frames = messages.flatMap { ClientFrames.text($0) }
            // On the server's loop, so that both have arrived when it looks next.
            server.group.next().execute {
                busy.send(frames)
                calm.send(ClientFrames.text("hello"))
            }
            #expect(await busy.waits { $0.frames.count == 1001 && calm.frames.count == 2 })
            let seen = server.log.seen
            #expect(try #require(seen.senders.lastIndex(of: seen.opened[1].id)) < 500)
            #expect(seen.events.contains(.delayed))
            #expect(busy.frames.dropFirst().map(\.payload) == messages.map { Array($0.utf8) })
            // The spare capacity is 30,000 units a second at first, and grows by a quarter every 50 ms.
            #expect(ContinuousClock.now - start > .milliseconds(300))
        }
    }

    @Test func `before the login, a client waits only briefly for the others behind its address`() throws {
        var configuration = ClientPortConfiguration.patient
        configuration.work = Rate(burst: 1, interval: .seconds(1))
        let port = EmbeddedPort(configuration)
        let client = try port.webSocket()
        let work = (1...10).flatMap { _ in ClientFrames.text("work") }
        #expect(try !client.answer(to: work + ClientFrames.text("hello")).hasSuffix("hello"))
        // Two seconds for each.
        port.pass(milliseconds: 20_000)
        #expect(try client.written().hasSuffix("hello"))
    }

    @Test func `the deadlines of HTTP end with the upgrade`() throws {
        let port = EmbeddedPort(ClientPortConfiguration())
        let client = try port.webSocket()
        port.pass(milliseconds: 600_000)
        #expect(try client.answer(to: ClientFrames.text("hello")).hasSuffix("hello"))
    }

    @Test func `a client that ignores the close frame is disconnected at the deadline`() async throws {
        var configuration = ClientPortConfiguration.patient
        configuration.lingerDeadline = .milliseconds(100)
        try await TestServer.run(configuration) { server in
            let client = try await server.webSocket()
            try await client.ignoreEnd()
            client.send(ClientFrames.text("close"))
            #expect(await eventually { server.log.seen.closed.map(\.reason) == [.byNode(code: 4001)] })
        }
    }

    @Test func `a client that must wait cannot fill the node's memory after a close`() async throws {
        var configuration = ClientPortConfiguration.patient
        configuration.work = Rate(burst: 1, interval: .seconds(1))
        try await TestServer.run(configuration) { server in
            let client = try await server.webSocket()
            try await client.ignoreEnd()
            client.send(ClientFrames.text("work and end"))
            #expect(await client.waits { $0.closeCode == 4001 })
            for _ in 0..<100 { client.send([UInt8](repeating: 0, count: Limits.lingerBytesMax / 20)) }
            // The deadline is far away, so only the number of bytes can end the connection.
            #expect(await eventually { !server.log.seen.closed.isEmpty })
        }
    }

    @Test func `the port keeps its own table of connections`() async throws {
        try await TestServer.run { server in
            func count() async throws -> Int {
                try await server.listener.eventLoop.submit {
                    try server.listener.pipeline.syncOperations.handler(type: OpenConnections.self).count
                }.get()
            }
            // The first one places the handler.
            _ = try await server.webSocket()
            let (client, _) = (try await server.webSocket(), try await server.webSocket())
            #expect(try await count() == 2)
            client.close()
            #expect(try await eventually { try await count() == 1 })
        }
    }

    @Test func `a WebSocket sends a close frame when the server shuts down`() async throws {
        try await TestServer.run { server in
            let (client, other) = (try await server.webSocket(), try await server.webSocket())
            await server.beginShutdown()
            #expect(await other.waits { $0.isClosed && client.isClosed })
            #expect(other.closeCode == 1001)
            #expect(client.closeCode == 1001)
            #expect(await eventually { server.log.seen.closed.map(\.reason) == [.shutdown, .shutdown] })
        }
    }
}
