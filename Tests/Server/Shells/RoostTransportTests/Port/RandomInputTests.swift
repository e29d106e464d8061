import NIOCore
import NIOEmbedded
import RoostControl
import RoostCore
import RoostFiles
import RoostFuzzing
import RoostMedia
import RoostPeerCodec
import RoostTransport
import Testing

/// Damaged bytes and edge numbers for the layers in front of the fuzz targets.
@Suite struct RandomInputTests {
    private var random = SeededRandom(seed: 1)

    private mutating func damaged(_ bytes: [UInt8], isText: Bool = false) -> [UInt8] {
        var bytes = bytes
        for _ in 0...random.below(3) where !bytes.isEmpty {
            let offset = random.below(bytes.count)
            let part = bytes[offset...].prefix(1 + random.below(8))
            switch random.below(5) {
            case 0: bytes[offset] = UInt8(random.below(256))
            case 1: bytes.removeSubrange(part.indices)
            case 2: bytes.insert(contentsOf: part, at: random.below(bytes.count))
            case _ where isText: bytes = EdgeNumbers.variant(ofText: bytes, using: &random)
            default: bytes = EdgeNumbers.variant(of: bytes, using: &random)
            }
        }
        return bytes
    }

    @Test mutating func `the start of a PROXY header gives the result of the whole, or none yet`() {
        for round in 0..<5000 {
            let bytes = damaged(ProxyTests.header([UInt8](repeating: 7, count: round % 2 == 0 ? 4 : 16)))
            let (whole, start) = (ProxyHeader.read(bytes), ProxyHeader.read(bytes.prefix(random.below(60))))
            #expect(start == .incomplete || start == whole, "\(bytes)")
            if case .present(_, let count) = whole { #expect(count <= bytes.count) }
        }
    }

    @Test mutating func `no text in X-Forwarded-For hides the address that the proxy appends`() throws {
        let proxies = TrustedProxies([try #require(AddressRange("10.0.0.0/8"))])
        let proxy = try #require(IPAddress("10.0.0.1"))
        let hops = ["1.2.3.4:80, 10.0.0.2", "[2001:db8::7]:443", "::ffff:10.1.2.3", "1:2:3:4:5:6:7:8"]
        for round in 0..<5000 {
            let text = String(decoding: damaged(Array(hops[round % hops.count].utf8), isText: true), as: UTF8.self)
            let client = proxies.client(behind: proxy, forwardedFor: [text])
            #expect(IPAddress(client.description) == client, "\(text)")
            #expect(proxies.client(behind: proxy, forwardedFor: [text + ", 9.9.9.9"]) == IPAddress("9.9.9.9"))
        }
    }

    @Test mutating func `any request target gets an answer`() async throws {
        let paths = ["/v1/groups/~0000000000000001/members/%2E%2e", "/v1/users/a%20b/keys?from=1", "/v1/media/%C3%A4"]
        let targets = (0..<150).map { damaged(Array(paths[$0 % paths.count].utf8), isText: true) }
        try await TestServer.run { server in
            for target in targets {
                let client = try await server.connect()
                client.send(Array("GET ".utf8) + target + Array(" HTTP/1.1\r\nHost: a\r\n\r\n".utf8))
                #expect(await client.waits { $0.text.hasPrefix("HTTP/1.") }, "\(target)")
                client.close()
            }
        }
    }

    @Test mutating func `the peer port refuses the same bytes however they are split`() throws {
        let id = NodeID(high: 1, low: 2)
        var messages = ByteWriter()
        for frame: PeerFrame in [
            .hello(TrustingNode().hello(to: id)), .ping(nonce: 1, position: 2), .control(.ring([3])),
        ] {
            PeerFrame.write(frame, to: &messages)
        }
        var media = MediaHello.magic + MediaFrame.hello(MediaHello(cluster: id, from: id, to: id)).encode(bodyBytes: 0)
        media += MediaFrame.request(1, .read(FileID(ofParts: []), offset: 1, count: 2)).encode(bodyBytes: 2) + [1, 2]
        var outcomes: Set<Bool> = []
        for round in 0..<1000 {
            let bytes = damaged(round % 2 == 0 ? messages.bytes : media)
            let isOpen = try staysOpen(bytes, readBytes: bytes.count)
            let isOpenWhenSplit = try staysOpen(bytes, readBytes: 1 + random.below(20))
            #expect(isOpen == isOpenWhenSplit, "\(bytes)")
            outcomes.insert(isOpen)
        }
        #expect(outcomes == [true, false])
    }

    private func staysOpen(_ bytes: [UInt8], readBytes: Int) throws -> Bool {
        let node = TrustingNode()
        let channel = EmbeddedChannel(handler: PeerPortSwitch(messages: node, media: node))
        try channel.connect(to: SocketAddress(ipAddress: "127.0.0.1", port: 7401)).wait()
        for start in stride(from: 0, to: bytes.count, by: readBytes) where channel.isActive {
            try channel.writeInbound(ByteBuffer(bytes: bytes[start...].prefix(readBytes)))
        }
        let isOpen = channel.isActive
        _ = try channel.finish(acceptAlreadyClosed: true)
        return isOpen
    }
}
